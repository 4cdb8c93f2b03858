/** The request options of `init`, and the result of combining them with an OpenAPI document or a curl command. */

import type { Failure } from "../../core/fail.ts";
import type { KeyPlace } from "../../http/samples/key-place.ts";
import type { Candidate, Sample, Written } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { SignedUp } from "../guessing/sign-up.ts";
import type { LeftOut } from "../proposal/proposal.ts";

export interface InitChoices {
  readonly requests: readonly Pick<Sample, "method" | "path">[];
  readonly body: string | null;
  /** Header names are in lower case. */
  readonly headers: Headers;
  readonly key: KeyPlace | null;
}

export interface InitSource {
  /** All candidates have their key in the same place. Empty if no operation needs a key. */
  readonly candidates: readonly Candidate[];
  readonly caller: Written;
  /** The origin in the user's curl command. Never taken from the `servers` of an OpenAPI document. */
  readonly origin: string | null;
  readonly notes: readonly string[];
  /** Operations that `init` found but does not try, each with the reason. */
  readonly leftOut?: readonly LeftOut[];
  /** Routes that receive webhooks, and so need no key. */
  readonly webhooks?: readonly Candidate[];
  /** The paths in the OpenAPI document that look like health checks. */
  readonly readyPaths?: readonly string[];
  /** The credentials that the OpenAPI document requires, as an entry of `callers` with `${env:NAME}` placeholders. */
  readonly askedCaller?: Written | undefined;
  /** Set if `init` discovered the operations: `served` if from an OpenAPI document, and `guessed` if from the code. */
  readonly found?: "served" | "guessed";
  readonly users?: SignedUp | null;
  /** The error message if no operation can be tried. The candidates are then only written to a draft. */
  readonly problem?: string;
  readonly cause?: Failure | undefined;
}
