/** Holds the measures of the samples against the whole run: what else writes there? */

import { grouped } from "../../core/grouped.ts";
import { CLEAN_SAMPLES_MIN } from "../../model/run/tolerances.ts";
import { type Site, writeOf } from "../../model/run/writes.ts";
import { provedExecutions } from "./executions.ts";
import { idOf, isNamedThroughKey, isOfOwnRows, type Measure } from "./measures.ts";
import type { Memory } from "./memory.ts";
import type { Facts } from "./roles.ts";
import { unusualRowsOf } from "./row-states.ts";
import { amountOf } from "./standard.ts";
import { type Bookings, booked, type Environment } from "./windows.ts";
import { isControl, isFirst, type WrittenUse } from "./written-uses.ts";

export interface Evidence {
  readonly environments: readonly Environment[];
  readonly memory: Memory;
  /** The history has the changes that name no operation. */
  readonly hasWindows: boolean;
  /** Writes that come after the response had stopped at the last reading. */
  readonly isQuiet: boolean;
  /** They had not stopped in this table. */
  isBusy(table: string): boolean;
  /** `tables.count` names it. */
  isCounted(site: Site): boolean;
  readonly callers: number;
  /** It is a window of a load, which books the changes that name no operation as a whole. */
  readonly isOfLoad?: boolean;
}

/** Both by operation of the target file. */
export function factsOf(
  measures: ReadonlyMap<string, readonly Measure[]>,
  evidence: Evidence,
): ReadonlyMap<string, readonly Facts[]> {
  const all = [...measures].flatMap(([endpoint, own]) => own.map((measure) => [endpoint, measure] as const));
  const bookings = new Map<string, Bookings | null>(
    [...grouped(all, ([, measure]) => idOf(measure))].map(([id, same]) => {
      // A row that is like those of an operation names it. Any other row there is a job's, unless retries write it.
      const isTied = same.every(([endpoint, one]) => {
        const { traits, kind, isPerAttempt } = one;
        const needsKey = traits.has("key") || isNamedThroughKey(one, measures.get(endpoint) ?? []);
        return kind === "rows" && traits.has("named") && !needsKey && !isPerAttempt && !hasNamelessRows(one, evidence);
      });
      // A load ties a row before all responses have come, so only a marker is sure to tie it.
      if (evidence.isOfLoad)
        return [id, isTied && same.every(([, one]) => one.traits.has("marker")) ? null : new Map()];
      // A change that names no operation may be that of another environment.
      const isShared = same.some(([, { traits }]) => traits.has("shared-folder"));
      if (!evidence.hasWindows || isTied || isShared) return [id, null];
      const [[, site]] = same;
      const book = (): Bookings | null => booked(new Map(same), evidence.environments, evidence.isCounted(site));
      return [id, evidence.memory.bookingsOf(site, book)];
    }),
  );
  return new Map(
    [...measures].map(([endpoint, own]) => {
      const isOwn = ({ endpoints }: WrittenUse): boolean => endpoints.join() === endpoint;
      const uses = evidence.environments.map((one) => one.uses.filter(isOwn));
      return [endpoint, own.map((one) => factsOfOne(one, own, bookings.get(idOf(one)) ?? null, uses, evidence))];
    }),
  );
}

/** Only an id in the response may name a row. A request that fails after its commit then leaves a row without a name. */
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
  // A job may write now and then while an operation is retried. The first operation of a caller may create its account.
  const isExceeded = (own: readonly WrittenUse[]): boolean =>
    own.filter((use) => bookings?.has(use)).length > callers || own.some((use) => isExcess(use) && !isFirst(use, own));
  const results = all.filter((one) => one.traits.has("in-response") || one.traits.has("marker"));
  const isCleanRefusal = ({ allowed, isDisturbed, writes }: WrittenUse): boolean =>
    allowed === 0 && !isDisturbed && results.every((one) => unusualRowsOf(one, writeOf(one, writes)) === 0);
  // A library notes tries and results in the row of its job, also for jobs that no sample shows.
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
