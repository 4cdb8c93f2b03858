/** Sorts what happened to one key into a column of the table, by the faults that hit it and by its scenario. */
import { situationsOf } from "../../judge/evidence/situation.ts";
import type { FaultWindow, History, Recorded } from "../../model/run/history.ts";
import { type Proof, violation } from "../../model/run/invariant.ts";
import type { Situation, Symptom } from "./vocabulary.ts";

const OF_SCENARIO: Readonly<Record<string, Situation>> = {
  "other-payload-after-completion": "payload",
  "other-payload-in-flight": "payload",
  "each-field-changed": "payload",
  "orders-of-two-payloads": "payload",
  "same-key-other-caller": "user",
  "orders-of-two-callers": "user",
};

/** A clock that is a day ahead is a situation of its own, which the table leaves out. */
export function isInTable({ scenario }: History): boolean {
  return scenario.id !== "skewed-clock";
}

/** A handler that hangs or is delayed looks frozen to the library. */
const FREEZES = ["hang", "delay"];

/** A double effect or a refused retry has nothing to do with the other payload or user of its scenario. */
const OF_ANY_RETRY: readonly (Symptom | undefined)[] = ["twice", "refused"];

/** The judge classifies a violation, and reads only its attempts. */
const NO_PROOF: Proof = { kind: "extra-effect", message: "", expected: "", actual: "" };

export function situationOf(history: History, attempts: readonly Recorded[], symptom?: Symptom): Situation {
  // A client may still be retrying when a later scenario makes Redis lose its keys.
  const faults = symptom === "twice" ? [...history.faults, ...history.otherFaults] : history.faults;
  if (faults.some((one) => one.fault.startsWith("store-") && isDuring(one, attempts))) return "lost-keys";
  if (faultsOf(history, attempts).some(({ fault, operation }) => FREEZES.includes(fault) && operation !== null))
    return "crash";
  const [own] = situationsOf(history, violation(attempts, NO_PROOF));
  // To the service, a crash of its database is an error.
  if (own === "after-restart" && faultsOf(history, attempts).some(({ fault }) => fault === "database-crash"))
    return "error";
  if (own === "after-crash" || own === "after-restart") return "crash";
  if (own === "after-failure") return "error";
  const ofScenario = OF_ANY_RETRY.includes(symptom) ? undefined : OF_SCENARIO[history.scenario.id];
  return ofScenario ?? (own === "concurrent" ? "at-once" : "retry");
}

/** The faults of the scenario that were aimed at these attempts, or at no operation while they ran. */
export function faultsOf({ faults }: History, attempts: readonly Recorded[]): readonly FaultWindow[] {
  return faults.filter((one) =>
    one.operation === null
      ? isDuring(one, attempts)
      : attempts.some(({ attempt }) => attempt.operation === one.operation),
  );
}

function isDuring({ from, until }: FaultWindow, attempts: readonly Recorded[]): boolean {
  return (
    attempts.some(({ invokedAt }) => invokedAt <= until) && attempts.some(({ completedAt }) => completedAt >= from)
  );
}
