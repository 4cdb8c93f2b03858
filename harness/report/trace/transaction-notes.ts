/** Notes on writes that are committed earlier than their place in a trace suggests, or than their work is done. */
import type { TracedStatement } from "../../model/run/trace.ts";
import type { Case } from "./case.ts";
import { type Deed, isLasting, isSameActor, isStatement, note, type Remark } from "./timeline.ts";

const NOTES_MAX = 2;

/** The `begin` of a transaction that the same request has open on another connection. */
export function openBeside({ own }: Case, write: Deed<TracedStatement>): Deed | undefined {
  const { at, connection } = write.step;
  return own
    .filter(isStatement)
    .filter((one) => one.step.kind === "begin" && one.makers.length === 1 && write.makers.length === 1)
    .filter((one) => isSameActor(one, write) && one.step.connection !== connection)
    .find(({ step, end }) => step.at < at && at < (end?.at ?? Infinity));
}

/** Between `begin` and `rollback`, such a write looks as if it were undone. */
export function outsideWrites(found: Case): readonly Remark[] {
  const remarks = found.own
    .filter(isStatement)
    .filter(isLasting)
    .flatMap((write) => {
      const begin = openBeside(found, write);
      if (begin === undefined) return [];
      return note(write.step, (stepOf) => `on another connection, outside the transaction of ${stepOf(begin.step)}`);
    });
  return remarks.slice(0, NOTES_MAX);
}

/** For lost work: the last update or delete that a worker made to a table of the request, before the fault. */
export function takenJob({ own, deeds, history: { faults } }: Case): readonly Remark[] {
  const tables = own.filter(isStatement).flatMap((one) => (one.makers.length > 0 ? one.step.writes : []));
  const hit = deeds.find(({ step }) => step.type === "call" && step.noun !== null && step.result !== "executed");
  const fault = faults.find((one) => one.fault.includes("worker") || (one.fault === "processor" && hit));
  if (fault === undefined) return [];
  const at = fault.fault === "processor" ? (hit?.step.at ?? 0) : fault.firedAt;
  const take = deeds
    .filter(isStatement)
    .filter(({ step }) => !step.text.startsWith("insert"))
    .filter((one) => one.makers.length === 0 && (one.names.length === 0 || own.includes(one)))
    .filter(({ step }) => step.at > (own[0]?.step.at ?? 0) && step.writes.some((table) => tables.includes(table)))
    .findLast((one) => isLasting(one) && (one.end ?? one.step).at < at);
  return take === undefined ? [] : [note(take.step, () => "this is committed before the job has done its work")];
}
