package ten

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const patience = 60 * time.Second

// client gives a client that has reached the cluster, and ends with the test.
func (b *bench) client(name string, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.ClientID(name),
		kgo.SeedBrokers(strings.Split(b.lab.Bootstrap, ",")...),
		kgo.MetadataMinAge(10*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }))...)
	b.must(err)
	b.Cleanup(client.Close)
	b.must(client.Ping(b.ctx))
	return client
}

// shop writes orders, each with a key of its own.
type shop struct {
	*bench
	name           string
	producer       *kgo.Client
	sent, finished int
	answers        chan error
}

func (b *bench) shop(name string, options ...kgo.Opt) *shop {
	producer := b.client(name, append(options, kgo.ProducerLinger(time.Millisecond))...)
	return &shop{bench: b, name: name, producer: producer, answers: make(chan error, 1000)}
}

func (s *shop) send(count int) {
	for range count {
		s.sent++
		key := fmt.Append(nil, s.name, "/", s.sent)
		s.producer.Produce(s.ctx, &kgo.Record{Topic: "orders", Key: key, Value: []byte("an order")},
			func(_ *kgo.Record, err error) { s.answers <- err })
	}
}

func (s *shop) unanswered() int { return s.sent - s.finished - len(s.answers) }

func (s *shop) finish() error {
	for ; s.finished < s.sent; s.finished++ {
		select {
		case err := <-s.answers:
			if err != nil {
				return err
			}
		case <-s.ctx.Done():
			return fmt.Errorf("%s gets no answer", s.name)
		}
	}
	return nil
}

func (s *shop) place(count int) {
	s.Helper()
	s.send(count)
	s.must(s.finish())
}

// billing is a member of its group. Its session outlasts the test, unless the lab ends it.
type billing struct {
	*bench
	consumer    *kgo.Client
	billed      map[string]bool
	uncommitted bool
	killed      atomic.Bool
}

func (b *bench) billing(name string) *billing {
	member := &billing{bench: b, billed: map[string]bool{}}
	member.consumer = b.client(name, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.Balancers(kgo.RangeBalancer()), kgo.DisableAutoCommit(), kgo.Dialer(member.dial),
		kgo.SessionTimeout(5*time.Minute), kgo.HeartbeatInterval(100*time.Millisecond),
		kgo.FetchMaxWait(100*time.Millisecond))
	return member
}

// bill reads until it has billed and committed so many orders in all, ten at most a commit.
func (m *billing) bill(total int) {
	m.Helper()
	for len(m.billed) < total || m.uncommitted {
		if m.ctx.Err() != nil {
			m.Fatalf("%d of %d orders are billed", len(m.billed), total)
		}
		m.poll()
	}
}

func (m *billing) inTheBackground() *billing {
	go func() {
		for m.ctx.Err() == nil && !m.killed.Load() {
			m.poll()
		}
	}()
	return m
}

func (m *billing) poll() {
	ctx, cancel := context.WithTimeout(m.ctx, 100*time.Millisecond)
	defer cancel()
	for _, order := range m.consumer.PollRecords(ctx, 10).Records() {
		m.billed[string(order.Key)], m.uncommitted = true, true
	}
	// A commit that has failed is tried again after the next poll.
	if m.uncommitted {
		m.uncommitted = m.consumer.CommitUncommittedOffsets(m.ctx) != nil
	}
}

// kill ends the member as a killed process ends: its connections close, and it says nothing more.
func (m *billing) kill() {
	m.killed.Store(true)
	m.consumer.Close()
}

func (m *billing) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if m.killed.Load() {
		return nil, context.Canceled
	}
	connection, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return mortalConnection{connection, &m.killed}, nil
}

type mortalConnection struct {
	net.Conn
	killed *atomic.Bool
}

func (c mortalConnection) Write(bytes []byte) (int, error) {
	if c.killed.Load() {
		return 0, context.Canceled
	}
	return c.Conn.Write(bytes)
}
