/** Assigns the attempts of one key to a column of the table, based on their faults and their scenario. */

import { situationsOf } from "../../model/judging/situation.ts";
import type { FaultWindow, History, Recorded } from "../../model/run/history.ts";
import { type Proof, violation } from "../../model/run/invariant.ts";
import { isServerError, isSuccess } from "../../model/run/responses.ts";
import { sameBody } from "../../model/target/operation.ts";
import type { Situation, Symptom } from "./vocabulary.ts";

const OF_SCENARIO: Readonly<Record<string, Situation>> = {
  "other-payload-after-completion": "payload",
  "other-payload-in-flight": "payload",
  "each-field-changed": "payload",
  "orders-of-two-payloads": "payload",
  "same-key-other-caller": "user",
  "orders-of-two-callers": "user",
};

/** The library table has no column for clock skew or similar keys, so it excludes these scenarios. */
const OUTSIDE = ["skewed-clock", "keys-with-suffixes", "look-alike-keys"];

export function isInTable({ scenario }: History): boolean {
  return !OUTSIDE.includes(scenario.id);
}

/** These faults count as a freeze, because the library cannot tell a hanging or delayed handler from a frozen one. */
const FREEZES = ["hang", "delay"];

/** These symptoms belong to the retry itself, even in a scenario about another payload or user. */
const OF_ANY_RETRY: readonly (Symptom | undefined)[] = ["twice", "refused"];

/** An empty placeholder. The judge needs a violation to classify, but reads only its attempts. */
const NO_PROOF: Proof = { kind: "extra-effect", message: "", expected: "", actual: "" };

export function situationOf(history: History, attempts: readonly Recorded[], symptom?: Symptom): Situation {
  // For a duplicate effect, include the faults of other scenarios. A client may still be retrying when a later scenario
  // wipes the Redis keys.
  const faults = symptom === "twice" ? [...history.faults, ...history.otherFaults] : history.faults;
  if (faults.some((one) => one.fault.startsWith("store-") && isDuring(one, attempts))) return "lost-keys";
  const aimed = faultsOf(history, attempts);
  if (symptom === "twice" && isOnlyRace(history, attempts, aimed)) return "at-once";
  if (aimed.some(({ fault, operation }) => FREEZES.includes(fault) && operation !== null)) return "crash";
  const [own] = situationsOf(history, violation(attempts, NO_PROOF));
  // A database crash belongs in the column "error", because the service only sees a failed query.
  if (own === "after-restart" && aimed.some(({ fault }) => fault === "database-crash")) return "error";
  if (own === "after-crash" || own === "after-restart") return "crash";
  if (own === "after-failure") return "error";
  const ofScenario = OF_ANY_RETRY.includes(symptom) ? undefined : OF_SCENARIO[history.scenario.id];
  return ofScenario ?? (own === "concurrent" ? "at-once" : "retry");
}

/** Returns the faults that targeted these attempts, and the untargeted faults that were active while they ran. */
export function faultsOf({ faults }: History, attempts: readonly Recorded[]): readonly FaultWindow[] {
  return faults.filter((one) =>
    one.operation === null
      ? isDuring(one, attempts)
      : attempts.some(({ attempt }) => attempt.operation === one.operation),
  );
}

/**
 * Whether the faults only set up a race. That is so if they delayed a request before it claimed its key, or if they
 * ended before two duplicates succeeded.
 */
function isOnlyRace(history: History, attempts: readonly Recorded[], faults: readonly FaultWindow[]): boolean {
  // A server error rules out a pure race, because the failed request may have caused the first effect.
  if (faults.length === 0 || attempts.some(isServerError)) return false;
  if (faults.every(({ fault, phase }) => fault === "delay" && phase === "before-claim")) return true;
  const late = attempts.filter((one) => faults.every(({ until }) => until <= one.invokedAt));
  const [first, ...others] = late.filter((one) => isSuccess(history, one));
  if (others.some(({ attempt }) => attempt.operation !== first?.attempt.operation)) return false;
  return others.some(
    (one) => first && one.invokedAt < first.completedAt && !sameBody(one.outcome.body, first.outcome.body),
  );
}

function isDuring({ from, until }: FaultWindow, attempts: readonly Recorded[]): boolean {
  return (
    attempts.some(({ invokedAt }) => invokedAt <= until) && attempts.some(({ completedAt }) => completedAt >= from)
  );
}
