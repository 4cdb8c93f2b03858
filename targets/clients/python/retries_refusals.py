"""Retries everything that is not a success."""

from pay import Payment


class Broken(Payment):
    def is_retryable(self, status: int) -> bool:
        return not 200 <= status < 300


Broken().pay()
