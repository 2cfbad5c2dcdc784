"""Prints the first record of t-0, which kafka-python 2 or 3 reads as the user alice.

usage: kafka_python_sasl.py BOOTSTRAP MECHANISM PASSWORD_OR_TOKEN
"""

import sys

import kafka

try:
    from kafka.net.sasl.oauth import AbstractTokenProvider
except ImportError:
    from kafka.oauth import AbstractTokenProvider

bootstrap, mechanism, secret = sys.argv[1:]


class Tokens(AbstractTokenProvider):
    def token(self):
        return secret


consumer = kafka.KafkaConsumer(
    bootstrap_servers=bootstrap, api_version=(2, 5, 0), fetch_max_wait_ms=10,
    auto_offset_reset='earliest', security_protocol='SASL_PLAINTEXT', sasl_mechanism=mechanism,
    sasl_plain_username='alice', sasl_plain_password=secret, sasl_oauth_token_provider=Tokens())
consumer.assign([kafka.TopicPartition('t', 0)])
print(next(consumer).value.decode())
consumer.close()
