/** One record for each cause of a report, from the same list that the terminal and the pages show. */
import { lineText } from "../../core/source-line.ts";
import { triggerText } from "../failures/trigger.ts";
import { numberedCauses } from "../numbered.ts";
import type { Report, ReportedViolation } from "../report.ts";
import { scriptNameOf } from "../reported-script.ts";
import type { ReportedFinding } from "../run-summary-schema.ts";
import { otherHarmsOf } from "./failures/advice-lines.ts";
import { defectsText } from "./failures/defects-text.ts";
import { sourceOf } from "./failures/failure-source.ts";
import { fixedGroupsOf } from "./failures/known-text.ts";
import { fixedSinceBase } from "./failures/old-problems.ts";
import { shownFailure } from "./failures/shown-failure.ts";
import { permitText, plainHeadline, type ToldCause, toldCauses } from "./failures/told-causes.ts";

export function findingsOf(report: Report): ReportedFinding[] {
  const open = numberedCauses(report).filter(({ isAdvice }) => !isAdvice);
  const fixed = fixedGroupsOf(report).filter(({ isPartial }) => !isPartial);
  return [
    ...open.map((cause) => ({ ...(cause.number && { number: cause.number }), ...findingOf(cause) })),
    ...fixedSinceBase(report).map(
      ({ id, route, headline }): ReportedFinding => ({ id, state: "fixed", headline, routes: [route], statements: [] }),
    ),
    ...fixed.map(
      ({ id, defects }): ReportedFinding => ({
        id,
        state: "fixed",
        headline: defectsText(defects),
        routes: distinct(defects.flatMap(({ operation }) => operation ?? [])),
        statements: [],
      }),
    ),
  ];
}

/** The finding that the violation with this id belongs to. */
export function findingWith(report: Report, violation: string): ReportedFinding | undefined {
  const cause = toldCauses(report).find(({ lead, others }) => [lead, ...others].some(({ id }) => id === violation));
  return cause && findingOf(cause);
}

export function findingOf(cause: ToldCause): ReportedFinding {
  const { id, isKnown, title, lead, others, operations = [], recipe } = cause;
  const shown = shownFailure(cause);
  const { route, trigger, action } = shown;
  const all = [lead, ...others];
  const routes = all.flatMap((one) => [one.operation ?? [], one.route?.partners ?? []].flat());
  const statements = distinct(all.flatMap((one) => one.route?.atFault ?? []));
  const source = sourceOf(cause);
  const harms = otherHarmsOf(cause).map((text) => `Also wrong: ${text}`);
  return {
    id,
    state: isKnown ? "known" : "new",
    headline: route ? title : plainHeadline(cause),
    routes: distinct([...routes, ...operations]),
    harm: lead.harm,
    trial:
      route?.trigger ??
      recipe?.words.join("; ") ??
      (trigger ? triggerText(trigger, action?.kind, lead.otherRequests) : lead.scenario),
    actual: route?.got ?? shown.actual,
    expected: route?.expected ?? shown.expected,
    details: [...(route?.details ?? [shown.message]), ...harms, permitText(shown)].filter(Boolean),
    code: source && [...source],
    statements,
    repair: repairOf(shown),
    steps: route?.atFault ? undefined : stepsOf(shown),
    rerun: lead.repeat,
    script: scriptOf(lead),
  };
}

function scriptOf({ id, script }: ReportedViolation): ReportedFinding["script"] {
  if (script === undefined || "whyNot" in script) return script;
  const { secrets, urls, flags } = script;
  return { file: scriptNameOf(id), variables: secrets, urls, ...(flags && { flags }) };
}

function repairOf({ advice, repair }: ReportedViolation): ReportedFinding["repair"] {
  if (advice === undefined) return repair === undefined ? undefined : { title: repair, steps: [], evidence: [] };
  return { id: advice.id, title: advice.title, steps: advice.steps ?? [advice.text], evidence: advice.facts };
}

export function stepsOf({ trace }: Pick<ReportedViolation, "trace">): string[] | undefined {
  return trace?.rows
    .filter(({ isFolded }) => !isFolded)
    .map(({ kind, by, text, result, source: [line] = [] }) =>
      [by, `${kind}:`, text, result && `→ ${result}`, line && `(${lineText(line)})`].filter(Boolean).join(" "),
    );
}

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((one) => [JSON.stringify(one), one])).values()];
}
