#include <catch2/catch_test_macros.hpp>

#include "engine/base/random.hpp"
#include "engine/protocol/framing.hpp"
#include "engine/protocol/message_tools.hpp"
#include "engine/zookeeper/packet.hpp"
#include "tests/unit/sim/world/zookeeper/ensemble.hpp"

namespace logarium::zookeeper::test {

TEST_CASE("a shared map behaves like std::map, and its copies keep their contents") {
  Random random(1);
  SharedMap<int, int> shared, copy;
  std::map<int, int> plain, plain_copy;
  for (int i = 0; i < 4000; ++i) {
    const auto key = static_cast<int>(random.below(300));
    if (random.below(3) == 0) {
      shared.erase(key), plain.erase(key);
    } else {
      shared.put(key, i), plain[key] = i;
    }
    if (i == 2000) copy = shared, plain_copy = plain;
  }
  for (const auto& [ours, theirs] : {std::pair(shared, plain), {copy, plain_copy}}) {
    std::map<int, int> seen;
    ours.scan(100, [&](int key, int value) { return seen.emplace(key, value).second; });
    CHECK(seen == std::map<int, int>(theirs.lower_bound(100), theirs.end()));
    CHECK(ours.size() == theirs.size());
  }
}

TEST_CASE("paths follow ZooKeeper's rules") {
  for (const char* path : {"/", "/a", "/a/b.c", "/a/...", "/\xc3\xa4", "/\xe2\x82\xac"}) {
    CHECK(is_valid_path(path));
  }
  for (const char* path :
       {"", "a", "/a/", "//a", "/a//b", "/.", "/a/..", "/a\n", "/\x7f", "/\xc2\x80", "/\xc3",
        "/\xee\x80\x80", "/\xef\xbf\xbf", "/\xf0\x9f\x98\x80"}) {
    CHECK(!is_valid_path(path));
  }
}

TEST_CASE("znodes have versions, sequence numbers and a parent") {
  Ensemble e(1);
  const NodeIndex c = e.add_client();
  CHECK(e.call(c, create("/a/b")).error == Code::kNoNode);
  CHECK(e.call(c, create("/a", "one")).path == "/a");
  CHECK(e.call(c, create("/a")).error == Code::kNodeExists);
  CHECK(e.call(c, create("/a/")).error == Code::kBadArguments);
  CHECK(e.call(c, create("//a")).error == Code::kBadArguments);
  CHECK(e.call(c, create("/b", "", CreateMode{5})).error == Code::kBadArguments);
  CHECK(e.call(c, {Op::kSetData, "/a", "two", 1}).error == Code::kBadVersion);
  CHECK(e.call(c, {Op::kSetData, "/a", "two", 0}).stat.version == 1);
  CHECK(e.call(c, {Op::kGetData, "/a"}).data == "two");
  CHECK(e.call(c, {Op::kGetData, "//a"}).error == Code::kNoNode);
  CHECK(e.call(c, create("/a/n-", "", CreateMode::kPersistentSequential)).path ==
        "/a/n-0000000000");
  CHECK(e.call(c, {Op::kDelete, "/a"}).error == Code::kNotEmpty);
  CHECK(e.call(c, {Op::kDelete, "/a/n-0000000000", "", 3}).error == Code::kBadVersion);
  CHECK(e.call(c, {Op::kDelete, "/a/n-0000000000"}).ok());
  CHECK(e.call(c, create("/a/", "", CreateMode::kEphemeralSequential)).path == "/a/0000000001");
  CHECK(e.call(c, create("/a/0000000001/x")).error == Code::kNoChildrenForEphemerals);
  const Response children = e.call(c, {Op::kGetChildren2, "/a"});
  CHECK(children.children == Lines{"0000000001"});
  CHECK(children.stat.cversion == 3);
  CHECK(e.call(c, {Op::kGetEphemerals, "/a"}).children == Lines{"/a/0000000001"});
  CHECK(e.call(c, {Op::kGetAllChildrenNumber, "/"}).stat.num_children == 5);
  CHECK(e.call(c, {Op::kDelete, "/zookeeper/quota"}).error == Code::kBadArguments);
  CHECK(e.call(c, {Op{106}}).error == Code::kUnimplemented);
}

TEST_CASE("a multi is all or nothing") {
  Ensemble e(1);
  const NodeIndex c = e.add_client();
  e.call(c, watching(Op::kExists, "/a"));
  e.news(c);
  Request multi{.op = Op::kMulti,
                .ops = {create("/a"), {Op::kCheck, "/a", "", 1}, {Op::kSetData, "/a", "x"}}};
  const Response failed = e.call(c, multi);
  CHECK(failed.error == Code::kBadVersion);
  CHECK(failed.results == std::vector<Response>{{Op::kError},
                                                {Op::kError, Code::kBadVersion},
                                                {Op::kError, Code::kRuntimeInconsistency}});
  CHECK(e.server(e.leader()).tree().find("/a") == nullptr);
  CHECK(e.news(c) == Lines{"reply "});
  multi.ops[1].version = 0;
  CHECK(e.call(c, multi).results.at(2).stat.version == 1);
  CHECK(e.news(c) == Lines{"created /a", "reply "});
}

TEST_CASE("ACLs of world:anyone are enforced, and all others refused") {
  Ensemble e(1);
  const NodeIndex c = e.add_client();
  Request request = create("/a");
  for (const std::vector<Acl>& wrong : {std::vector<Acl>{}, {{Acl::kAll, "digest", "u:p"}}}) {
    request.acl = wrong;
    CHECK(e.call(c, request).error == Code::kInvalidAcl);
  }
  request.acl = std::vector<Acl>{{Acl::kAdmin}};
  CHECK(e.call(c, request).ok());
  CHECK(e.call(c, {Op::kGetAcl, "/a"}).acl == *request.acl);
  CHECK(e.call(c, {Op::kGetData, "/a"}).error == Code::kNoAuth);
  CHECK(e.call(c, {Op::kSetData, "/a"}).error == Code::kNoAuth);
  CHECK(e.call(c, create("/a/b")).error == Code::kNoAuth);
  CHECK(e.call(c, {Op::kSetAcl, "/a", "", 7}).error == Code::kBadVersion);
  CHECK(e.call(c, {Op::kSetAcl, "/a"}).stat.aversion == 1);
  CHECK(e.call(c, {Op::kSetData, "/a"}).ok());
  CHECK(e.call(c, {Op::kAuth}).error == Code::kAuthFailed);
  e.await_state(c, SessionState::kDisconnected);
}

TEST_CASE("a container is deleted after its last child, and not before its first") {
  Ensemble e(3);
  const NodeIndex c = e.add_client();
  for (const char* path : {"/unused", "/used", "/full"}) {
    e.call(c, {.op = Op::kCreateContainer, .path = path, .mode = CreateMode::kContainer});
  }
  e.call(c, create("/used/a")), e.call(c, create("/full/a")), e.call(c, {Op::kDelete, "/used/a"});
  e.run(seconds(62));
  CHECK(e.call(c, {Op::kGetChildren, "/"}).children == Lines{"full", "unused", "zookeeper"});
}

TEST_CASE("a watch fires once, before the read that shows the change, within the chroot") {
  Ensemble e(3);
  const NodeIndex writer = e.add_client({e.leader()});
  e.call(writer, create("/k")), e.call(writer, create("/k/a"));
  const NodeIndex c = e.add_client({e.follower()}, {.chroot = "/k"});
  e.call(c, watching(Op::kGetData, "/a")), e.call(c, watching(Op::kGetChildren, "/"));
  CHECK(e.call(c, watching(Op::kGetData, "/b")).error == Code::kNoNode);
  e.news(c);
  e.call(writer, {Op::kSetData, "/k/a", "1"}), e.call(writer, {Op::kSetData, "/k/a", "2"});
  e.send(c, {Op::kSync, "/"});
  CHECK(e.call(c, {Op::kGetData, "/a"}).data == "2");
  CHECK(e.call(c, create("/b")).path == "/b");
  CHECK(e.news(c) == Lines{"changed /a", "reply /", "reply /a", "children /", "reply /b"});

  e.call(c, watching(Op::kExists, "/a"));
  CHECK(e.call(c, {Op::kRemoveWatches, "/a", "", 1}).error == Code::kNoWatcher);
  CHECK(e.call(c, {Op::kRemoveWatches, "/a", "", 2}).ok());
  CHECK(e.server(e.follower()).counts().watches == 0);
}

TEST_CASE("pipelined reads see the writes before them and not those after") {
  Ensemble e(3);
  const NodeIndex c = e.add_client({e.follower()});
  e.send(c, create("/a", "0"));
  std::vector<std::uint64_t> reads;
  for (int i = 1; i <= 20; ++i) {
    reads.push_back(e.send(c, {Op::kGetData, "/a"}));
    e.send(c, {Op::kSetData, "/a", std::to_string(i)});
  }
  for (std::size_t i = 0; i < reads.size(); ++i)
    CHECK(e.reply(c, reads[i]).data == std::to_string(i));
}

TEST_CASE("responses cost simulated time") {
  Ensemble e(1);
  const NodeIndex c = e.add_client();
  const Instant begin = e.world.now();
  for (int i = 1; i < 1000; ++i) e.send(c, {Op::kExists, "/"});
  e.call(c, {Op::kExists, "/"});
  CHECK(e.world.now() - begin > Setup().response_cost * 1000);
}

TEST_CASE("a request over jute.maxbuffer closes the connection") {
  Setup setup;
  setup.request_bytes_max = 2000;
  Ensemble e(1, setup);
  const NodeIndex c = e.add_client();
  CHECK(e.call(c, create("/a", std::string(1900, 'x'))).ok());
  CHECK(e.call(c, create("/b", std::string(2000, 'x'))).error == Code::kConnectionLoss);
  CHECK(e.call(c, {Op::kExists, "/b"}).error == Code::kNoNode);
}

}  // namespace logarium::zookeeper::test
