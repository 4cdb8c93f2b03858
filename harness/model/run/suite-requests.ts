/**
 * Types for the requests recorded from an in-process test suite, and for the functions in `journeys/recordings/` that adapt them
 * to the real service.
 */
import type { Row } from "./store-state.ts";

export interface SentRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The body, in Base64. */
  readonly body: string;
  /** The status that the test got. */
  readonly status: number;
  /**
   * Describes the mocks and overrides that were active in the test, but not in the real service, such as `mocks
   * shop.billing.charge`.
   */
  readonly replaced?: readonly string[];
  /** The session or token rows, by table, for a user whom the test logged in without an HTTP request. */
  readonly addedRows?: Readonly<Record<string, Row>>;
}

export interface TextResponse {
  readonly status: number;
  /** The headers, with names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface AnsweredRequest extends SentRequest {
  /** The response that the test got. */
  readonly response: TextResponse;
}

/**
 * Tracks which earlier response supplies each id and token in a list of requests. All numbers are indices into that
 * list.
 */
export interface RequestLinks {
  /** Returns the requests that create the ids and tokens which this request uses. */
  sourcesOf(index: number): readonly number[];
  /** Returns the request with its recorded ids and tokens replaced by those in the real service's `responses`. */
  linked(index: number, responses: ReadonlyMap<number, TextResponse>): SentRequest;
  /**
   * For ids and tokens that a test fixture created, finds substitutes with the same names among the `accepted`
   * requests. Returns whether it found any.
   */
  borrow(index: number, accepted: readonly number[], what: "ids" | "ids and token"): boolean;
}

export interface SuiteLinker {
  linksOf(requests: readonly AnsweredRequest[]): RequestLinks;
  /** False for a refusal with a status below 400, such as a GraphQL error or a redirect to the login page. */
  isSuccess(request: SentRequest, response: TextResponse): boolean;
  /**
   * Returns copies of a webhook, each with a new signature, or undefined if the request is not signed. `texts` returns
   * the candidate secrets with which the test may have signed `original`. `variables` are the service's environment
   * variables.
   */
  signedCopies(
    request: SentRequest,
    original: SentRequest,
    texts: () => readonly string[],
    variables: Readonly<Record<string, string>>,
  ): readonly SentRequest[] | undefined;
}
