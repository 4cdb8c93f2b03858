/** Where a request carries its key: in a header, at a JSON pointer of the body, or as `${key}` in the path. */
export type KeyPlace =
  | { readonly header: string; readonly quoted?: boolean | undefined }
  | { readonly body: string }
  | { readonly path: string };

export const USUAL_PLACE: KeyPlace = { header: "Idempotency-Key" };
export const PATH_PLACE: KeyPlace = { path: "${key}" };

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

/** Whether a field or header name suggests the id of one request, which may be its key. */
export function isLikelyKey(name: string): boolean {
  return (
    /idempot|dedup|nonce$|reference$|(request|operation|transaction|txn?|client|reference|external)[-_]?(id|key|token|ref)$/i.test(
      name,
    ) && !/client[-_]?id$/i.test(name)
  );
}

/** A header that may be the key, or only an id for tracing. */
export function isRequestId(header: string): boolean {
  return isLikelyKey(header) && !isKeyHeader(header) && !isCredentialHeader(header);
}

/** Describes the place. Equal places get the same text. */
export function placeInWords(place: KeyPlace): string {
  if ("path" in place) return "path";
  return "header" in place ? `header ${place.header.toLowerCase()}` : `field ${place.body}`;
}

/** The place that a refusal names, as in "the header X-Idempotency-Key is required". */
export function placeNamedIn(refusal: string, hasFields: boolean): KeyPlace | null {
  const [name] = /\b(?:[a-z]+-)*idempoten(?:cy|ce)[-_]?(?:key|token|id)\b/i.exec(refusal) ?? [];
  if (name === undefined) return null;
  if (name.includes("-")) return { header: name };
  return hasFields ? { body: `/${name}` } : null;
}

const SECRET_HEADER = /auth|token|secret|cookie|key|passw|session|signature|credential|jwt/i;

/** Whether the header identifies the user rather than the operation. */
export function isCredentialHeader(name: string): boolean {
  return SECRET_HEADER.test(name) && !isKeyHeader(name);
}
