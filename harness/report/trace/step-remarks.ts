/** Functions that compare the steps of a trace and add remarks to them. Both engines use them. */
import { keyOf, movesMoney } from "../../model/run/outbound.ts";
import { hasSucceeded } from "../../model/run/responses.ts";
import type { TracedCall, TracedStatement } from "../../model/run/trace.ts";
import { setClauseOf } from "../../model/text/sql.ts";
import type { Case } from "./case.ts";
import { type Deed, isLasting, isOnlyBy, isStatement, mark, note, placeOf, type Remark } from "./timeline.ts";

export function isSameStep(one: Deed, other: Deed): boolean {
  return isStatement(one) && isStatement(other) ? one.step.text === other.step.text : placeOf(one) === placeOf(other);
}

export function hasSameValues({ step: one }: Deed, { step: other }: Deed): boolean {
  return "digest" in one && "digest" in other && one.digest === other.digest;
}

export function repeatedCall(first: TracedCall, second: TracedCall): readonly Remark[] {
  const noun = second.noun ?? "call";
  const what = first.digest === second.digest ? `the same ${noun} again` : `another ${noun}`;
  const again = mark(second, (stepOf) => `${what}: ${stepOf(first)} has taken effect`);
  if (first.key !== second.key) return [again, note(second, (stepOf) => `${stepOf(first)} has another provider key`)];
  return keyOf(first) === null && movesMoney({ noun })
    ? [again, note(second, () => "neither call has a provider key")]
    : [again];
}

/** Adds a note to the last write that a failed request committed, because the retry finds that write. */
export function leftByFailure({ history, own, victims: [first], labelOf }: Case): readonly Remark[] {
  if (first === undefined || hasSucceeded(history, first)) return [];
  const last = own.filter(isStatement).findLast((deed) => isLasting(deed) && isOnlyBy(deed, first));
  return last === undefined
    ? []
    : [note(last.step, () => `this is committed and stays, although ${labelOf(first)} fails`)];
}

/** Whether the write can change the result of `read`. An update can only if the read uses an updated column. */
export function canSee(read: TracedStatement, { writes, text }: TracedStatement): boolean {
  if (!writes.some((table) => read.reads.includes(table))) return false;
  const columns = setClauseOf(text).match(/\w+(?=["`]? ?=)/g) ?? [];
  const words = read.text.split(/\W+/);
  return columns.length === 0 || /[*…]/.test(read.text) || columns.some((column) => words.includes(column));
}
