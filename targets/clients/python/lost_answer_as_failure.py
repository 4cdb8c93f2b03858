"""Reports a failure when it gets no response, although the charge may exist."""

from pay import Payment


class Broken(Payment):
    def is_retryable(self, status: int) -> bool:
        return status != 0 and super().is_retryable(status)


Broken().pay()
