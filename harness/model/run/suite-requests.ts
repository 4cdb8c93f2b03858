/** The requests of a suite of in-process tests, and what `recordings/` can do to make them valid at the real service. */
import type { Row } from "./store-state.ts";

export interface SentRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The body, in Base64. */
  readonly body: string;
  /** The status that the test got. */
  readonly status: number;
  /** What the test has and the real service lacks, such as `mocks shop.billing.charge`. */
  readonly replaced?: readonly string[];
  /** By table: a session or a token for a user whom the test has logged in without a request. */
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

/** Knows where the ids and tokens in a list of requests come from. Each number is an index into that list. */
export interface RequestLinks {
  /** The requests that create what this request uses. */
  sourcesOf(index: number): readonly number[];
  /** The request with the ids and tokens from the responses of the real service. */
  linked(index: number, responses: ReadonlyMap<number, TextResponse>): SentRequest;
  /** Links the values that a fixture has made to `accepted` requests, by their names. Returns whether it found any. */
  borrow(index: number, accepted: readonly number[], what: "ids" | "ids and token"): boolean;
}

type Headers = Readonly<Record<string, string>>;

export interface SuiteLinker {
  /** Finds the secret that gives the request's signature. The result computes the signing headers for a changed request. */
  signerOf(
    headers: Headers,
    body: string,
    secrets: readonly string[],
  ): ((headers: Headers, body: string) => Headers) | undefined;
  linksOf(requests: readonly AnsweredRequest[]): RequestLinks;
  /** False for a refusal with a status below 400, such as a GraphQL error or a redirect to the login page. */
  isSuccess(request: SentRequest, response: TextResponse): boolean;
  /**
   * Copies of a webhook, each with a new signature. The result is undefined if the request is not signed. `texts` returns
   * the strings with which the test may have signed `original`, and `variables` are those of the service.
   */
  signedCopies(
    request: SentRequest,
    original: SentRequest,
    texts: () => readonly string[],
    variables: Readonly<Record<string, string>>,
  ): readonly SentRequest[] | undefined;
}
