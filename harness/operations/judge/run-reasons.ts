/** Reasons why a whole run is inconclusive, apart from its scenarios. */

import { counted } from "../../core/counted.ts";
import { newRouteReasons } from "../../journeys/judge/new-routes.ts";
import { unrunWriteReasons } from "../../journeys/judge/unrun-writes.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { Result } from "../../model/run/invariant.ts";
import { olderSkipExplores } from "../../model/run/older-files.ts";
import { undecidedReasons } from "./ledger/questions.ts";
import { undeclaredCallReasons } from "./undeclared-calls.ts";
import { type JudgedWork, workReasons } from "./work-questions.ts";

interface Judged extends JudgedWork {
  readonly result: Result;
  readonly tellsReplays: boolean | null;
  readonly hasSeveralIds?: boolean;
}

/** Whether `--since` left no route to test. The history then needs no trial. */
export function selectsNoRoute({ selections, ending, damage }: RunHistory): boolean {
  return ending === "done" && damage.length === 0 && selections?.every(({ withoutRoute }) => withoutRoute) === true;
}

export function runReasons(history: RunHistory, scenarios: readonly Judged[]): string[] {
  const obstacles = (history.selections ?? []).flatMap(({ withoutRoute = [] }) => withoutRoute);
  const reasons = obstacles.filter((one) => !history.against?.reasons.includes(one));
  reasons.push(...unfinishedReasons(history), ...newRouteReasons(history), ...unrunWriteReasons(history));
  if (selectsNoRoute(history)) return reasons;
  if (history.run === null) reasons.push("the history does not say which run it belongs to");
  if (history.attempts === 0) reasons.push("nothing was checked: the history contains no request");
  if (history.ending !== "done") reasons.push(endingReason(history));
  if (history.damage.length > 0) reasons.push(`parts of the history could not be read: ${history.damage[0]}`);
  if (scenarios.length > 0 && scenarios.every(({ result }) => result === "skip")) {
    const isOutOfTime = history.scenarios.some(({ scenario }) => scenario.skipKind === "no-time");
    reasons.push(isOutOfTime ? "the time of --budget was over before a test had ended" : "every scenario was skipped");
  }
  reasons.push(...unexploredReasons(history));
  const bailed = history.scenarios.filter(({ scenario }) => scenario.skipKind === "bail").length;
  if (bailed > 0) reasons.push(`a scenario failed, and then --bail left out ${counted(bailed, "scenario")}`);
  reasons.push(...undeclaredCallReasons(history), ...undecidedReasons(history), ...workReasons(history, scenarios));
  if (history.spending?.stores429 && scenarios.every(({ result }) => result !== "fail"))
    reasons.push(
      "a throttled key got 429 again and again while new keys were served, so the service seems to store a 429 as its response: to test the rest, stay below its limit with --rate-limit",
    );
  const flag = history.run?.recipe?.source.kind === "direct" ? "add --effects 'GET <the list of the objects>'" : null;
  const distinguishable = scenarios.map((scenario) => scenario.tellsReplays);
  // Skips the next two reasons if a question about a table is open, because its answer may make executions countable.
  const isAsked = history.run?.undecided !== undefined && Boolean(history.watchedTables?.warnings.length);
  if (distinguishable.includes(false) && !distinguishable.includes(true) && !isAsked) {
    reasons.push(
      "every operation got the same response and no response is marked as a replay, so a second execution would " +
        `look like a replay: ${flag ?? "add `effects` or `replay.marker` to the target file"}`,
    );
  }
  if (scenarios.some(({ hasSeveralIds }) => hasSeveralIds) && !isAsked)
    reasons.push(
      `a request and its duplicate got different ids, so the service may have executed both. Only its database shows that: ${flag ?? "add `effects` to a target file"}`,
    );
  return reasons;
}

/** With `--since`, the repeat or the first pass of an unchanged route might still have selected it. */
function unfinishedReasons({ selections = [] }: RunHistory): readonly string[] {
  const routes = new Set(selections.flatMap(({ unfinished = [] }) => unfinished));
  const trials = selections.some(({ selection }) => selection.firstPass?.length) ? "first pass" : "repeat";
  return routes.size > 0 ? [`the run ended before the ${trials} of ${counted(routes.size, "unchanged route")}`] : [];
}

/**
 * `explore` cannot pass with only faults in jobs and no interleavings. One shard may get only those faults, so shards
 * are checked after the merge.
 */
function unexploredReasons({ run, scenarios }: RunHistory): readonly string[] {
  const explores = run?.explores ?? scenarios.some(({ scenario }) => olderSkipExplores(scenario.skipped));
  if (!explores || run?.shard !== undefined || scenarios.some(({ interleavings }) => interleavings.length > 0))
    return [];
  const why = scenarios.find(({ scenario }) => scenario.skipped !== null)?.scenario.skipped;
  return [`no interleaving was run${why ? `: ${why}` : ""}`];
}

export function clockReason({ clockSetMs }: RunHistory): string {
  const way = clockSetMs > 0 ? "forward" : "back";
  const seconds = (Math.abs(clockSetMs) / 1000).toFixed(1);
  return (
    `the machine's clock was set ${way} by ${seconds} s during the run, or the machine slept: keys and leases may ` +
    "have expired earlier or later than the contract says; run it again"
  );
}

function endingReason({ ending, endingMessage }: RunHistory): string {
  const detail = endingMessage === null ? "" : `: ${endingMessage}`;
  switch (ending) {
    case "interrupted":
      return `the run was interrupted${detail}`;
    case "target-lost":
      return `the service was lost in mid-run${detail}`;
    case "failed":
      return `the run failed${detail}`;
    default:
      return "the history ends before the run does";
  }
}
