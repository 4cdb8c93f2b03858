/** Where a request carries its key: in a header, or at a JSON pointer of the body. */
export type KeyPlace = { readonly header: string; readonly quoted?: boolean } | { readonly body: string };

export const USUAL_PLACE: KeyPlace = { header: "Idempotency-Key" };

const HEADER = /idempot|^paypal-request-id$|^repeatability-request-id$/i;
/** Headers that say something about a key, such as `Idempotency-Expiration`. */
const ABOUT_A_KEY = /expir|ttl|replay|status/i;

export function isKeyHeader(name: string): boolean {
  return HEADER.test(name) && !ABOUT_A_KEY.test(name);
}

/** A field of the body, in any spelling: `idempotency_key`, `idempotencyKey`, `IdempotencyToken`. */
export function isKeyField(name: string): boolean {
  return /^idempoten(cy|ce|t)[_-]?(key|token|id|guid)$/i.test(name);
}

/** Equal for equal places. */
export function placeInWords(place: KeyPlace): string {
  return "header" in place ? `header ${place.header.toLowerCase()}` : `field ${place.body}`;
}
