/**
 * The watcher's findings that belong to no window: places whose totals are wrong, and sources that could not be read.
 */

import { grouped } from "../../core/grouped.ts";
import { guessedKeyGap } from "../../model/judging/guessed-keys.ts";
import type { RunFacts } from "../../model/run/event.ts";
import { unreadWriteReasons } from "../../model/run/watch-gaps.ts";
import { isListed } from "../../model/run/writes.ts";
import {
  combinedViolations,
  type Findings,
  gapOf,
  NO_FINDINGS,
  omission,
  rankOf,
  together,
} from "../judging/findings.ts";
import type { Conservation } from "./conservation.ts";
import type { LoadWatch } from "./load-watch.ts";
import { placeFindings } from "./place-findings.ts";

export interface LoadOutcome {
  readonly run: Pick<RunFacts, "contract" | "books" | "undecided">;
  /**
   * How long the service had to be idle for the load to end. Null if a verdict is not final, so no totals are checked.
   */
  readonly quietMs: number | null;
}

const SWITCH_OFF = "To check only `effects` and `totals`, add --no-watch";

/**
 * Reports the highest count instead of the sum, because one operation may be found in its window and at several places.
 */
export function withWatchFindings(ofWindows: Findings, watch: LoadWatch, outcome: LoadOutcome): Findings {
  const { conservation } = watch.parts;
  const places = outcome.quietMs === null ? [] : conservation.places;
  const found = places.map((id) =>
    findingsAt(conservation, id, watch, { ...outcome, isLimited: ofWindows.limited > 0 }),
  );
  const parts = [ofWindows, ...ofSources(watch), ...found];
  const all = parts.reduce(together);
  const byInvariant = grouped(
    parts.flatMap(({ violations }) => violations),
    ({ invariant }) => invariant,
  );
  const violations = [...byInvariant.values()].map((same) => {
    const [worst = same[0]] = same.toSorted((one, other) => rankOf(one) - rankOf(other));
    return { ...worst, count: Math.max(...same.map(({ count }) => count)) };
  });
  const duplicated = Math.max(...parts.map((one) => one.duplicated));
  const { changes, readMs } = watch.streams.cost;
  const dependencies = all.watched.dependencies.filter((name) => !watch.calls?.isUnjudged(name));
  return {
    ...all,
    duplicated,
    ...(duplicated > ofWindows.duplicated && { isEstimate: true as const }),
    violations: combinedViolations(violations),
    watched: { ...all.watched, dependencies },
    watching: { changes, readMs: Math.round(readMs) },
  };
}

function ofSources({ streams, settings, tables, calls, parts: { clean } }: LoadWatch): readonly Findings[] {
  const { calibration } = settings.tables;
  const failure = streams.failure ?? (typeof calibration === "string" ? calibration : null);
  const { missing } = streams.found;
  const unexplained = [...(tables?.unexplained ?? []), ...(calls?.unexplained ?? [])].sort();
  return [
    ...(failure === null ? [] : [gapOf(clean(`the change stream was lost: ${failure}. ${SWITCH_OFF}`))]),
    ...missing.map((reason) => gapOf(clean(`no table was watched, because ${reason}. ${SWITCH_OFF}`))),
    ...unreadWriteReasons(streams.found.gaps(), settings.tables.rules.ignore).map((text) => gapOf(clean(text))),
    ...[...(calls?.guessed ?? [])].map((dependency) => gapOf(guessedKeyGap(dependency))),
    ...streams.found.omitted().map((text) => omission(clean(text))),
    ...(unexplained.length === 0
      ? []
      : [omission(`not judged: ${unexplained.join(", ")} (its changes do not follow the requests)`)]),
  ];
}

/** `conservation` is the watcher's own, or a copy with a planted defect. */
export function findingsAt(
  conservation: Conservation,
  id: string,
  watch: LoadWatch,
  { run, quietMs, isLimited }: LoadOutcome & { readonly isLimited: boolean },
): Findings {
  const { streams, tables, settings } = watch;
  const { shard, sent, withSetup } = watch.parts;
  const { share, steps: usual, odd } = conservation.balanceAt(id, { takesOdd: false, shards: shard.count });
  const { name, site, must } = share;
  const isVaried = sent.varied.size > 0;
  const steps = usual + (isVaried && site?.kind === "sum" ? odd : 0);
  if (site !== null && (streams.failure !== null || isListed(streams.lost, site))) return NO_FINDINGS;
  const mayBeNamed = must === 0 && site !== null;
  if (shard.count > 1 && steps > 0 && !(mayBeNamed && tables?.sampled.marked.includes(site.table))) {
    // A shard knows only its own setups. These changes belong to the setups of other shards, which judge them.
    if (mayBeNamed && tables?.sampled.isNamedBySetup(site.table, withSetup)) return NO_FINDINGS;
    return gapOf(
      `changes to ${name} cannot be matched to operations, so shards cannot count them. Run the load in one process`,
    );
  }
  return placeFindings(conservation, id, {
    run,
    shard,
    isLimited,
    rules: settings.tables.rules,
    endedAt: sent.latestAt,
    isVaried,
    isCrowded:
      (site === null ? settings.calls?.crowded.includes(id) : tables?.sampled.crowded.has(site.table)) === true,
    isBusy: watch.idleMsAt(id) < (quietMs ?? 0),
    hasWaited: (quietMs ?? 0) > 0,
  });
}
