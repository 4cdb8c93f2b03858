/** bench.md: the results, the machine and the command that they come from, and links to the plots. */

import { counted } from "../../../report/reporters/counted.ts";
import { paragraph, tableBlock } from "../../../report/reporters/markdown/markdown-blocks.ts";
import { type Table, tableOf } from "../../../report/reporters/table.ts";
import { countOf, machineText } from "../../report/load-words.ts";
import { QUANTILES } from "../../report/measurement.ts";
import { answerOf } from "./answer.ts";
import type { BenchReport, BenchTarget } from "./bench-report.ts";
import {
  differenceText,
  generatorText,
  hasRoutes,
  heldRulesOf,
  loadText,
  measuredIn,
  notesOf,
  ratioText,
  targetsText,
  withOwnNames,
} from "./bench-words.ts";
import {
  againNotes,
  asideNotes,
  costTable,
  countedText,
  hasDifference,
  LATENCY_HEAD,
  latencyRow,
  quantileCells,
  unmeasuredNotes,
} from "./class-tables.ts";
import { cleanupTable, cleanupText } from "./cleanup-words.ts";
import { priceRemarks, priceTable, priceText, ROUTE_UNITS, routeTable } from "./price-words.ts";
import { projectionTable, recordText, sizeTable, storageRemarks, volumeAndOptionsText } from "./storage-words.ts";

const MARKS = { met: "✓", missed: "✗", unknown: "?" };

export function benchMarkdown(report: BenchReport): string {
  const remarks = [
    ...report.reasons.map((reason) => `because ${reason}`),
    ...report.targets.flatMap(heldRulesOf),
    ...notesOf(report).map((note) => `note: ${note}`),
  ];
  const lines = [
    `# What idempotency keys cost: ${targetsText(report.targets)}`,
    "",
    cell(answerOf(report).join(" ")),
    "",
    ...(hasRoutes(report.targets) ? [...table(routeTable(report.targets)), `In this table, ${ROUTE_UNITS}.`, ""] : []),
    `**${report.result}**, ${report.startedAt}, idemproof ${report.version}`,
    "",
    ...paragraph(listed(remarks)),
    `- load: ${loadText(report)}`,
    `- generator: ${generatorText(report)}`,
    `- machine: ${cell(machineText(report))}`,
    "",
    "```sh",
    report.command,
    "```",
    "",
    "All times are milliseconds from the planned start of a request to the end of its response. Differences and ratios have",
    "95 % intervals, from a bootstrap over blocks. A p99.9 needs 10,000 samples.",
    "",
    "![latency by percentile](percentiles.svg)",
    "",
    "![differences with their intervals](differences.svg)",
    "",
    "![storage over time](storage.svg)",
    "",
    ...withOwnNames(report).targets.flatMap((target) => targetSection(target, report)),
    ...cleanup(report.targets),
    ...thresholds(report),
  ];
  return `${lines.join("\n").trimEnd()}\n`;
}

function targetSection(target: BenchTarget, { volume }: BenchReport): string[] {
  const classes = measuredIn(target.classes);
  const differences = classes.filter(hasDifference).flatMap((one) => [
    [one.class, countOf(one.samples), ...quantileCells(one, differenceText)],
    ["", "", ...quantileCells(one, ratioText)],
  ]);
  return [
    `## ${cell(target.target)}`,
    "",
    `\`${target.operation}\`, contract ${cell(target.contract)}, ${countOf(target.attempts)} attempts judged: **${target.verdict}**. Compared with ${target.comparedWith}.`,
    "",
    ...target.violations.map(
      ({ invariant, statement, count, message, expected, actual }) =>
        `- ✗ \`${invariant}\`, ${counted(count, "violation")} of "${cell(statement)}": ${cell(message)}; expected ${cell(expected)}, found ${cell(actual)}`,
    ),
    ...(target.violations.length === 0 ? [] : [`- to see the requests: \`${target.check}\``]),
    ...listed([...unmeasuredNotes(target), ...asideNotes(target), ...againNotes(target)]),
    "",
    ...table(tableOf(LATENCY_HEAD, classes.map(latencyRow))),
    ...table(tableOf([`more than ${target.comparedWith}`, "samples", ...QUANTILES], differences)),
    ...costSection(target),
    ...storageSection(target, volume),
  ];
}

function costSection(target: BenchTarget): string[] {
  const { price, costsNote } = target;
  const costs = table(costTable(target));
  return [
    ...(costsNote === null ? [] : [cell(costsNote), ""]),
    ...(costs.length === 0 ? [] : [`Cost of one request, ${countedText(target)}:`, "", ...costs]),
    ...(price ? [`The statements of ${cell(priceText(price))}:`, "", ...table(priceTable(price))] : []),
    ...priceRemarks(target).flatMap((remark) => [cell(remark), ""]),
  ];
}

function storageSection({ storage, storageNote }: BenchTarget, volume: BenchReport["volume"]): string[] {
  if (storage === null) return [cell(storageNote ?? ""), ""];
  return [
    `### Storage: ${recordText(storage)}`,
    "",
    ...table(sizeTable(storage)),
    `${volumeAndOptionsText(volume)}:`,
    "",
    ...table(projectionTable(storage)),
    ...listed(storageRemarks(storage)),
    "",
  ];
}

function cleanup(targets: readonly BenchTarget[]): string[] {
  const words = targets.flatMap(({ target, cleanup: found, cleanupNote }) => {
    if (cleanupNote !== null) return [`- ${target}: ${cell(cleanupNote)}`];
    return found === null ? [] : [`- ${target}: ${cleanupText(found)}`];
  });
  return words.length === 0 ? [] : ["## Cleanup", "", ...words, "", ...table(cleanupTable(targets))];
}

function thresholds({ thresholds: all }: BenchReport): string[] {
  const rows = all.map(({ text, target, result, reason }) => [MARKS[result], `\`${text}\``, target, reason]);
  return rows.length === 0 ? [] : ["## Thresholds", "", ...table([["", "threshold", "target", ""], ...rows])];
}

function listed(texts: readonly string[]): string[] {
  return texts.map((text) => `- ${cell(text)}`);
}

function table(rows: Table): readonly string[] {
  const escaped = rows.map((row) => row.map(cell));
  return tableBlock(escaped, (column) => (column === 0 ? "---" : "--:"));
}

/** Escapes Markdown, and keeps the text inside its table cell. */
function cell(value: string): string {
  const line = value.replaceAll("|", "\\|").replace(/\s+/g, " ");
  // Does not escape `<` in inline code, where Markdown would show `&lt;` literally.
  return /^`[^`]*`$/.test(line) ? line : line.replaceAll("<", "&lt;");
}
