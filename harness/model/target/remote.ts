/** What flags say about a service that Idemproof did not start, such as the sandbox of a provider. */

export interface Rate {
  readonly requests: number;
  readonly perMs: number;
}

export interface Remote {
  /** `--rate-limit`. */
  readonly rate?: Rate;
  /** `--max-objects`. Any request that writes may create an object, so it limits those requests. */
  readonly objectsMax?: number;
  /** Flags describe the service, and no target file does. */
  readonly isDirect?: true;
  /** `--effects`, such as `GET /v1/charges`. The first requests turn it into `effects`. */
  readonly list?: string;
  /** The curl command has `-L`. */
  readonly followsRedirects?: true;
  /** `--outcome` was left out, so the first requests find it. */
  readonly findsOutcome?: true;
}
