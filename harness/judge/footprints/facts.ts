/** Holds the measures of the samples against the whole run: which of them do clean operations confirm? */
import { grouped } from "../../core/grouped.ts";
import { writeOf } from "../../model/run/writes.ts";
import { provedExecutions, settledAmountOf } from "./executions.ts";
import { amountOf, idOf, isOfOwnRows, type Measure } from "./measures.ts";
import type { Facts } from "./roles.ts";
import { unusualRowsOf } from "./row-states.ts";
import { type Bookings, booked, type Environment } from "./windows.ts";
import { isControl, type WrittenUse } from "./written-uses.ts";

export interface Evidence {
  readonly environments: readonly Environment[];
  /** The history has the changes that name no operation. */
  readonly hasWindows: boolean;
  /** Writes that come after the response had stopped at the last reading. */
  readonly isQuiet: boolean;
  readonly callers: number;
}

/** Both by operation of the target file. */
export function factsOf(
  measures: ReadonlyMap<string, readonly Measure[]>,
  evidence: Evidence,
): ReadonlyMap<string, readonly Facts[]> {
  const all = [...measures].flatMap(([endpoint, own]) => own.map((measure) => [endpoint, measure] as const));
  const bookings = new Map(
    [...grouped(all, ([, measure]) => idOf(measure))].map(([id, same]) => {
      // A row that is like those of an operation names it. Any other row there is a job's, unless retries write it.
      const isTied = same.every(
        ([, { traits, kind, isPerAttempt }]) =>
          kind === "rows" && traits.has("named") && !traits.has("key") && !isPerAttempt,
      );
      return [id, evidence.hasWindows && !isTied ? booked(new Map(same), evidence.environments) : null];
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

function factsOfOne(
  given: Measure,
  all: readonly Measure[],
  bookings: Bookings | null,
  environments: readonly (readonly WrittenUse[])[],
  { isQuiet, callers, hasWindows }: Evidence,
): Facts {
  const uses = environments.flat();
  const { traits } = given;
  const isLate = traits.has("late");
  const isTied = !traits.has("untied") && (traits.size > 0 || uses.some(({ writes }) => writeOf(given, writes)));
  const measure = bookings === null && isTied && isLeftOut(given, all, uses) ? { ...given, isOptional: true } : given;
  const isExcess = (use: WrittenUse): boolean =>
    use.isComparable &&
    (provedExecutions(measure, writeOf(measure, use.writes)) > 1 || Boolean(bookings?.get(use)?.surplus));
  const results = all.filter((one) => one.traits.has("in-response") || one.traits.has("marker"));
  const isCleanRefusal = ({ allowed, isDisturbed, writes }: WrittenUse): boolean =>
    allowed === 0 && !isDisturbed && results.every((one) => unusualRowsOf(one, writeOf(one, writes)) === 0);
  const isJobsOwn = isLate && (!isQuiet || measure.isOptional || (isOfOwnRows(measure, all) && !traits.has("amount")));
  return {
    ...measure,
    bookings,
    isBackground: (hasWindows && bookings === null && !isTied) || (isJobsOwn && !measure.isPerAttempt),
    isWrittenByRefused: uses.some(
      (use) => isCleanRefusal(use) && (amountOf(measure, writeOf(measure, use.writes)) !== 0 || bookings?.has(use)),
    ),
    // The first operation of each caller may write more, such as the row of its account.
    isExceeded:
      measure.isOptional &&
      measure.kind !== "state" &&
      environments.some((own) => own.filter(isExcess).length > callers),
  };
}

/** A control that left nothing at all may be lost, so it does not show that a write is optional. */
function isLeftOut(measure: Measure, all: readonly Measure[], uses: readonly WrittenUse[]): boolean {
  const others = all.filter((one) => one !== measure && !one.isPerAttempt && !one.isOptional);
  return uses.some(
    (use) =>
      isControl(use) &&
      amountOf(measure, writeOf(measure, use.writes)) === 0 &&
      others.some((one) => settledAmountOf(one, writeOf(one, use.writes)) !== 0),
  );
}
