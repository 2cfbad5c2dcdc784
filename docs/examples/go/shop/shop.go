// Package shop is an order service, once with a bug and once mended.
package shop

import (
	"context"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Shop leaves retries to the idempotent producer, which stores a record once.
type Shop struct{ client *kgo.Client }

// Open makes a shop that writes to these brokers.
func Open(bootstrap string, options ...kgo.Opt) (*Shop, error) {
	// By itself the client waits 5 s before it asks for metadata again, and so before a retry.
	client, err := kgo.NewClient(append(options, kgo.MetadataMinAge(100*time.Millisecond),
		kgo.SeedBrokers(strings.Split(bootstrap, ",")...), kgo.ClientID("shop"))...)
	return &Shop{client}, err
}

// Place returns when the order is stored. After an error it may be stored or not.
func (shop *Shop) Place(ctx context.Context, order string) error {
	record := &kgo.Record{Topic: "orders", Key: []byte(order), Value: []byte("one teapot")}
	return shop.client.ProduceSync(ctx, record).FirstErr()
}

// Close ends the shop's connections.
func (shop *Shop) Close() { shop.client.Close() }

// Careless is the shop with its bug: it takes an error for "not stored", and sends again itself.
type Careless struct{ *Shop }

// OpenCareless makes a careless shop that writes to these brokers.
func OpenCareless(bootstrap string) (Careless, error) {
	shop, err := Open(bootstrap, kgo.DisableIdempotentWrite(), kgo.RecordRetries(0))
	return Careless{shop}, err
}

// Place returns when the order is stored, once or twice.
func (shop Careless) Place(ctx context.Context, order string) error {
	if shop.Shop.Place(ctx, order) == nil {
		return nil
	}
	return shop.Shop.Place(ctx, order)
}
