/**
 * Fixed advice for specialized trials, such as deadlocks or expired keys.
 * If plain retries and errors pass, each has one likely cause.
 */
import type { FaultForm } from "../../../model/run/fault-form.ts";
import { RETRY_AFTER_429 } from "../../../model/run/trial-identity.ts";
import { isAt, isCall, isLasting, isRemoval, isSameActor, isWrite } from "../../../report/trace/timeline.ts";
import { keyStatementsOf } from "./key-layer.ts";
import { isFirstAccepted, type Repair, type Seen } from "./seen.ts";

type Words = Pick<Repair, "id" | "title" | "text">;

type Situation = "retention" | "capacity" | "crash" | "eviction" | "recovery" | "limit" | "replica" | "lease";

const REPAIRS = {
  deadlock: {
    id: "restart-transaction",
    title: "after a deadlock, restart the whole transaction",
    text: "The database has rolled back all of it. Go back to `begin`, or respond with an error. Repeat nothing that was outside of it.",
  },
  throttle: {
    id: "retry-throttled-call",
    title: "treat a provider’s 429 as “not yet”, and not as a result",
    text: "The provider has not executed the call. Store no result under the key, so that a retry makes the call again.",
  },
  decline: {
    id: "store-the-decline",
    title: "replay a decline as the final response",
    text: "Check the provider's response before you store the payment. Store a decline with its status, and send it to every retry.",
  },
  disconnect: {
    id: "survive-disconnect",
    title: "keep the key when its client disconnects",
    text: "A closed connection does not undo the work. The retry must wait for that work, and get its result.",
  },
  outage: {
    id: "free-key-of-failed-job",
    title: "free the key of a job that has given up",
    text: "Let a retry start the job again, or respond with its failure.",
  },
  retention: {
    id: "keep-keys-longer",
    title: "keep a completed key for the whole retention",
    text: "The end of its lease must not remove it. Check the condition of the cleanup, and the expiry of the key.",
  },
  capacity: {
    id: "keep-keys-longer",
    title: "delete keys by their age, and not by their number",
    text: "Other requests have pushed this key out of the store. Keep each key for the whole retention.",
  },
  crash: {
    id: "durable-keys",
    title: "detect retries by a record that is as durable as the effect",
    text: "Memory or an unlogged table loses a key while its effect stays. Keep the key in a logged table.",
  },
  eviction: {
    id: "durable-keys",
    title: "look a key up in its table if Redis does not know it",
    text: "Redis may evict a key while its effect stays. A key that is missing there must not start the work again, and must get its own first result. Keep the fingerprint of the payload in that table too.",
  },
  recovery: {
    id: "fence-stalled-work",
    title: "let a recovery commit only while it still holds the key",
    text: "Give each takeover a new token. Complete the key with `where token = …` in the transaction of the work, and roll back if no row matches.",
  },
  limit: {
    id: "retry-after-throttling",
    title: "let a throttled request run when the limit is over",
    text: "That request has not run. Free its key after a 429, or refuse it before you claim the key.",
  },
  replica: {
    id: "share-keys",
    title: "keep the keys where every replica sees them",
    text: "A retry can reach any replica or region. One store must decide about a key for all of them.",
  },
  lease: {
    id: "keep-promised-lease",
    title: "free an abandoned key within the promised lease",
    text: "Shorten the lease, or correct `contract.leaseMs`.",
  },
} satisfies Record<Exclude<FaultForm, "timeout"> | Situation, Words>;

export function keyLifeRepair(seen: Seen): Repair | undefined {
  const cause = causeOf(seen);
  if (cause === undefined || (cause === "deadlock" && !goesOnAfterRollback(seen))) return undefined;
  const { deeds, statements, trial } = seen;
  const call = deeds.find((one) => isCall(one) && isAt(one, [trial.fault?.place ?? ""]));
  const ofKey = keyStatementsOf(seen).filter(isWrite);
  const freed = cause === "disconnect" ? ofKey.find((one) => isRemoval(one) && isLasting(one)) : undefined;
  const writes = seen.last.filter(({ step }) => step.kind === "write");
  const saved = writes.find((one) => ofKey.includes(one)) ?? writes[0];
  const about = freed ?? call ?? statements.find(({ step }) => step.hasFailed) ?? saved;
  return { ...REPAIRS[cause], facts: [], about: about?.step };
}

/**
 * Whether the deadlock has undone earlier statements, and the request goes on without them. If it stops there, or has
 * no transaction, the deadlock does the harm of any other error.
 */
function goesOnAfterRollback(seen: Seen): boolean {
  const { statements } = seen;
  const failed = statements.find(({ step }) => step.hasFailed);
  if (failed === undefined) return false;
  const { at, transaction } = failed.step;
  const ofKey = keyStatementsOf(seen);
  const later = statements.filter((one) => one.step.at > at && isSameActor(one, failed) && !ofKey.includes(one));
  const hasUndone = statements.some(({ step }) => step.transaction === transaction && step.at < at);
  return hasUndone && (isFirstAccepted(seen) || later.some(isLasting));
}

function causeOf({ trial: { plan, fault, end }, violation }: Seen): keyof typeof REPAIRS | undefined {
  if (plan?.crossesReplicas) return "replica";
  if (plan?.patienceMs !== undefined) return violation.harm === "twice" ? undefined : "lease";
  if (plan?.start && "otherKeys" in plan.start) return "capacity";
  if (end.identity?.family === "retention") return "retention";
  if (plan?.start && "hasEvicted" in plan.start) return "eviction";
  if (end.identity?.family === "database-crash") return "crash";
  if (end.identity?.name === RETRY_AFTER_429.name) return "limit";
  if (violation.harm === "twice" && plan?.steps.some((step) => "failsFirstAt" in step)) return "recovery";
  if (fault?.form === "timeout") return undefined;
  // A duplicate after a deadlock, a 429, or an outage has the same causes as after any error,
  // so leave it to the general rules.
  const isUsual = violation.kind === "extra-effect" && fault?.form !== "disconnect" && fault?.form !== "decline";
  return isUsual || plan?.steps.length !== 1 ? undefined : fault?.form;
}
