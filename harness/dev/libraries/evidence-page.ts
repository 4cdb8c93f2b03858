/**
 * Builds the evidence page of one library. For each cell of the comparison table, it shows the observed steps and the
 * commands that reproduce them.
 */
import { counted } from "../../core/counted.ts";
import { cell as escaped } from "../../report/reporters/markdown/markdown-cell.ts";
import type { Cell, Finding } from "./cell.ts";
import { FORM_LIMITS } from "./documented.ts";
import { DRAFT } from "./draft.ts";
import { FORM_RUNS } from "./form-runs.ts";
import type { Library } from "./library.ts";
import { cellMark, findingMark } from "./marks.ts";
import type { PlainResult } from "./plain/results.ts";
import type { Row } from "./row.ts";
import type { Played } from "./sightings.ts";
import { FORMS, SITUATIONS, SYMPTOMS } from "./vocabulary.ts";

export const WRITTEN_BY = "<!-- `npm run libraries` writes this page. -->";
export const DRAFT_TITLE = "follows the IETF draft";

const NO_REPLAYS =
  "The library only drops messages with a known id. It has no key header, no users, and no stored response.";
const STEP_CHARACTERS_MAX = 240;

/** Returns the path of a library's page, relative to the folder of the table. */
export function evidencePath({ id }: Library): string {
  return `evidence/${id}.md`;
}

export function evidencePage(row: Row): string {
  const { library, run, cells } = row;
  const { versions = {}, start, limits = [] } = library.target.file;
  const packages = Object.entries(versions).map(([name, version]) => `\`${name}\` ${version}`);
  const paragraphs = [
    WRITTEN_BY,
    `# ${library.title}`,
    `The evidence for one row of [the table](../libraries.md). [The server](../../../targets/third-party/${library.id}) uses ${packages.join(" and ")},\n` +
      `with ${counted(start?.replicas ?? 1, "replica")} and keys in ${library.store}. The run of ${run.day} made ${counted(run.attempts, "attempt")}.`,
    ...[...limits, ...(FORM_LIMITS[library.id] ?? [])].map(
      ({ says, source }) => `The library documents: "${escaped(says)}" (${source}).`,
    ),
    ...cells.flatMap((cell) => cellParagraphs(row, cell)),
    ...draftParagraphs(row),
    ...outsideParagraphs(row),
  ];
  return `${paragraphs.join("\n\n")}\n`;
}

function cellParagraphs(row: Row, cell: Cell): readonly string[] {
  const heading = `## ${capitalised(SITUATIONS[cell.situation])}`;
  if (cell.state === "not-tested") return [heading, `Not tested. ${whyNotTested(row.library, cell)}`];
  const plainCommand = commandBlock(`npm run -s libraries:confirm -- ${row.library.id} ${cell.situation}`);
  const plain = ["The plain script saw this:", cell.plain.map(plainLine).join("\n"), plainCommand];
  if (cell.state === "found")
    return [heading, ...cell.findings.flatMap((finding) => findingParagraphs(row, finding)), ...plain];
  const [decided, open] = [cell.played.filter((one) => one.isDecided), cell.played.filter((one) => !one.isDecided)];
  return [
    heading,
    `${cellMark(cell)} The run saw no harm. Attempts in each scenario: ${attemptsText(decided) || "none"}.`,
    ...(cell.state === "masked" ? ["That proves little, because the library refuses every retry."] : []),
    ...(open.length > 0 ? [`These scenarios were inconclusive, and do not count: ${attemptsText(open)}.`] : []),
    cell.situation === "form"
      ? formCommand(row)
      : runCommand(
          row,
          cell.played.map(({ scenario }) => scenario),
        ),
    ...plain,
  ];
}

function whyNotTested({ isReceiver, store }: Library, { situation }: Cell): string {
  if (situation === "lost-keys" && store !== "Redis") return `The keys are in ${store}, beside the effects.`;
  return isReceiver ? NO_REPLAYS : "No scenario of the run made this situation.";
}

function findingParagraphs(row: Row, finding: Finding): readonly string[] {
  const after = finding.form ? ` after ${FORMS[finding.form]}` : "";
  const lead = `**${findingMark(finding)}**${after}: ${SYMPTOMS[finding.symptom]}.`;
  const keys = new Map<string, Set<string>>();
  for (const { scenario, key } of finding.sightings) keys.set(scenario, (keys.get(scenario) ?? new Set()).add(key));
  // The scenario with the most affected keys is the most likely to reproduce the symptom.
  const ranked = [...keys].sort(([, one], [, other]) => other.size - one.size);
  const example = finding.sightings.find(({ scenario }) => scenario === ranked[0]?.[0]);
  if (example === undefined) return [`${lead} The run did not report it.`];
  const counts = ranked.map(([scenario, { size }]) => `\`${scenario}\` ${size}`).join(", ");
  return [
    `${lead} Keys in each scenario: ${counts}. One key of \`${example.scenario}\`:`,
    example.steps.map((step) => `- ${shortened(step)}`).join("\n"),
    finding.form ? formCommand(row) : runCommand(row, [example.scenario]),
  ];
}

function draftParagraphs({ library, draft }: Row): readonly string[] {
  const heading = `## ${capitalised(DRAFT_TITLE)}`;
  if (draft.answer === "does not apply") return [heading, `Not tested. ${NO_REPLAYS}`];
  const played = Object.entries(draft.played).map(([scenario, attempts]) => ({ scenario, attempts }));
  return [
    heading,
    `**${capitalised(draft.answer)}**, by \`run --url --contract ${DRAFT}\`. Attempts in each scenario: ${attemptsText(played)}.`,
    ...(draft.deviations.length > 0 ? [draft.deviations.map((one) => `- ${shortened(one)}`).join("\n")] : []),
    commandBlock(`npm run -s libraries:confirm -- ${library.id} ${DRAFT}`),
  ];
}

function outsideParagraphs(row: Row): readonly string[] {
  if (row.outside.size === 0) return [];
  return [
    "## Outside the table",
    "The run also saw harm in these scenarios. They have no column, and the plain script does not try them.",
    [...row.outside].map(([scenario, symptoms]) => `- \`${scenario}\`: ${symptoms.join(", ")}`).join("\n"),
    runCommand(row, [...row.outside.keys()]),
  ];
}

function plainLine({ title, steps, symptoms }: PlainResult): string {
  return `- ${title}: **${symptoms.join(", ") || "no harm"}**. ${capitalised(steps.join(" → "))}`;
}

function attemptsText(played: readonly Pick<Played, "scenario" | "form" | "attempts">[]): string {
  return played
    .map(({ scenario, form, attempts }) => `\`${scenario}\`${form ? ` (${form})` : ""} ${attempts}`)
    .join(", ");
}

function runCommand({ library, run }: Row, scenarios: readonly string[]): string {
  return commandBlock(`npm run -s idemproof -- run ${library.id} --seed ${run.seed} --only ${scenarios.join()}`);
}

function formCommand({ library }: Row): string {
  return commandBlock(`npm run -s libraries:confirm -- ${library.id} ${FORM_RUNS}`);
}

function commandBlock(command: string): string {
  return ["```sh", command, "```"].join("\n");
}

function shortened(text: string): string {
  return escaped(text.length > STEP_CHARACTERS_MAX ? `${text.slice(0, STEP_CHARACTERS_MAX)}…` : text);
}

function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
