/** Suggests fixes for how a service treats the stored idempotency key of an unfinished request. */
import { isAt, isLasting, isRemoval, isWrite, note, rowsOf } from "../../../report/trace/timeline.ts";
import { quoted, type Repair, type Seen, type Statement } from "./seen.ts";

/** Detects a 5xx response that is stored under the idempotency key, and replayed to every retry. */
export function storedError({ first, last, deeds, history, trial }: Seen): Repair | undefined {
  const [failure, retry] = [history.attempts[0]?.outcome, history.attempts.at(-1)?.outcome];
  if (failure?.kind !== "responded" || retry?.kind !== "responded" || history.attempts.length < 2) return undefined;
  const isReplayed = failure.status >= 500 && retry.status === failure.status && retry.body.text === failure.body.text;
  const errorAt = history.faults[0]?.firedAt ?? first.find(({ step }) => step.hasFailed)?.step.at ?? Infinity;
  // Match the read to the write by table, because a hashed idempotency key cannot be recognized in the statement's values.
  const readOf = (write: Statement) =>
    last.findLast(({ step }) => !step.hasFailed && rowsOf(step) !== 0 && isAt(write, step.reads));
  const writes = first.filter((one) => one.step.at > errorAt && isLasting(one) && !isRemoval(one) && readOf(one));
  const write = writes.findLast(({ step }) => step.hasKey) ?? writes.at(-1);
  const read = write && readOf(write);
  const triesAgain = last.some((one) => one.step.at > (read?.step.at ?? 0) && one.step.hasFailed);
  if (!isReplayed || !write || !read || triesAgain) return undefined;
  const mayHaveEffect = trial.fault?.id === "reply-lost" || deeds.some(({ step }) => step.type === "call");
  return {
    id: "do-not-replay-failures",
    about: write.step,
    title: "do not store a 5xx as the response of a key",
    text: mayHaveEffect
      ? "A part of the work may be done. Leave the key in progress, so that a retry takes it over, checks what is done, and finishes the rest."
      : "Store only final responses. After an error that has left no effect, free the key, so that the retry runs again.",
    facts: [
      `After the fault, ${quoted(write)} is committed. The retry reads that record, and gets the same ${retry.status}.`,
    ],
    notes: [note(write.step, () => "this stores the error for every retry")],
  };
}

/** Detects a cleanup job that deletes an idempotency key while its request is still running. */
export function sweptClaim({ first, statements, history, trial }: Seen): Repair | undefined {
  const claim = first.find((one) => isLasting(one) && one.step.hasKey);
  if (claim === undefined) return undefined;
  // Ignore deletions after the trial has skipped time, because the key may rightly have expired by then.
  const until = Math.min(history.attempts[0]?.completedAt ?? 0, trial.end.ageings?.[0]?.at ?? Infinity);
  const ofClaims = statements.filter(
    (one) => isWrite(one) && isAt(one, claim.step.writes) && one.step.at > claim.step.at,
  );
  const sweep = ofClaims.find((one) => isRemoval(one) && isLasting(one) && !one.step.hasKey);
  if (sweep === undefined || sweep.step.at > until) return undefined;
  const missesClaim = (one: Statement): boolean =>
    first.includes(one) ? rowsOf(one.step) === 0 : one.step.text === claim.step.text && isLasting(one);
  const proof = ofClaims.find((one) => one.step.at > sweep.step.at && one.step.hasKey && missesClaim(one));
  return (
    proof && {
      id: "keep-keys-in-progress",
      about: sweep.step,
      title: "let the cleanup spare keys that are in progress",
      text: "Delete a key only when its retention has ended. Leave an abandoned claim to its lease, so that a retry takes it over and finishes the work.",
      facts: [`${quoted(sweep)} deletes a row while the request is running. ${quoted(proof)} then finds no claim.`],
      notes: [note(sweep.step, (stepOf) => `this deletes the claim of ${stepOf(claim.step)}`)],
    }
  );
}
