/** Builds the published comparison table of libraries. Each cell links to a section of the library's evidence page. */
import { DRAFT_TITLE, evidencePath, WRITTEN_BY } from "./evidence-page.ts";
import { cellMark, draftMark } from "./marks.ts";
import type { Row } from "./row.ts";
import { SITUATIONS, SYMPTOM_IDS, SYMPTOMS } from "./vocabulary.ts";

export function tablePage(rows: readonly Row[]): string {
  const head = ["library", "language", "keys in", ...Object.values(SITUATIONS), DRAFT_TITLE];
  const findings = rows.flatMap(({ cells }) => cells.flatMap((cell) => cell.findings));
  const used = SYMPTOM_IDS.filter((symptom) => findings.some((one) => one.symptom === symptom));
  return [
    WRITTEN_BY,
    "",
    "# Idempotency libraries, compared",
    "",
    "What happened to an order in each situation. Each cell links to its evidence. [The setup and the causes](README.md) explain the results.",
    "",
    lineOf(head),
    lineOf(head.map(() => "---")),
    ...rows.map(rowLine),
    "",
    '✅ no harm seen, ❌ harm, 📄 harm that the library documents, ⚠️ a choice to know about. "Not tested" and "undecided" are not passes.',
    "",
    ...used.map((symptom) => `- **${symptom}**: ${SYMPTOMS[symptom]}`),
    "",
    confirmationText(rows),
    "",
    runsText(rows),
    "",
  ].join("\n");
}

function rowLine({ library, cells, draft }: Row): string {
  const page = evidencePath(library);
  // Links to a heading, using the anchor that GitHub generates for it.
  const link = (text: string, title: string): string =>
    `[${text}](${page}#${title.toLowerCase().replaceAll("'", "").replaceAll(" ", "-")})`;
  return lineOf([
    `[${library.title}](${page})`,
    library.language,
    library.store,
    ...cells.map((cell) => link(cellMark(cell), SITUATIONS[cell.situation])),
    link(draftMark(draft), DRAFT_TITLE),
  ]);
}

function confirmationText(rows: readonly Row[]): string {
  const findings = rows.flatMap(({ cells }) => cells.flatMap((cell) => cell.findings));
  const ofRuns = findings.filter(({ sightings }) => sightings.length > 0);
  const confirmed = ofRuns.filter(({ confirmations }) => confirmations.length > 0).length;
  const onlyPlain = findings.length - ofRuns.length;
  return [
    `[A plain script](README.md#make-the-table) without Idemproof's proxies and judge confirmed ${confirmed} of the ${ofRuns.length} findings of the runs.`,
    ...(confirmed < ofRuns.length ? ['The others say "unconfirmed".'] : []),
    ...(onlyPlain > 0 ? [`It made ${onlyPlain} more, which say "script only".`] : []),
  ].join("\n");
}

function runsText(rows: readonly Row[]): string {
  const days = [...new Set(rows.map(({ run }) => run.day))].sort().join(" and ");
  const seconds = rows.map(({ run }) => run.seconds);
  return `Each of the ${rows.length} rows is one whole run, made on ${days}. A run took ${Math.min(...seconds)} to ${Math.max(...seconds)} s.`;
}

function lineOf(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |`;
}
