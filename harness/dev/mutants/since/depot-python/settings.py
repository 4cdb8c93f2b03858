LOCK = "for update"
CANCELLABLE = ["open"]
KEY_HEADER = "idempotency-key"
