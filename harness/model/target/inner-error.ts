/**
 * GraphQL and JSON-RPC send errors with status 200. `meantStatus` maps their error code to the equivalent HTTP status,
 * so that rules about statuses also work for them. Other APIs have their own formats for an error inside a 200. The
 * code in refusals/ recognises those formats, and stores the equivalent status in the response's field `learned`.
 */
import { isMap, parseJson } from "../../core/json.ts";

type Json = Readonly<Record<string, unknown>>;

interface Response {
  readonly status: number;
  readonly body: { readonly text: string };
  readonly isThrottled?: true;
  readonly learned?: LearnedError;
}

export interface InnerError {
  /** The equivalent HTTP status. */
  readonly status: number;
  /** The error code from the body. Null if no known code was found, so the error counts as an ordinary refusal. */
  readonly code: string | null;
}

/** The meaning of an error response. It comes from the contract, or from experiments such as sending a duplicate. */
export interface LearnedError extends InnerError {
  /**
   * `wait`: the service sends this response only to a duplicate whose original request is still running.
   * `key`: the error is about the idempotency key, such as a key that was reused with another body.
   */
  readonly signal?: "wait" | "key";
  /** Set if the response is an error with an unknown cause. `status` is then a guess, and a retry may still succeed. */
  readonly isAssumed?: true;
}

const REFUSAL: InnerError = { status: 400, code: null };
const THROTTLING: InnerError = { status: 429, code: "throttling" };

/**
 * Maps the error codes of Apollo, Yoga, Spring, Hasura, Shopify, gRPC, and JSON-RPC (section 5.1) to HTTP statuses.
 * Codes are matched in lower case without separators. The JSON-RPC codes from -32000 to -32099 are omitted, because
 * many servers use them for business errors.
 */
const CODES: readonly (readonly [status: number, code: RegExp])[] = [
  [500, /^(internal(server)?(error)?|servererror|unexpected(error)?|downstreamserviceerror|32603)$/],
  [503, /^serviceunavailable$/],
  [504, /^(gatewaytimeout|deadlineexceeded)$/],
  [429, /^(toomanyrequests|throttled|ratelimit(ed|exceeded))$/],
  [409, /^conflict$/],
  [401, /^(unauthenticated|unauthorized)$/],
  [403, /^(forbidden|permissiondenied)$/],
];

/**
 * The fields that may hold the error code. The first match wins. Fields with an HTTP status come first, because NestJS
 * sends the code `INTERNAL_SERVER_ERROR` for every status for which it has no specific code.
 */
const PLACES = [
  "extensions.status",
  "extensions.statusCode",
  "extensions.http.status",
  "extensions.originalError.statusCode",
  "extensions.code",
  "extensions.classification",
  "extensions.errorType",
  "extensions.errorClass",
  "data.code",
  "code",
  "errorCode",
  "errorType",
  "type",
  "message",
].map((place) => place.split("."));

/** A quick test that avoids parsing the body of a success. */
const MAY_HAVE_ERROR = /rrors"\s*:\s*\[\s*[^\s\]]|"error(Code)?"\s*:\s*["{1-9]/;

/**
 * Matches the names of flags that report success, such as `ok`. Other flags, such as `paid`, may be false even though
 * the request has succeeded.
 */
const SUCCESS_FLAG = /^((is|was|has)_?)?(ok|success(ful)?|succeeded)$/i;

export function meantStatus(response: Response): number {
  return innerErrorOf(response)?.status ?? response.status;
}

/**
 * Returns the status that Idemproof has learned for this response, or else its HTTP status. Unlike `meantStatus`, it
 * does not guess from GraphQL and JSON-RPC errors, because such a request may have had part of its effect.
 */
export function learnedStatus(response: Response): number {
  return (response.learned ?? response).status;
}

/**
 * Returns the error that a 2xx response reports in its body. Returns null if the body has a result, or if the status is
 * not 2xx. As an exception, a response that is marked as coming from a rate limit always counts as a 429.
 */
export function innerErrorOf({ status, body, isThrottled, learned }: Response): InnerError | null {
  if (isThrottled) return THROTTLING;
  if (learned && status < 300) return learned;
  if (status < 200 || status > 299 || !MAY_HAVE_ERROR.test(body.text)) return null;
  const document = parseJson(body.text);
  if (!isMap(document)) return null;
  const errors = "jsonrpc" in document ? [document["error"]].filter(isMap) : graphqlErrors(document, status);
  return errors.length === 0 ? null : (errors.flatMap(meaningsOf)[0] ?? REFUSAL);
}

/**
 * Returns the errors of a failed GraphQL request. It has failed if it has errors and no data (GraphQL, section 7.1), or
 * if its data contains only errors.
 */
function graphqlErrors({ errors, data = null, extensions: _, ...others }: Json, status: number): readonly unknown[] {
  if (Object.keys(others).length > 0 || (data !== null && !isMap(data))) return [];
  const inPayloads = Object.values(data ?? {}).flatMap((one) => (one === null ? [] : [payloadErrors(one)]));
  if (inPayloads.some((some) => some.length === 0 || status !== 200)) return [];
  return [...(Array.isArray(errors) ? errors : []), ...inPayloads.flat()];
}

/**
 * Finds errors in the result (payload) of a GraphQL mutation. Saleor and Shopify list them in a field such as
 * `userErrors`. Vendure returns an error object as the whole payload. Wiki.js nests the error object more deeply, as in
 * `users { create { responseResult { … } } }`.
 */
function payloadErrors(payload: unknown, isNested = false): readonly unknown[] {
  if (!isMap(payload)) return [];
  const isErrors = (name: string): boolean => /(^e|E)rrors$/.test(name);
  const fields = Object.entries(payload).filter(([name, value]) => value !== null && name !== "__typename");
  const [only, ...others] = fields.map(([, value]) => value);
  if (isMap(only) && others.length === 0) return payloadErrors(only, true);
  // A successful response may also have a numeric `errorCode`, or a nested object with errors. So both count as errors
  // only if a flag such as `success` is false.
  const saysNo = fields.some(([name, value]) => value === false && SUCCESS_FLAG.test(name));
  if (isNested && !saysNo) return [];
  // Ignores the errors if the payload also has a result, because part of the mutation may have taken effect.
  const isResult = ([name, value]: readonly [string, unknown]): boolean =>
    /(^id|Id)$/.test(name) || (!isErrors(name) && typeof value === "object" && Object.keys(value ?? {}).length > 0);
  if (fields.some(isResult)) return [];
  const { errorCode, message } = payload;
  const hasCode = typeof errorCode === "string" || (saysNo && typeof errorCode === "number" && errorCode > 0);
  if (hasCode && typeof message === "string") return [payload];
  return fields.flatMap(([name, value]) => (isErrors(name) && Array.isArray(value) ? value : []));
}

function meaningsOf(error: unknown): readonly InnerError[] {
  return PLACES.flatMap((path) => {
    const value = path.reduce((inner, name) => (isMap(inner) ? inner[name] : undefined), error);
    if (typeof value !== "string" && typeof value !== "number") return [];
    const code = String(value);
    const plain = code.toLowerCase().replace(/[\s_.-]/g, "");
    const status = /^[45]\d\d$/.test(code) ? Number(code) : CODES.find(([, known]) => known.test(plain))?.[0];
    return status === undefined ? [] : { status, code };
  });
}
