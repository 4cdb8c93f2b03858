/** Chooses what a trace points out. Each remark states a fact of the record, and never a guess about the code. */
import { callDifferences, changedCalls, secondCalls, wrongCalls } from "./call-marks.ts";
import type { Case } from "./case.ts";
import {
  earlyResponses,
  fruitlessReads,
  leftovers,
  namedEffects,
  turningPoint,
  wrongResponse,
} from "./response-marks.ts";
import type { Deed, Remark } from "./timeline.ts";
import { lostWrites, secondWrites } from "./write-marks.ts";

export function remarksOn(found: Case): { readonly remarks: readonly Remark[]; readonly missing: readonly Deed[] } {
  const { harm, call, kind = "" } = found.violation;
  const losses = harm === "lost" ? lostWrites(found) : { remarks: [], missing: [] };
  const isAboutCalls = harm !== "lost" && (call !== undefined || /charge|call|provider/.test(kind));
  const searches = [
    () => losses.remarks,
    () => (isAboutCalls ? wrongCalls(found) : []),
    () => (harm === "twice" && !isAboutCalls ? [...secondWrites(found), ...secondCalls(found)] : []),
    () => (harm === "twice" && !isAboutCalls ? namedEffects(found) : []),
    () => [...changedCalls(found), ...wrongResponse(found)],
  ];
  const marks = searches.reduce<readonly Remark[]>((some, search) => (some.length > 0 ? some : search()), []);
  const isBlocked = harm === "stuck" || harm === "fails-for-good";
  const notes = [
    ...callDifferences(found),
    ...(harm === "twice" ? [] : turningPoint(found)),
    ...(isBlocked ? leftovers(found) : fruitlessReads(found)),
  ];
  return { remarks: [...earlyResponses(found), ...marks, ...notes], missing: losses.missing };
}
