// The transactions of franz-go.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func must(err error) {
	if err != nil {
		fail(err)
	}
}

func transact(words []string) {
	ctx := context.Background()
	timeout, _ := time.ParseDuration(words[4] + "ms")
	producer := client(kgo.SeedBrokers(strings.Split(words[1], ",")...),
		kgo.DefaultProduceTopic(words[2]), kgo.TransactionalID(words[3]),
		kgo.TransactionTimeout(timeout), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer producer.Close()
	must(producer.BeginTransaction())
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var err error
		if line := strings.Fields(lines.Text()); line[0] == "send" {
			partition, _ := strconv.Atoi(line[1])
			record := &kgo.Record{Partition: int32(partition), Value: []byte(line[2])}
			err = producer.ProduceSync(ctx, record).FirstErr()
		} else if err = producer.EndTransaction(ctx, line[0] == "commit"); err == nil {
			err = producer.BeginTransaction()
		}
		if err == nil {
			fmt.Println("ok")
		} else {
			fmt.Println("error", err)
		}
	}
}

func copyRecords(words []string) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(strings.Split(words[1], ",")...),
		kgo.ConsumeTopics(words[2]), kgo.DefaultProduceTopic(words[3]), kgo.ConsumerGroup(words[3]),
		kgo.TransactionalID(words[3]), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	must(err)
	defer session.Close()
	must(session.Begin())
	for left, _ := strconv.Atoi(words[4]); left > 0; {
		fetches := session.PollRecords(ctx, left)
		must(fetches.Err())
		for _, record := range fetches.Records() {
			must(session.ProduceSync(ctx, kgo.SliceRecord(record.Value)).FirstErr())
			left--
		}
	}
	committed, err := session.End(ctx, words[5] == "commit")
	must(err)
	if committed != (words[5] == "commit") {
		fail(fmt.Errorf("asked to %s, committed: %t", words[5], committed))
	}
}
