/** What triggers a cause and how to repair it, as labelled lines for every format. */

import { grouped } from "../../../core/grouped.ts";
import { shellWord } from "../../../core/shell-word.ts";
import { sourceText } from "../../../core/source-line.ts";
import { triggerText } from "../../failures/trigger.ts";
import type { ReportedViolation } from "../../report.ts";
import type { FailedRoute } from "../../reported-route.ts";
import { scriptNameOf } from "../../reported-script.ts";
import { sequenceLines } from "../../reported-sequence.ts";
import { sourceOf } from "./failure-source.ts";
import { interleavingTitle } from "./interleaving-text.ts";
import { recipeLines } from "./recipe-lines.ts";
import type { Line } from "./shown-failure.ts";
import type { ToldCause } from "./told-causes.ts";

export const NO_DIAGNOSIS = "The history shows what happened, but does not prove which change repairs it.";

export function triggerLines(cause: ToldCause): readonly Line[] {
  const source = sourceOf(cause);
  return [...occasionLines(cause), ...(source ? [["code", sourceText(source)] as const] : [])];
}

function occasionLines(cause: ToldCause): readonly Line[] {
  const { trigger, faults = [], sequence, order, trace, action } = cause.lead;
  const { route } = cause.lead;
  if (route) {
    const others = otherRoutesOf(cause, (name) => withOwnLine(cause, name));
    const seen = cause.recipe ? ` (${seenText(cause.recipe)})` : "";
    return [
      ["trigger", `${route.trigger ?? route.trial}${seen}`],
      ...(others.length > 0 ? [["also in", others.join(", ")] as const] : []),
    ];
  }
  if (cause.recipe !== undefined) return recipeLines(cause);
  return [
    ...recipeLines(cause),
    ...sequenceLines(sequence),
    ...(trigger === undefined
      ? []
      : [["trigger", triggerText(trigger, action?.kind, cause.lead.otherRequests)] as const]),
    ...(order === undefined ? [] : [["order", interleavingTitle(order, action !== undefined)] as const]),
    ...(trace === undefined ? faults : []).map((fault): Line => ["fault", fault]),
  ];
}

/**
 * Names the further routes of a finding. The blamed ones come first, as `describe` writes them. Then come those that
 * fail only in a race with a blamed route, and need no repair of their own.
 */
export function otherRoutesOf(cause: ToldCause, describe = (name: string) => name): readonly string[] {
  const { lead, others, operations = [] } = cause;
  if (lead.route === undefined) return [];
  const own = lead.route.name;
  const harmed = others.flatMap(({ route }) => (route && ![own, ...operations].includes(route.name) ? route : []));
  return [
    ...operations.filter((name) => name !== own).map((name) => describe(name)),
    ...[...grouped(harmed, ({ name }) => name)].map(
      ([name, [{ identity }]]) => `${name} (only in ${identity?.name ?? "a race"})`,
    ),
  ];
}

function seenText({ failed, tries }: { readonly failed: number; readonly tries: number }): string {
  if (failed < tries) return `seen in ${failed} of ${tries} tries`;
  return `seen ${["once", "twice"][failed - 1] ?? `${failed} times`}`;
}

/** Adds the route's own source line if it differs, because two routes may reach one defect from different lines. */
function withOwnLine(cause: ToldCause, name: string): string {
  const own = cause.others.find(({ route }) => route?.name === name && route.source)?.route?.source;
  const [text, ofLead] = [own, sourceOf(cause)].map((source) => source && sourceText(source.slice(0, 2)));
  return text === undefined || text === ofLead ? name : `${name} (${text})`;
}

/** The lines for a journey's failure. They replace its message, whose content they include. */
export function routeFailureLines(cause: ToldCause, { got, expected, details }: FailedRoute): readonly Line[] {
  return [
    ...triggerLines(cause),
    ["actual", got],
    ["expected", expected],
    ...details.map((text): Line => ["detail", text]),
  ];
}

/** The command that reproduces a failure without Idemproof. `page`: the path of report.html, which lies beside the script. */
export function scriptLines({ id, script }: ReportedViolation, page = ""): readonly Line[] {
  if (script === undefined) return [];
  if ("whyNot" in script) return [["script", `none: ${script.whyNot}`]];
  const file = shellWord(page.replace(/[^/\\]*$/, "") + scriptNameOf(id));
  const words = [...script.secrets.map((name) => `${name}=…`), "node", file, script.urls > 1 ? "URL_1 URL_2" : "URL"];
  return [["script", [...words, ...(script.flags ?? [])].join(" ")]];
}

export function adviceLines({ trigger, advice, repair }: ReportedViolation): readonly Line[] {
  if (trigger === undefined) return repair === undefined ? [] : [["repair", repair]];
  if (advice === undefined) return [["repair", `unknown. ${NO_DIAGNOSIS}`]];
  return [
    ["repair", `${advice.title} (${advice.id})`],
    ...(advice.steps?.map((step, at): Line => [`step ${at + 1}`, step]) ?? [["how", advice.text] as const]),
    ...advice.facts.map((fact): Line => ["evidence", fact]),
  ];
}
