/** Checks what the sample requests wrote against the whole run, to find out what else writes to the same places. */

import { grouped } from "../../../core/grouped.ts";
import { CLEAN_SAMPLES_MIN } from "../../../model/run/tolerances.ts";
import { type Site, writeOf } from "../../../model/run/writes.ts";
import { provedExecutions } from "./executions.ts";
import { idOf, isNamedThroughKey, isOfOwnRows, type Measure } from "./measures.ts";
import type { Memory } from "./memory.ts";
import type { Facts } from "./roles.ts";
import { unusualRowsOf } from "./row-states.ts";
import { amountOf } from "./standard.ts";
import { isSkippedByReplays } from "./timer-writes.ts";
import { type Bookings, booked, type Environment } from "./windows.ts";
import { isControl, isFirst, type WrittenUse } from "./written-uses.ts";

export interface Evidence {
  readonly environments: readonly Environment[];
  readonly memory: Memory;
  /** The history includes the changes that are attributed to no operation. */
  readonly hasWindows: boolean;
  /** True if background writes had stopped when the tables were last read. */
  readonly isQuiet: boolean;
  /** Whether background writes to this table were still going on at the last reading. */
  isBusy(table: string): boolean;
  /** Whether `tables.count` lists the table or column. */
  isCounted(site: Site): boolean;
  readonly callers: number;
  /** The history is one time window of a load test. Unattributed changes are then counted over the whole load. */
  readonly isOfLoad?: boolean;
}

/** Both `measures` and the result are keyed by the operation's name in the target file. */
export function factsOf(
  measures: ReadonlyMap<string, readonly Measure[]>,
  evidence: Evidence,
): ReadonlyMap<string, readonly Facts[]> {
  const all = [...measures].flatMap(([endpoint, own]) => own.map((measure) => [endpoint, measure] as const));
  const bySite = grouped(all, ([, measure]) => idOf(measure));
  const bookings = new Map<string, Bookings | null>(
    [...bySite].map(([id, same]) => {
      // If operations' rows always identify their operation, any other row comes from a background job. This does not
      // hold for rows that retries write.
      const isTied = same.every(([endpoint, one]) => {
        const { traits, kind, isPerAttempt } = one;
        const needsKey = traits.has("key") || isNamedThroughKey(one, measures.get(endpoint) ?? []);
        return kind === "rows" && traits.has("named") && !needsKey && !isPerAttempt && !hasNamelessRows(one, evidence);
      });
      // A load test attributes rows before all responses have arrived, so only a marker is reliable.
      if (evidence.isOfLoad)
        return [id, isTied && same.every(([, one]) => one.traits.has("marker")) ? null : new Map()];
      // In a shared folder, an unattributed change may come from another environment.
      const isShared = same.some(([, { traits }]) => traits.has("shared-folder"));
      if (!evidence.hasWindows || isTied || isShared) return [id, null];
      const [[, site]] = same;
      const book = (): Bookings | null => booked(new Map(same), evidence.environments, evidence.isCounted(site));
      return [id, evidence.memory.bookingsOf(site, book)];
    }),
  );
  const confirmed = (one: Measure): Measure => {
    if (!one.isByOthers || !evidence.hasWindows || evidence.isOfLoad) return one;
    return { ...one, isByOthers: !isSkippedByReplays(new Map(bySite.get(idOf(one))), evidence.environments) };
  };
  return new Map(
    [...measures].map(([endpoint, own]) => {
      const isOwn = ({ endpoints }: WrittenUse): boolean => endpoints.join() === endpoint;
      const uses = evidence.environments.map((one) => one.uses.filter(isOwn));
      return [
        endpoint,
        own.map((one) => factsOfOne(confirmed(one), own, bookings.get(idOf(one)) ?? null, uses, evidence)),
      ];
    }),
  );
}

/**
 * Whether rows may lack an attribution. If only the id in the response identifies a row, a request that fails after its
 * commit leaves an unattributed row.
 */
function hasNamelessRows(measure: Measure, { environments }: Evidence): boolean {
  const { traits } = measure;
  if (traits.has("marker") || traits.has("link") || traits.has("late") || !traits.has("amount")) return false;
  return environments.some(({ untied }) => untied.some(({ writes }) => writeOf(measure, writes)));
}

function factsOfOne(
  measure: Measure,
  all: readonly Measure[],
  bookings: Bookings | null,
  environments: readonly (readonly WrittenUse[])[],
  { isQuiet, isBusy, callers, hasWindows }: Evidence,
): Facts {
  const uses = environments.flat();
  const { traits } = measure;
  const isLate = traits.has("late");
  const isTied = !traits.has("untied") && (traits.size > 0 || uses.some(({ writes }) => writeOf(measure, writes)));
  const isExcess = (use: WrittenUse): boolean =>
    use.isComparable && provedExecutions(measure, writeOf(measure, use.writes)) > 1;
  // Tolerates a few extra writes: a job may write during a retry, and a user's first operation may create the account.
  const isExceeded = (own: readonly WrittenUse[]): boolean =>
    own.filter((use) => bookings?.has(use)).length > callers || own.some((use) => isExcess(use) && !isFirst(use, own));
  const results = all.filter((one) => one.traits.has("in-response") || one.traits.has("marker"));
  const isCleanRefusal = ({ allowed, isDisturbed, writes }: WrittenUse): boolean =>
    allowed === 0 && !isDisturbed && results.every((one) => unusualRowsOf(one, writeOf(one, writes)) === 0);
  // A job library records tries and results in the job's row, even for jobs that no sample request shows.
  const isOfJobRow =
    all.some((one) => one.table === measure.table && one.traits.has("late-update")) && measure.isOptional;
  const isSampled = measure.samples >= CLEAN_SAMPLES_MIN;
  const isSkipped = isSampled && measure.kind === "rows" && traits.has("named");
  const isJobsOwn =
    (isLate || isOfJobRow) &&
    (isBusy(measure.table) ||
      (measure.isOptional && !isSkipped) ||
      (isOfOwnRows(measure, all) && !traits.has("amount")));
  const isRestless = isLate && !isQuiet && !measure.isOptional && !isOfOwnRows(measure, all);
  return {
    ...measure,
    bookings,
    ...(!isQuiet && { finish: null }),
    isRestless,
    isBehind: isRestless && isBusy(measure.table) && traits.has("named"),
    isBackground: (hasWindows && bookings === null && !isTied) || (isJobsOwn && !measure.isPerAttempt),
    isWrittenByRefused: uses.some(
      (use) => isCleanRefusal(use) && (amountOf(measure, writeOf(measure, use.writes)) !== 0 || bookings?.has(use)),
    ),
    isExceeded: measure.isOptional && measure.kind !== "state" && environments.some(isExceeded),
    isRepeatedUnprovoked: uses.some((use) => isControl(use) && isExcess(use)),
    isOfRequests: isTied || isSampled || traits.has("amount"),
    isUneven: measure.isUneven && isTied,
  };
}
