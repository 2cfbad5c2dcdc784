"""Members with different subscriptions, under the KIP-848 protocol."""

import sys
import time
import uuid

import labs
from labs import NONE, Lab, has, records, same, says, with_each
from serving import eventually

TOPICS = ('--topic', 'a', '--topic', 'b', '--topic', 'c')


class Member:
    """Each letter of `topics` is a topic."""

    def __init__(self, lab, name, topics, regex=None):
        self.hand, self.id, self.epoch, self.owned = lab.client(name), uuid.uuid4().hex, 0, []
        self.heartbeat(list(topics), regex)

    def heartbeat(self, topics=None, regex=None):
        told = self.hand.ask_coordinator(
            'billing', 'ConsumerGroupHeartbeat', 1, MemberId=self.id, MemberEpoch=self.epoch,
            RebalanceTimeoutMs=600_000, SubscribedTopicNames=topics, SubscribedTopicRegex=regex,
            TopicPartitions=self.owned)
        same(told['ErrorCode'], NONE)
        self.epoch = told['MemberEpoch']
        if told['Assignment']:
            self.owned = told['Assignment']['TopicPartitions']

    def leave(self):
        self.epoch = -1
        self.heartbeat()
        self.hand.close()


def play(lab, steps):
    """`x1+ab`: a member with client.id x joins. `x1=a`: it subscribes anew. `x1-`: it leaves."""
    members = {}
    for step in steps.split():
        name, action, topics = step[:2], step[2], step[3:]
        if action == '+':
            members[name] = Member(lab, name[0], topics)
        elif action == '=':
            members[name].heartbeat(list(topics))
        else:
            members.pop(name).leave()
        for member in 3 * list(members.values()):
            member.heartbeat()


def verdict_with_unread_b(lab):
    lab.client().produce(records(1), topic='b')
    time.sleep(2.5)
    return lab.judge(expect={'at most': {'longest unread': '1s'}})


@with_each('x1+ab y1+a x1-', 'x1+ab x2+a x1-', 'x1+ab y1+a x1- y1- y1+a', 'x1+b x1- y1+c',
           'x1+b y1+a x1- y1- y1+ac', 'x1+b x2+a x1- x2- x2+ac', 'x1+ab x2+a x1- x2=ac',
           'x1+ab y1+ab x1=a y1-')
def test_other_members_do_not_hide_the_loss_of_the_last_subscriber(steps):
    with Lab(*TOPICS) as lab:
        play(lab, steps)
        verdict = verdict_with_unread_b(lab)
        has(verdict, as_expected=False)
        if verdict['verdict'] == 'inconclusive':
            says(verdict['report'], 'a member of group billing is gone, and records of b')


@with_each('x1+ab x1=a', 'x1+ab y1+a x1=a', 'x1+b x1- x1+c', 'x1+ab x1- y1+ab y1=a',
           'x1+ab y1+ab x1- x1+a y1- y1+a', 'x1+ab x2+ab x1- x1+a x2- x2+a')
def test_redeployment_gives_up_a_topic(steps):
    with Lab(*TOPICS) as lab:
        play(lab, steps)
        has(verdict_with_unread_b(lab), as_expected=True)


def test_heartbeats_without_topics_keep_the_subscription_of_each_member():
    with Lab(*TOPICS) as lab:
        play(lab, 'x1+b x2+a x3+c x3-')
        has(verdict_with_unread_b(lab), verdict='pass', as_expected=False)


@with_each(('a|b', None, False), ('a|c', None, True), ('a|b', 'a', True), ('a|b', 'b|a', False))
def test_pattern_subscribes_to_the_topics_that_it_matches(case):
    first, second, passes = case
    with Lab(*TOPICS) as lab:
        member = Member(lab, 'x', '', first)
        eventually(lambda: member.heartbeat() or member.owned, 'an assignment')
        for regex in second, None, None:
            member.heartbeat(regex=regex)
        has(verdict_with_unread_b(lab), verdict='pass', as_expected=passes)


@with_each(('a', 'ab', 'inconclusive'), ('a', 'a', 'pass'), ('ab', 'ab', 'pass'))
def test_a_commit_for_a_topic_without_a_subscription_leaves_skipped_in_doubt(case):
    before, after, wanted = case
    with Lab(*TOPICS) as lab:
        lab.client().produce(records(3), topic='b')
        member = Member(lab, 'x', before)
        offsets = [{'Name': 'b', 'Partitions': [{'CommittedOffset': 2}]}]
        member.hand.ask_coordinator('billing', 'OffsetCommit', 9, MemberId=member.id,
                                    GenerationIdOrMemberEpoch=member.epoch, Topics=offsets)
        member.heartbeat(list(after))
        verdict = lab.judge(expect={'at most': {'skipped': 0}})
        has(verdict, verdict=wanted)
        same('while no member subscribed' in verdict['report'], before == 'a')


@with_each('stays', 'leaves')
def test_a_pattern_wants_a_new_topic_before_it_is_assigned(then):
    with Lab('--topic', 'ev-a') as lab:
        member = Member(lab, 'x', '', regex='ev-.*')
        if then == 'leaves':
            member.leave()
        for topic, count in ('ev-b', 3), ('other', 5):
            lab.fault({'create topic': {'name': topic}})
            eventually(lambda topic=topic: lab.partition(topic).get('leader'), 'a leader')
            lab.client().produce(records(count), topic=topic)
        verdict = lab.judge(expect={'at most': {'lag': 0}})
        has(verdict, as_expected=False)
        has(verdict['counts'], lag=3)


if __name__ == '__main__':
    sys.exit(labs.main(globals()))
