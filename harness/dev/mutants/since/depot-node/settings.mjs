export const LOCK = "for update";
export const CANCELLABLE = ["open"];
export const KEY_HEADER = "idempotency-key";
