/** What triggers a cause and how to repair it, as labelled lines for every format. */

import { firstOfEach, grouped } from "../../../core/grouped.ts";
import { shellWord } from "../../../core/shell-word.ts";
import { sourceText } from "../../../core/source-line.ts";
import { placeInWords } from "../../../model/run/plain-places.ts";
import { triggerText } from "../../failures/trigger.ts";
import type { ReportedViolation } from "../../report.ts";
import { wrongTrialText } from "../../reported-route.ts";
import { scriptNameOf } from "../../reported-script.ts";
import { sequenceLines } from "../../reported-sequence.ts";
import { capitalized } from "../capitalized.ts";
import { sourceOf } from "./failure-source.ts";
import { interleavingTitle } from "./interleaving-text.ts";
import { recipeLines } from "./recipe-lines.ts";
import { type Line, shownFailure } from "./shown-failure.ts";
import { harmText, type ToldCause } from "./told-causes.ts";

/** How many harms are listed with their figures. Later ones are only named. */
const HARMS_WITH_FIGURES_MAX = 4;

export function triggerLines(cause: ToldCause): readonly Line[] {
  const source = sourceOf(cause);
  return [...occasionLines(cause), ...(source ? [["code", sourceText(source)] as const] : [])];
}

/** What is wrong, and when: all that a reader needs before the steps. */
export function factLines(cause: ToldCause): readonly Line[] {
  const { route, expected, actual } = shownFailure(cause);
  const harms = otherHarmsOf(cause);
  const lines: Line[] = [
    ["actual", route?.got ?? actual],
    ["expected", route?.expected ?? expected],
    ...(harms.length > 0 ? [["also", harms.join("; ")] as const] : []),
  ];
  return [...lines, ...(route?.details ?? []).map((text): Line => ["note", text]), ...triggerLines(cause)];
}

/** Names each harm of the cause that its headline leaves out, whichever trial has shown it. */
export function otherHarmsOf({ lead, others }: ToldCause): readonly string[] {
  const all = [lead, ...others].flatMap((one) => harmsIn(one).map((harm) => ({ ...harm, trial: one.route?.identity })));
  const [, ...rest] = firstOfEach(all, ({ site }) => site);
  return rest.map(({ site, text, hasFigures, trial }, at) => {
    if (hasFigures && at >= HARMS_WITH_FIGURES_MAX) return placeInWords(site);
    // Another kind of trial expects other figures, which would be wrong for the steps that the report shows.
    const isOfOtherKind = hasFigures && trial && trial.family !== lead.route?.identity?.family;
    return isOfOtherKind ? `${text} (with ${trial.name})` : text;
  });
}

function harmsIn(violation: ReportedViolation): readonly { site: string; text: string; hasFigures?: true }[] {
  const { route, harm, kind } = violation;
  if (route?.harms?.length) return route.harms.map((one) => ({ ...one, hasFigures: true }));
  if (route) return [{ site: kind ?? "", text: route.problem }];
  return harm ? [{ site: harm, text: harmText(harm, violation) }] : [];
}

function occasionLines(cause: ToldCause): readonly Line[] {
  const { trigger, faults = [], sequence, order, trace, action } = cause.lead;
  const { route } = cause.lead;
  if (route) {
    const others = otherRoutesOf(cause, (name) => withOwnLine(cause, name));
    const { failed = 0, tries = 0 } = cause.recipe ?? {};
    const seen = failed < tries ? ` (seen in ${failed} of ${tries} tries)` : "";
    return [
      ["trigger", `${route.trigger ?? route.trial}${seen}`],
      ...(others.length > 0 ? [["also in", others.join(", ")] as const] : []),
      ...unconfirmedLines(cause),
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

/** Names one trial for each circumstance and harm. */
function unconfirmedLines({ unconfirmed = [] }: ToldCause): readonly Line[] {
  const distinct = firstOfEach(unconfirmed, ({ family, circumstance, wrong }) => String([family, circumstance, wrong]));
  const trials = distinct.map(wrongTrialText).join("; ");
  return trials === "" ? [] : [["note", `Also wrong, but played only once: ${trials}`]];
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

/** Adds the route's own source line if it differs, because two routes may reach one defect from different lines. */
function withOwnLine(cause: ToldCause, name: string): string {
  const own = cause.others.find(({ route }) => route?.name === name && route.source)?.route?.source;
  const [text, ofLead] = [own, sourceOf(cause)].map((source) => source && sourceText(source.slice(0, 2)));
  return text === undefined || text === ofLead ? name : `${name} (${text})`;
}

/** The command that reproduces a failure without Idemproof. `page`: the path of report.html, which lies beside the script. */
export function scriptLines({ id, script }: ReportedViolation, page = ""): readonly Line[] {
  if (script === undefined || "whyNot" in script) return [];
  const file = shellWord(page.replace(/[^/\\]*$/, "") + scriptNameOf(id));
  const words = [...script.secrets.map((name) => `${name}=…`), "node", file, script.urls > 1 ? "URL_1 URL_2" : "URL"];
  return [["script", [...words, ...(script.flags ?? [])].join(" ")]];
}

/** The repairs that the reference's key layer has built in. */
const OF_KEY_LAYER = ["recognise-retries", "atomic-claim", "commit-key-with-effect", "expire-claims", "share-keys"];

/** Points to the key layer that a user can copy. Empty for a repair of something else. */
export function exampleTexts({ id }: { readonly id: string }): readonly string[] {
  const folder = "node_modules/idemproof/targets/reference/idempotency";
  return OF_KEY_LAYER.includes(id) ? [`For Fastify and PostgreSQL, you can copy the key layer in ${folder}`] : [];
}

export function adviceLines({ advice, repair }: ReportedViolation): readonly Line[] {
  if (advice === undefined) return repair === undefined ? [] : [["repair", repair]];
  return [
    ["repair", advice.title],
    ...(advice.steps?.map((step, at): Line => [`step ${at + 1}`, step]) ?? [["how", advice.text] as const]),
    ...exampleTexts(advice).map((text): Line => ["example", text]),
    ...advice.facts.map((fact): Line => ["evidence", fact]),
  ];
}

/** The repair advice as one paragraph, without its evidence. If it has several steps, shows only the first. */
export function shortAdviceLines(violation: ReportedViolation): readonly Line[] {
  if (violation.advice === undefined) return adviceLines(violation);
  const { title, text, steps } = violation.advice;
  const how = steps ? `${steps[0]} The rest is in report.html.` : text;
  return [["repair", [`${capitalized(title)}.`, how, ...exampleTexts(violation.advice)].join(" ")]];
}
