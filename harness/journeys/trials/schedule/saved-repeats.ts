/** Compares what a retry does on each route with the saved snapshot, and marks the routes that have changed. */
import { grouped } from "../../../core/grouped.ts";
import { repeatToSave } from "../../../model/run/route-facts.ts";
import { changedRepeats } from "../../../model/target/changed-repeats.ts";
import {
  isSafeRepeat,
  type JourneyFile,
  listInSnapshot,
  lostSafety,
  plainRoute,
  repeatInWords,
  type SavedRepeat,
} from "../../../model/target/journeys.ts";
import { withoutEnvironment } from "../../../model/target/secrets.ts";
import type { JourneyRoute } from "../journey-route.ts";

/**
 * Marks the routes whose repeat now runs again (`wasSafe`), has changed in a way that raises a question (`savedRepeat`),
 * or is missing in the snapshot (`isUnsaved`). `isUpdated` means that this run rewrites the snapshot.
 * The marks of an earlier comparison are replaced.
 */
export function compareWithSnapshot(routes: Iterable<JourneyRoute>, file: JourneyFile, isUpdated = false): void {
  const { saved, accepted = {} } = file;
  if (saved === undefined) return;
  const guarded = [...routes].filter(({ run }) => [undefined, "once"].includes(run.facts.answer));
  // A line has the results of all its requests, in order.
  for (const [line, same] of grouped(guarded, ({ request }) => plainRoute(request.snapshotLine))) {
    const was = saved[line] ?? [];
    const now = same.map(({ run }) => repeatToSave(run.facts));
    // Only a request with a key can count as replayed. If the test has dropped the key, do not blame the service.
    const changed = changedRepeats(was, now).map((before, at) =>
      before === "refused" || before === "server-error" || same[at]?.request.key !== undefined ? before : undefined,
    );
    for (const [index, { run }] of same.entries()) {
      const [{ facts }, before, effect, savedRepeat] = [run, was[index], now[index], changed[index]];
      if (effect === undefined) continue;
      for (const mark of ["wasSafe", "isUnsaved", "savedRepeat", "acceptingLine"] as const) delete facts[mark];
      if (savedRepeat) {
        const words = withChanges(was, now, changed).map((one) =>
          one === "runs-again" && accepted[line] ? "accepted" : repeatInWords(one),
        );
        facts.savedRepeat = savedRepeat;
        facts.acceptingLine = `${withoutEnvironment(same[0].request.snapshotLine).replace(/ #\d+$/, "")}: ${listInSnapshot(words)}`;
      }
      if (savedRepeat || facts.answer) continue;
      const isLike = (one: SavedRepeat): boolean => (isSafeRepeat(effect) ? isSafeRepeat(one) : one === effect);
      const isRegression = effect === "runs-again" && before && isSafeRepeat(before);
      if (isRegression && lostSafety(was, now)) facts.wasSafe = before;
      else if (!isUpdated && !was.some(isLike)) facts.isUnsaved = true;
    }
  }
}

/** Updates only the saved values that raise a question, so that accepting the result cannot hide a failure. */
function withChanges(
  was: readonly SavedRepeat[],
  now: readonly (SavedRepeat | undefined)[],
  changed: readonly (SavedRepeat | undefined)[],
): readonly SavedRepeat[] {
  const open = [...changed];
  return was.map((before) => {
    const at = open.indexOf(before);
    if (at >= 0) open[at] = undefined;
    return now[at] ?? before;
  });
}
