package shop

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"example.com/lab"
)

// The first order is stored, but the connection closes before the reply.
func placeOrdersWhileAReplyIsLost(t testing.TB, cluster *lab.Lab,
	place func(context.Context, string) error) {
	cluster.Fault(t, `{"filter": {"from": "client(shop)", "api": "Produce", "messages": "response",
		"count": 1}}`)
	for number := 1; number <= 10; number++ {
		if err := place(t.Context(), fmt.Sprint("order-", number)); err != nil {
			t.Fatal(err)
		}
	}
	cluster.Verdict(t, `{"at least": {"acked": 10}, "at most": {"duplicates": 0}}`, `"unique": "key"`)
}

func TestTheShopStoresEachOrderOnce(t *testing.T) {
	cluster := lab.Start(t, "--topic", "orders")
	shop, err := Open(cluster.Bootstrap)
	if err != nil {
		t.Fatal(err)
	}
	defer shop.Close()
	placeOrdersWhileAReplyIsLost(t, cluster, shop.Place)
}

// expectedFailure keeps the message with which a test would have failed.
type expectedFailure struct {
	testing.TB
	message string
}

func (failure *expectedFailure) Fatalf(format string, arguments ...any) {
	failure.message = fmt.Sprintf(format, arguments...)
}

func TestTheLabFindsTheDuplicateOfTheCarelessShop(t *testing.T) {
	cluster := lab.Start(t, "--topic", "orders")
	shop, err := OpenCareless(cluster.Bootstrap)
	if err != nil {
		t.Fatal(err)
	}
	defer shop.Close()
	failure := &expectedFailure{TB: t}
	placeOrdersWhileAReplyIsLost(failure, cluster, shop.Place)
	t.Log(failure.message)
	if !strings.Contains(failure.message, `key "order-1"`) {
		t.Fatal("the lab has not found the duplicate")
	}
}
