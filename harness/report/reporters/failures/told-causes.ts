/** Prepares a report's causes for display, in reading order: harm, then contract violations, then recommendations. */

import type { SourceExcerpt } from "../../../core/source-line.ts";
import { blockedText } from "../../../core/span-text.ts";
import { HARMS, type Harm } from "../../../model/target/harm.ts";
import { withIds } from "../../finding-id.ts";
import type { Defect } from "../../known-defects.ts";
import { isJoined } from "../../parts/report-parts.ts";
import type { Report, ReportedViolation } from "../../report.ts";
import { type ReportedTrial, routeHeadline, severityOf } from "../../reported-route.ts";
import { singlePlaysIn } from "../../single-plays.ts";
import { capitalized } from "../capitalized.ts";
import { excerptIn } from "./code-lines.ts";
import { sourceOf } from "./failure-source.ts";
import { keylessWords } from "./keyless-words.ts";

type Minimising = Pick<NonNullable<Report["causes"]>[number], "recipe" | "notMinimised" | "operations">;

export interface ToldCause extends Minimising {
  /** The id of its finding, which stays the same between runs. */
  readonly id: string;
  /** The harm, or the promise that was broken. */
  readonly title: string;
  readonly lead: ReportedViolation;
  /** Further examples. A report lists only the first violations of each invariant. */
  readonly others: readonly ReportedViolation[];
  /** The trials that ended wrong in another way, and that the run did not confirm. `accept` saves them with it. */
  readonly unconfirmed?: readonly ReportedTrial[];
  /** The cause is reported, but does not fail the run. */
  readonly isAdvice: boolean;
  /** `--known` covers all listed violations of this cause. */
  readonly isKnown: boolean;
  /** Every scenario that shows this cause. */
  readonly scenarios: readonly string[];
  /**
   * The target name to pass to `again`. Null if `again` cannot be used, since it keeps only failures that fail a run.
   */
  readonly target: string | null;
  /** The route of an operation from the target file. Not set for a journey, whose titles start with the route. */
  readonly routeName?: string | undefined;
  /** The code around the line to change. */
  readonly code?: SourceExcerpt | undefined;
  /** The number to pass to `idemproof accept`. */
  readonly number?: number | undefined;
  /** Set with `--against`, where the report says "old" in place of "known". */
  readonly isOld?: boolean;
  /** The part that found this cause, such as `deliveries`. Set only for a target file with several parts. */
  readonly part?: string;
}

export function toldCauses(report: Report): readonly ToldCause[] {
  const told = isJoined(report)
    ? report.parts
        .flatMap((part) => causesOf(part.report).map((cause) => ({ ...cause, part: part.name })))
        .sort((one, other) => Number(one.lead.harm === undefined) - Number(other.lead.harm === undefined))
    : causesOf(report);
  const rankOf = (cause: ToldCause): number => (cause.isAdvice ? 2 : Number(cause.isKnown));
  // Sorts by severity again, because the causes may come from several parts or shards.
  const harmOf = ({ lead: { route } }: ToldCause): number => (route ? severityOf(route) : 0);
  const byHarm = (one: ToldCause, other: ToldCause): number =>
    one.lead.route && other.lead.route ? harmOf(one) - harmOf(other) : 0;
  return told.sort((one, other) => rankOf(one) - rankOf(other) || byHarm(one, other));
}

function causesOf(report: Report): ToldCause[] {
  const byId = new Map(report.invariants.flatMap(({ violations }) => violations.map((one) => [one.id, one] as const)));
  const invariants = new Map(report.invariants.map((one) => [one.id, one]));
  const causes = report.causes ?? [];
  const unexplained = singlePlaysIn(report).filter(({ isExplained }) => !isExplained);
  const told = causes.flatMap(
    ({ harm, violation, consequences, scenarios, repair: _, ...minimising }): Omit<ToldCause, "id">[] => {
      const lead = byId.get(violation);
      const invariant = lead && invariants.get(lead.invariant);
      if (lead === undefined || invariant === undefined) return [];
      const others = consequences.flatMap((id) => byId.get(id) ?? []);
      return [
        {
          title:
            (lead.route && routeHeadline(lead.route)) ??
            keylessWords(minimising.recipe?.failure ?? lead)?.title ??
            (harm === undefined ? invariant.statement : capitalized(harmText(harm, lead))),
          ...minimising,
          lead,
          others,
          unconfirmed: unexplained.flatMap(({ trial, owner }) => ([lead, ...others].includes(owner) ? trial : [])),
          scenarios: scenarios ?? [...new Set([lead, ...others].map(({ scenario }) => scenario))],
          isKnown: [lead, ...others].every((one) => isKnown(report, one)),
          routeName: lead.route || lead.isOfJourney ? undefined : routeOf(report, lead),
          isOld: report.against !== undefined,
          isAdvice: invariant.level !== "must",
          target: invariant.level === "must" && report.verdict === "fail" && !report.shards ? report.target : null,
        },
      ];
    },
  );
  return withIds(report, told).map((cause) => ({ ...cause, code: excerptIn(report.code, sourceOf(cause)?.[0]) }));
}

function routeOf({ routes }: Report, { operation = "" }: ReportedViolation): string | undefined {
  return routes?.find(({ operations }) => operations.includes(operation))?.route;
}

/** Describes a harm. Queues need other words, because a message has no client and no response. */
export function harmText(harm: Harm, { witnesses, kind, durationMs }: ReportedViolation): string {
  if (kind === "claim-outlasts-client") return `a key is ${blockedText(durationMs)}`;
  if (harm === "stuck" && kind === "blocked-message") return "other messages wait behind one that always fails";
  if (kind === "wrong-final-state") return "the object ends in an old or wrong state";
  const isMessage = witnesses.some(({ request }) => request.startsWith("PUBLISH "));
  return harm === "stuck" && isMessage ? "a message is not acknowledged in time" : HARMS[harm];
}

export function isKnown({ known }: Report, violation: ReportedViolation): boolean {
  return known?.new.every((one) => !isDefectOf(violation, one)) ?? false;
}

export function isDefectOf(
  { invariant, scenario, route, operation, differs }: ReportedViolation,
  defect: Defect,
): boolean {
  if (differs !== undefined)
    return defect.invariant === invariant && defect.operation === operation && defect.differs === differs;
  if (route === undefined) return defect.invariant === invariant && defect.scenario === scenario;
  const { cause, place = "", trial, wrong = "" } = defect;
  if (defect.operation !== route.name) return false;
  if (trial === undefined) return cause === route.disturbance && route.places.includes(place);
  return trial === route.identity?.name && Boolean(route.identity.wrong?.includes(wrong));
}

/** The cause that a new or saved defect belongs to. A report lists only the first violations of an invariant. */
export function causeWith(causes: readonly ToldCause[], defect: Defect): ToldCause | undefined {
  const listed = causes.find(({ lead, others }) => [lead, ...others].some((one) => isDefectOf(one, defect)));
  return listed ?? causes.find(({ lead, scenarios }) => !lead.route && scenarios.includes(defect.scenario));
}

/** Returns the title suffix that says why a cause does not fail the run, or an empty string. */
export function standingText(cause: ToldCause): string {
  return cause.isAdvice ? " (a recommendation)" : cause.isKnown ? ` (${cause.isOld ? "old" : "known"})` : "";
}

/** Returns the headline prefix that names the cause's part, such as `[deliveries] `. */
export function partPrefix({ part }: ToldCause): string {
  return part === undefined ? "" : `[${part}] `;
}

/** Like `partPrefix`, followed by the route if the headline lacks it. */
export function headlinePrefix(cause: ToldCause): string {
  return partPrefix(cause) + (cause.routeName ? `${cause.routeName}: ` : "");
}

/** Returns the headline for a cause without an excerpt of the history, as in a client test. */
export function plainHeadline({ title, lead, recipe }: ToldCause): string {
  if (lead.rule !== undefined) return `The rule ${lead.rule.name} was broken`;
  return (
    keylessWords(recipe?.failure ?? lead)?.headline ?? (lead.harm === undefined ? capitalized(lead.message) : title)
  );
}

/** Suggests the target file line that permits this behaviour. Returns an empty string if there is none. */
export function permitText({ permit }: ReportedViolation): string {
  return permit === undefined ? "" : `if this is intended, set ${permit} in the target file`;
}

export function limitText({ says, source, count, scenario }: NonNullable<Report["limits"]>[number]): string {
  return `"${says}" (${source}): seen ${count} ${count === 1 ? "time" : "times"}, first in ${scenario}`;
}
