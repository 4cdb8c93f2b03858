/** Where a request carries its key: in a header, at a JSON pointer of the body, or as `${key}` in the path. */
import { SECRET_HEADER } from "../../model/text/secret-names.ts";

export type KeyPlace =
  | { readonly header: string; readonly quoted?: boolean | undefined }
  | { readonly body: string }
  | { readonly path: string };

export const USUAL_PLACE: KeyPlace = { header: "Idempotency-Key" };
export const PATH_PLACE: KeyPlace = { path: "${key}" };

const HEADER = /idempot|^paypal-request-id$|^repeatability-request-id$/i;
/** Matches headers that describe a key but do not carry it, such as `Idempotency-Expiration`. */
const ABOUT_A_KEY = /expir|ttl|replay|status/i;

export function isKeyHeader(name: string): boolean {
  return HEADER.test(name) && !ABOUT_A_KEY.test(name);
}

/**
 * Whether a body field is named like an idempotency key, such as `idempotency_key`, `idempotencyKey`, or
 * `IdempotencyToken`.
 */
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

/** Whether the header is a request id, which may be the idempotency key or only a tracing id. */
export function isRequestId(header: string): boolean {
  return isLikelyKey(header) && !isKeyHeader(header) && !isCredentialHeader(header);
}

/**
 * Describes a key's location, such as `header idempotency-key`. Equal locations give equal strings, so the results can
 * be compared.
 */
export function placeInWords(place: KeyPlace): string {
  if ("path" in place) return "path";
  return "header" in place ? `header ${place.header.toLowerCase()}` : `field ${place.body}`;
}

/** Finds the key's location in an error response, such as "the header X-Idempotency-Key is required". */
export function placeNamedIn(refusal: string, hasFields: boolean): KeyPlace | null {
  const [name] = /\b(?:[a-z]+-)*idempoten(?:cy|ce)[-_]?(?:key|token|id)\b/i.exec(refusal) ?? [];
  if (name === undefined) return null;
  if (name.includes("-")) return { header: name };
  return hasFields ? { body: `/${name}` } : null;
}

/** Whether the header identifies the user rather than the operation. */
export function isCredentialHeader(name: string): boolean {
  return SECRET_HEADER.test(name) && !isKeyHeader(name);
}
