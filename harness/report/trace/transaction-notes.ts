/** Adds trace notes to writes that commit on another connection, outside the request's open transaction. */
import type { TracedStatement } from "../../model/run/trace.ts";
import type { Case } from "./case.ts";
import { type Deed, isLasting, isSameActor, isStatement, note, type Remark } from "./timeline.ts";

const NOTES_MAX = 2;

/** The `begin` of a transaction that the same request has open on another connection. */
export function openBeside({ own }: Pick<Case, "own">, write: Deed<TracedStatement>): Deed | undefined {
  const { at, connection } = write.step;
  return own
    .filter(isStatement)
    .filter((one) => one.step.kind === "begin" && one.makers.length === 1 && write.makers.length === 1)
    .filter((one) => isSameActor(one, write) && one.step.connection !== connection)
    .find(({ step, end }) => step.at < at && at < (end?.at ?? Infinity));
}

/**
 * Adds notes to writes that bypass the request's open transaction. Between `begin` and `rollback`, they would wrongly
 * appear to be undone.
 */
export function outsideWrites(found: Case, matters: (write: Deed) => boolean = () => true): readonly Remark[] {
  const remarks = found.own
    .filter(isStatement)
    .filter((one) => isLasting(one) && matters(one))
    .flatMap((write) => {
      const begin = openBeside(found, write);
      if (begin === undefined) return [];
      return note(write.step, (stepOf) => `on another connection, outside the transaction of ${stepOf(begin.step)}`);
    });
  return remarks.slice(0, NOTES_MAX);
}
