/** bench.md: the results, the machine and the command that they come from, and links to the plots. */

import { counted } from "../../../report/reporters/counted.ts";
import { countOf, machineText, NOTHING } from "../../report/load-words.ts";
import { answerOf } from "./answer.ts";
import type { BenchReport, BenchTarget } from "./bench-report.ts";
import {
  absoluteText,
  againText,
  asideText,
  COST_NAMES,
  costsIn,
  costText,
  countedIn,
  countedText,
  differenceText,
  firstOfEach,
  generatorText,
  hasRoutes,
  heldRulesOf,
  loadText,
  measuredIn,
  millis,
  NO_PROOF,
  ratioText,
  SHOWN_QUANTILES,
  unseenIn,
  withOwnNames,
} from "./bench-words.ts";
import { CLEANUP_HEAD, cleanupRows, cleanupText } from "./cleanup-words.ts";
import { PRICE_HEAD, priceRemarks, priceRows, priceText, ROUTE_UNITS, routeTable } from "./price-words.ts";
import {
  PROJECTION_HEAD,
  projectionRows,
  recordText,
  SIZE_HEAD,
  sizeRows,
  storageRemarks,
  volumeAndOptionsText,
} from "./storage-words.ts";

const MARKS = { met: "✓", missed: "✗", unknown: "?" };

export function benchMarkdown(report: BenchReport): string {
  const remarks = [
    ...report.reasons.map((reason) => `because ${reason}`),
    ...report.targets.flatMap(heldRulesOf),
    ...[...unseenIn(report), ...(report.result === "pass" ? [NO_PROOF] : [])].map((unseen) => `note: ${unseen}`),
  ];
  const lines = [
    `# What idempotency keys cost: ${firstOfEach(report.targets)
      .map(({ target }) => target)
      .join(", ")}`,
    "",
    cell(answerOf(report).join(" ")),
    "",
    ...routes(report.targets),
    `**${report.result}**, ${report.startedAt}, idemproof ${report.version}`,
    "",
    ...remarks.map((remark) => `- ${cell(remark)}`),
    ...(remarks.length > 0 ? [""] : []),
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

function routes(targets: readonly BenchTarget[]): string[] {
  if (!hasRoutes(targets)) return [];
  const { head, rows } = routeTable(targets);
  return [...table(head, rows), `In this table, ${ROUTE_UNITS}.`, ""];
}

function targetSection(target: BenchTarget, { volume }: BenchReport): string[] {
  const classes = measuredIn(target.classes);
  return [
    `## ${cell(target.target)}`,
    "",
    `\`${target.operation}\`, contract ${cell(target.contract)}, ${countOf(target.attempts)} attempts judged: **${target.verdict}**. Compared with ${target.comparedWith}.`,
    "",
    ...target.violations.map(
      ({ invariant, statement, count, message, expected, actual }) =>
        `- ✗ \`${invariant}\`, ${counted(count, "violation")} of "${cell(statement)}": ${cell(message)}; expected ${cell(expected)}, found ${cell(actual)}`,
    ),
    ...(target.violations.length === 0 ? [] : [`- all of them, with their attempts: \`${target.check}\``]),
    ...target.classes.flatMap(({ class: name, left }) =>
      left === null || name === "again" ? [] : [`- ${name} is not measured: ${cell(left)}`],
    ),
    ...classes.flatMap((one) => (asideText(one) === "" ? [] : [`- ${one.class}: ${asideText(one)}`])),
    ...(target.againHoldsZero === null ? [] : [`- ${againText(target.againHoldsZero)}`]),
    "",
    ...table(
      ["class", "samples", ...SHOWN_QUANTILES, "max"],
      classes.map((one) => [
        one.class,
        countOf(one.samples),
        ...SHOWN_QUANTILES.map((quantile) => absoluteText(one, quantile)),
        one.maxMicros === null ? NOTHING : millis(one.maxMicros),
      ]),
    ),
    ...table(
      [`more than ${target.comparedWith}`, "samples", ...SHOWN_QUANTILES],
      classes
        .filter(({ figures }) => figures.some(({ difference }) => difference !== null))
        .flatMap((one) => [
          [one.class, countOf(one.samples), ...SHOWN_QUANTILES.map((quantile) => differenceText(one, quantile))],
          ["", "", ...SHOWN_QUANTILES.map((quantile) => ratioText(one, quantile))],
        ]),
    ),
    ...costs(target),
    ...priceSection(target),
    ...storageSection(target, volume),
  ];
}

function costs(target: BenchTarget): string[] {
  const counted = countedIn(target);
  const all = costsIn(target);
  return [
    ...(target.costsNote === null ? [] : [cell(target.costsNote), ""]),
    ...(counted.length === 0
      ? []
      : [
          `Cost of one request, ${countedText(target)}:`,
          "",
          ...table(
            ["class", ...all.map((cost) => COST_NAMES[cost])],
            counted.map((one) => [one.class, ...all.map((cost) => costText(one, cost))]),
          ),
        ]),
  ];
}

function priceSection(target: BenchTarget): string[] {
  const { price } = target;
  return [
    ...(price ? [`The statements of ${cell(priceText(price))}:`, "", ...table(PRICE_HEAD, priceRows(price))] : []),
    ...priceRemarks(target).flatMap((remark) => [cell(remark), ""]),
  ];
}

function storageSection({ storage, storageNote }: BenchTarget, volume: BenchReport["volume"]): string[] {
  if (storage === null) return [cell(storageNote ?? ""), ""];
  return [
    `### Storage: ${recordText(storage)}`,
    "",
    ...table(SIZE_HEAD, sizeRows(storage)),
    `${volumeAndOptionsText(volume)}:`,
    "",
    ...table(PROJECTION_HEAD, projectionRows(storage)),
    ...storageRemarks(storage).flatMap((remark) => [`- ${cell(remark)}`]),
    "",
  ];
}

function cleanup(targets: readonly BenchTarget[]): string[] {
  const words = targets.flatMap(({ target, cleanup: found, cleanupNote }) => {
    if (cleanupNote !== null) return [`- ${target}: ${cell(cleanupNote)}`];
    return found === null ? [] : [`- ${target}: ${cleanupText(found)}`];
  });
  return words.length === 0 ? [] : ["## Cleanup", "", ...words, "", ...table(CLEANUP_HEAD, cleanupRows(targets))];
}

function thresholds({ thresholds: all }: BenchReport): string[] {
  if (all.length === 0) return [];
  return [
    "## Thresholds",
    "",
    ...table(
      ["", "threshold", "target", ""],
      all.map(({ text, target, result, reason }) => [MARKS[result], `\`${text}\``, target, reason]),
    ),
  ];
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  if (rows.length === 0) return [];
  const line = (cells: readonly string[]): string => `| ${cells.map(cell).join(" | ")} |`;
  return [line(head), line(head.map((_, column) => (column === 0 ? "---" : "--:"))), ...rows.map(line), ""];
}

/** Escapes Markdown, and keeps the text inside its table cell. */
function cell(value: string): string {
  const line = value.replaceAll("|", "\\|").replace(/\s+/g, " ");
  // Does not escape `<` in inline code, where Markdown would show `&lt;` literally.
  return /^`[^`]*`$/.test(line) ? line : line.replaceAll("<", "&lt;");
}
