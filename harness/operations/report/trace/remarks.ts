/** Chooses the remarks of a trace. Each remark states a recorded fact, never a guess about the code. */

import type { Case } from "../../../report/trace/case.ts";
import type { Deed, Remark } from "../../../report/trace/timeline.ts";
import { outsideWrites } from "../../../report/trace/transaction-notes.ts";
import { callDifferences, changedCalls, secondCalls, wrongCalls } from "./call-marks.ts";
import { keylessRemarks } from "./keyless-remarks.ts";
import { missedLookup, sharedLookup } from "./lookup-notes.ts";
import { repeatNotes } from "./repeat-notes.ts";
import {
  acknowledgedFault,
  earlyResponses,
  leftovers,
  namedEffects,
  turningPoint,
  wrongResponse,
} from "./response-marks.ts";
import { lastWrite, lostWrites, secondFunction, secondWrites } from "./write-marks.ts";

export function remarksOn(found: Case): { readonly remarks: readonly Remark[]; readonly missing: readonly Deed[] } {
  const { harm, call, kind = "", action } = found.violation;
  if (action) return { remarks: [...earlyResponses(found), ...keylessRemarks(found, action)], missing: [] };
  const losses = harm === "lost" ? lostWrites(found) : { remarks: [], missing: [] };
  const isAboutCalls = harm !== "lost" && (call !== undefined || /charge|call|provider/.test(kind));
  const searches = [
    () => (kind === "missing-effect" ? acknowledgedFault(found) : []),
    () => losses.remarks,
    () => (kind === "wrong-final-state" ? lastWrite(found) : []),
    () => (isAboutCalls ? wrongCalls(found) : []),
    () => (harm === "twice" && !isAboutCalls ? [...secondWrites(found), ...secondCalls(found)] : []),
    () => (harm === "twice" && !isAboutCalls ? secondFunction(found) : []),
    () => (harm === "twice" && !isAboutCalls ? namedEffects(found) : []),
    () => [...changedCalls(found), ...wrongResponse(found)],
  ];
  const marks = searches.reduce<readonly Remark[]>((some, search) => (some.length > 0 ? some : search()), []);
  const isBlocked = harm === "stuck" || harm === "fails-for-good";
  const repeat = marks.find(({ repeats }) => repeats !== undefined);
  const [first, second] = [repeat?.repeats, repeat?.about].map((one) => found.deeds.find(({ step }) => step === one));
  const notes = [
    ...callDifferences(found),
    ...outsideWrites(found),
    ...(harm === "twice" ? [] : [...sharedLookup(found), ...turningPoint(found)]),
    ...(isBlocked || harm === "lost" ? leftovers(found) : []),
    ...(first && second ? repeatNotes(found, first, second) : isBlocked ? [] : missedLookup(found)),
  ];
  return { remarks: [...earlyResponses(found), ...marks, ...notes], missing: losses.missing };
}
