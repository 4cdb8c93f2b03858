/** The command-line options for a service that Idemproof did not start, such as a provider's sandbox. */

export interface Rate {
  readonly requests: number;
  readonly perMs: number;
}

export interface RequestLine {
  readonly method: string;
  readonly path: string;
}

export interface Remote {
  /** The value of `--rate-limit`. */
  readonly rate?: Rate;
  /** The value of `--max-objects`. It limits the writing requests, because each may create an object. */
  readonly objectsMax?: number;
  /** The service is described by command-line options, without a target file. */
  readonly isDirect?: true;
  /**
   * The value of `--effects`, such as `GET /v1/charges`. The run derives `effects` from it during the first requests.
   */
  readonly list?: string;
  /** The value of `--other-request`: another route, or another object, that gets a used key. */
  readonly otherRequest?: RequestLine;
  /** The flag `--responses-only`. */
  readonly isResponsesOnly?: true;
  /** The curl command has `-L`. */
  readonly followsRedirects?: true;
  /** `--outcome` was not given, so the run detects those fields during the first requests. */
  readonly findsOutcome?: true;
}
