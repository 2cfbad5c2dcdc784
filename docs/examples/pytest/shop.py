"""An order service, once with a bug and once mended."""

import confluent_kafka


class OrderFailed(Exception):
    """The order may be stored or not."""


class Shop:
    """Leaves retries to the idempotent producer, which stores a record once."""

    settings = {'enable.idempotence': True}

    def __init__(self, bootstrap):
        self.producer = confluent_kafka.Producer(
            {'bootstrap.servers': bootstrap, 'client.id': 'shop', **self.settings})

    def place(self, order):
        """Returns when the order is stored."""
        errors = []
        self.producer.produce('orders', key=order, value='one teapot',
                              on_delivery=lambda error, _: errors.append(error))
        self.producer.flush()
        if errors[0]:
            raise OrderFailed(errors[0])


class CarelessShop(Shop):
    """The bug: it takes an error for "not stored", and sends again itself."""

    settings = {'enable.idempotence': False, 'retries': 0}

    def place(self, order):
        try:
            super().place(order)
        except OrderFailed:
            super().place(order)
