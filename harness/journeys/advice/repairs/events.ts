/** Suggests fixes for webhooks that arrive out of order. */
import { isAt, isLasting, isStatement, rowsOf } from "../../../report/trace/timeline.ts";
import { quoted, type Repair, type Seen, type Statement } from "./seen.ts";

export function earlyEvent({ trial, deeds, first }: Seen): Repair | undefined {
  const misses = deeds
    .filter(isStatement)
    .filter((one) => one.makers.length > 0 && !first.includes(one) && rowsOf(one.step) === 0);
  for (const miss of trial.kind === "early" ? misses : []) {
    const { at, reads, writes } = miss.step;
    const write = first.find(
      (one) => isLasting(one) && (one.end?.endedAt ?? 0) > at && isAt(one, [...reads, ...writes]),
    );
    if (write === undefined) continue;
    return {
      id: "expect-early-events",
      about: miss.step,
      title: "let the webhook find its object before the reply of the call is saved",
      text: "Commit a reference of your own before the call, send it as metadata, and match the event by it.",
      facts: [`The event finds no row with ${quoted(miss)}. ${quoted(write)} is committed later.`],
    };
  }
  return undefined;
}

export function lateEvent({ trial, wrong: [worst], first, last }: Seen): Repair | undefined {
  if (trial.kind !== "order" || worst?.side !== "other") return undefined;
  const setsIt = (one: Statement): boolean =>
    isLasting(one) &&
    isAt(one, [worst.change.place]) &&
    (/\bset (.*?)( where |$)/.exec(one.step.text)?.[1] ?? "").split(/\W+/).includes(worst.column);
  const write = last.find(setsIt);
  if (write === undefined || !first.some(setsIt)) return undefined;
  return {
    id: "apply-only-newer-events",
    about: write.step,
    title: "do not let a late event overwrite a newer state",
    text: "Name the states that the event may change in the condition of its update, or compare its time with that of the stored state.",
    facts: [`The late event overwrites ${worst.column} with ${quoted(write)}.`],
  };
}
