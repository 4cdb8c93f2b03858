/**
 * Upgrades a report of format 1, which the releases up to 0.12.0 wrote. Each of them added fields, so the upgrade fills
 * in what a file lacks.
 */
import { z } from "zod";
import { skipKindIn, watchGapsIn, withAgain } from "../../model/run/upgrade/sentences.ts";
import { type Seen, summaryOf } from "../make-summary.ts";
import { REPORT_FORMAT, type Report, type ReportedViolation, reportSchema } from "../report.ts";
import type { ReportedRoute } from "../reported-route.ts";
import { withKind, withMeasure } from "./violation.ts";

/** Parses the JSON of a report of format 1, and returns it in today's format. */
export const format1Report = z
  .preprocess(withCurrentKeys, reportSchema.extend({ format: z.literal(1) }))
  .transform((stored): Report => withSummary(upgraded({ ...stored, format: REPORT_FORMAT })));

/** The keys that format 2 has renamed. No other object of a report has one of them. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ["formerName", "alias"],
  ["olderSnapshot", "snapshotWithoutLogs"],
]);

/** Every digest covers only the written settings, so format 2 does not say so. */
const DROPPED = "digestCovers";

function withCurrentKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withCurrentKeys);
  if (typeof value !== "object" || value === null) return value;
  const kept = Object.entries(value).filter(([key]) => key !== DROPPED);
  return Object.fromEntries(kept.map(([key, one]) => [RENAMED.get(key) ?? key, withCurrentKeys(one)]));
}

function upgraded(report: Report): Report {
  const { recipe, watched, routes, invariants } = report;
  const causes = (report.causes ?? causesByInvariant(report)).map((cause) =>
    cause.recipe ? { ...cause, recipe: { ...cause.recipe, failure: upgradedViolation(cause.recipe.failure) } } : cause,
  );
  return {
    ...report,
    recipe: recipe && { ...recipe, command: withAgain(recipe.command) },
    ...(watched && { watched: { missesWrites: watchGapsIn(watched.omitted).missesWrites, ...watched } }),
    ...(routes && { routes: routes.map(withServerError) }),
    ...(causes.length > 0 && { causes }),
    invariants: invariants.map((one) => ({ ...one, violations: one.violations.map(upgradedViolation) })),
  };
}

function upgradedViolation(violation: ReportedViolation): ReportedViolation {
  return { ...withMeasure(violation), replay: withAgain(violation.replay) };
}

/** The first release found no causes, so each violated invariant counts as one. */
function causesByInvariant({ invariants }: Report): NonNullable<Report["causes"]> {
  return invariants.flatMap(({ violations: [first, ...others] }) =>
    first === undefined ? [] : [{ violation: first.id, consequences: others.map(({ id }) => id) }],
  );
}

/** The first release with journeys called a repeat `refused` if it got a server error. */
function withServerError(route: ReportedRoute): ReportedRoute {
  const { repeat, status = 0 } = route;
  return repeat === "refused" && (status === 0 || status >= 500) ? { ...route, repeat: "server-error" } : route;
}

/** The release that added `summary` also added the other fields here. The report of a client has none of them. */
function withSummary(report: Report): Report {
  if (report.summary !== undefined || report.starts !== undefined) return report;
  const whole: Report = {
    ...report,
    ending: ENDINGS.find(([pattern]) => report.reasons.some((reason) => pattern.test(reason)))?.[1] ?? "done",
    scenarios: report.scenarios.map(withSkipKind),
    invariants: report.invariants.map((one) => ({ ...withSkipKind(one), violations: one.violations.map(withKind) })),
  };
  return { ...whole, summary: summaryOf(whole, { found: foundIn(whole) }) };
}

const ENDINGS = [
  [/^the run was interrupted/, "interrupted"],
  [/^the target was lost/, "target-lost"],
  [/^the run failed/, "failed"],
  [/^the history ends before/, "cut"],
] as const;

function withSkipKind<Check extends Pick<Report["scenarios"][number], "verdict" | "reasons">>(check: Check): Check {
  const [reason] = check.reasons;
  const isSkipped = check.verdict === "skip" || check.verdict === "pass";
  return isSkipped && reason !== undefined ? { ...check, skipKind: skipKindIn(reason) } : check;
}

/** Infers the harm from the invariant, because reports of the first release have no `harm` field. */
const HARMS: Readonly<Record<string, "twice" | "lost">> = {
  "at-most-one-effect": "twice",
  "acknowledged-effect-exists": "lost",
};

function foundIn({ invariants, limits = [] }: Report): Seen["found"] {
  return [
    ...invariants.flatMap(({ id, level, violations }) =>
      violations.map(({ scenario, harm = HARMS[id] }) => ({
        scenario,
        violation: { harm },
        state: level === "must" ? ("broken" as const) : ("advice" as const),
      })),
    ),
    ...limits.map(({ scenario, harm }) => ({ scenario, violation: { harm }, state: "limit" as const })),
  ];
}
