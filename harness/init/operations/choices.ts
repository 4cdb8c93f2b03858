/** The request options of `init`, and the result of combining them with an OpenAPI document or a curl command. */

import type { Failure } from "../../core/fail.ts";
import type { KeyPlace } from "../../detect/key-place.ts";
import type { Candidate, Sample, Written } from "../../detect/sample.ts";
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
  /** Operations that were listed, and are not tried. */
  readonly leftOut?: readonly LeftOut[];
  /** Routes that receive webhooks, and so need no key. */
  readonly webhooks?: readonly Candidate[];
  /** Paths of a document that may show when the service is ready. */
  readonly readyPaths?: readonly string[];
  /** The caller that a document asks for, with `${env:NAME}` for its credentials. */
  readonly askedCaller?: Written | undefined;
  /** `init` found the operations by itself: in a document, or as a guess from the code. */
  readonly found?: "served" | "guessed";
  readonly users?: SignedUp | null;
  /** Why nothing can be tried. The candidates are then only for a draft. */
  readonly problem?: string;
  readonly cause?: Failure | undefined;
}
