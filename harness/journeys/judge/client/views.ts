/** Splits a trial into its operations, and collects for each what its client heard and what really happened. */

import type { ReadResponse, ResultField } from "../../../model/run/route-facts.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { byNearness } from "../../../model/run/trace-ids.ts";
import { isRecorded } from "../../../model/run/unrecorded.ts";
import type { Anomaly } from "../anomaly.ts";
import { cleanOf } from "../right-ends.ts";
import { isDisturbed } from "../signs.ts";
import type { Comparison } from "../violation.ts";
import type { ClientView } from "./operation.ts";
import { misleadingResponseIn } from "./operation.ts";
import { workAfterRefusal } from "./refused-work.ts";

/** Judges each operation of the trial that promises "once". `isRefused`: the work has rightly failed, as after a decline. */
export function misledClientIn(comparison: Comparison, isRefused = false): Anomaly | null {
  const { group, trial } = comparison;
  const members = new Set([...(trial.end.earlier ?? []), ...trial.end.responses].map(({ member }) => member));
  for (const member of members) {
    const onceBy = group.facts.onceBy[member];
    // The sender of an event reads no result, and retries after any refusal.
    if (onceBy === undefined || onceBy === "event") continue;
    const view = isRecorded(group.facts, "response-order")
      ? viewOf(comparison, member, members.size, isRefused)
      : unorderedViewOf(comparison, member);
    const finding = view && misleadingResponseIn(view);
    if (finding) return finding;
  }
  return null;
}

function viewOf(
  comparison: Comparison,
  member: string,
  operations: number,
  isRefused: boolean,
): ClientView | undefined {
  const { group, trial, clean } = comparison;
  const { name, facts } = group;
  const { end } = trial;
  const own = (all: readonly ReadResponse[] = []) => all.filter((one) => one.member === member);
  const isOwnRoute = (facts.requests[member]?.route ?? facts.route) === facts.route;
  const twice = isOwnRoute ? cleanOf(group, [name, name]) : cleanOf(group, [member, member], trial.story);
  const [first, repeat] = twice?.end.responses ?? [];
  if (first?.reading !== "success") return undefined;
  const earlier = own(end.earlier);
  // If the plain repeat has run again or given another result, each final retry only shows that same defect.
  const isKnown = isOwnRoute && end.identity?.family !== "repeat" && hasFailedRepeat(group, first, repeat);
  const finalRetries = isKnown ? [] : [...(end.repeat ? [end.repeat] : []), ...(end.otherRepeats ?? [])];
  const later = own([...end.responses, ...finalRetries]);
  const attempts = [
    ...earlier.map((one) => ({ ...one, after: [] })),
    ...later.map((one) => ({ ...one, after: [...earlier, ...own(end.responses.slice(0, one.follows))] })),
  ];
  const isAlone = operations === 1 && earlier.length === 0;
  // A late repeat has no request in its baseline, because its work was done before the checkpoint.
  const wasDone = end.expects?.every(({ length }) => length === 0) === true || earlier.length > 0;
  const [cleanResponse] = own(clean.end.responses);
  return {
    attempts,
    usual: [first, repeat],
    results: isOwnRoute ? facts.results : steadyIdsOf(first, repeat),
    hasKey:
      facts.onceBy[member] === "header" ||
      (isOwnRoute &&
        facts.onceBy[member] === "field" &&
        (facts.isPlainKey ?? (facts.answer === "once" && !facts.scope))),
    isAlone: isAlone && !wasDone,
    isDisturbed: isDisturbed(trial),
    isUnresolved: end.unresolved?.includes(member) ?? false,
    isDone: !isRefused && (wasDone || (cleanResponse !== undefined && cleanResponse.status < 400)),
    stays: isAlone && trial.fault && member === name ? workAfterRefusal(group, trial) : undefined,
  };
}

function hasFailedRepeat(
  { facts, trials }: RouteGroup,
  first: ReadResponse,
  repeat: ReadResponse | undefined,
): boolean {
  const confirmed = trials.filter(({ end }) => end.isSecondPlay && end.identity?.family === "repeat");
  if (facts.repeat?.effect === "runs-again") return confirmed.length > 0;
  const field = facts.results[0]?.field ?? "";
  const differs = (one?: ReadResponse, other?: ReadResponse): boolean =>
    new Set([one?.ids?.[field], other?.ids?.[field]].filter(Boolean)).size > 1;
  return differs(first, repeat) && confirmed.some(({ end }) => differs(end.responses[0], end.responses[1]));
}

/** For another route, the ids that its clean repeat keeps. Its own trials judge the rest. */
function steadyIdsOf({ ids = {} }: ReadResponse, repeat: ReadResponse | undefined): readonly ResultField[] {
  const fields = Object.keys(ids).filter((field) => ids[field] === repeat?.ids?.[field]);
  return fields.sort(byNearness).map((field) => ({ field }));
}

/** Without the order of the responses, only different ids in the successes of one request can show a failure. */
function unorderedViewOf({ group, trial }: Comparison, member: string): ClientView | undefined {
  if (member !== group.name || trial.kind === "variation") return undefined;
  const [first, repeat] = cleanOf(group, [member, member])?.end.responses ?? [];
  return {
    attempts: trial.end.responses.flatMap((one) => (one.member === member && one.ids ? { ...one, after: [] } : [])),
    usual: [first, repeat],
    results: Object.keys(first?.ids ?? {}).map((field) => ({ field })),
    hasKey: true,
    isAlone: true,
    isDisturbed: true,
    isUnresolved: false,
    isDone: true,
  };
}
