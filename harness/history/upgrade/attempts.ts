/** Fills in the credential of an attempt, and the age of its signature, which the first releases did not record. */
import type { Event, RunFacts } from "../../model/run/event.ts";
import { SIGNATURE_VALID_MS } from "../../model/run/tolerances.ts";
import type { Attempt } from "../../model/target/operation.ts";

/** Up to commit 2ce031bd, only the scenario `other-credential` changed the credential, and did so with every attempt. */
export class Credentials {
  #areRecorded = false;
  /** The operations whose last attempt had the default credential. */
  readonly #afterDefault = new Set<string>();

  added(attempt: Attempt): Attempt {
    this.#areRecorded ||= attempt.credential !== undefined;
    if (this.#areRecorded || attempt.scenario !== "other-credential") return attempt;
    if (this.#afterDefault.delete(attempt.operation)) return { ...attempt, credential: 0 };
    this.#afterDefault.add(attempt.operation);
    return attempt;
  }
}

/** Before a run recorded how long a signature is valid, all signatures had the same lifetime. */
export function withSignatureLifetimes(run: RunFacts): RunFacts {
  if (!run.isReceiver) return run;
  const endpoints = Object.entries(run.endpoints).map(([name, one]) => [
    name,
    { signatureValidMs: SIGNATURE_VALID_MS, ...one },
  ]);
  return { ...run, endpoints: Object.fromEntries(endpoints) };
}

/** Reads the age of an expired signature from its timestamp. `run` is the stored one, which shows whether that is needed. */
export function withSignatureAge({ attempt, at }: Extract<Event, { type: "invoked" }>, run: RunFacts | null): Attempt {
  if (!run?.isReceiver || run.endpoints[attempt.endpoint]?.signatureValidMs !== undefined) return attempt;
  const { headers } = attempt.request;
  const seconds = headers["webhook-timestamp"] ?? /^t=(\d+)/.exec(headers["stripe-signature"] ?? "")?.[1];
  const signedMsAgo = Date.parse(run.startedAt) + at / 1000 - Number(seconds) * 1000;
  return signedMsAgo > SIGNATURE_VALID_MS ? { ...attempt, signedMsAgo } : attempt;
}
