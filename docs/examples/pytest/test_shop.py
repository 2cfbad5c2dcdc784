import pytest
from lab import Lab
from shop import CarelessShop, Shop


@pytest.fixture
def lab():
    with Lab('--topic', 'orders') as cluster:
        yield cluster


def place_orders_while_a_reply_is_lost(lab, shop):
    """The first order is stored, but the connection closes before the reply."""
    lab.fault({'filter': {'from': 'client(shop)', 'api': 'Produce', 'messages': 'response',
                          'count': 1}})
    for number in range(1, 11):
        shop.place(f'order-{number}')
    lab.verdict({'at least': {'acked': 10}, 'at most': {'duplicates': 0}}, unique='key')


def test_the_shop_stores_each_order_once(lab):
    place_orders_while_a_reply_is_lost(lab, Shop(lab.bootstrap))


def test_the_lab_finds_the_duplicate_of_the_careless_shop(lab):
    with pytest.raises(AssertionError, match='key "order-1"') as failure:
        place_orders_while_a_reply_is_lost(lab, CarelessShop(lab.bootstrap))
    print(failure.value)
