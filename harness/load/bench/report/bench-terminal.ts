/**
 * Formats a bench report for the terminal: the summary, then each target or one table of routes, and the result last.
 */

import pc from "picocolors";
import { counted } from "../../../report/reporters/counted.ts";
import { printable } from "../../../report/reporters/printable.ts";
import { timeText, type Waited } from "../../../report/reporters/terminal/last-line.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import { answerOf } from "./answer.ts";
import type { BenchReport, BenchTarget, ClassReport } from "./bench-report.ts";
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
  nameOf,
  ratioText,
  SHOWN_QUANTILES,
  unseenIn,
} from "./bench-words.ts";
import { CLEANUP_HEAD, cleanupRows, cleanupText } from "./cleanup-words.ts";
import { PRICE_HEAD, priceRemarks, priceRows, priceText, ROUTE_UNITS, routeTable } from "./price-words.ts";
import {
  diskTexts,
  PROJECTION_HEAD,
  projectionRows,
  recordText,
  SIZE_HEAD,
  sizeRows,
  storageRemarks,
  volumeAndOptionsText,
} from "./storage-words.ts";

type Colors = ReturnType<typeof pc.createColors>;

export function benchTerminal(given: BenchReport, color: boolean, waited: Waited = {}): string {
  const report = printable(given);
  const colors = pc.createColors(color);
  const { targets } = report;
  const [headline, ...sentences] = answerOf(report);
  const lines = [
    [colors.bold(headline), ...sentences].join(" "),
    "",
    `${colors.bold("idemproof bench")}  ${loadText(report)}`,
    colors.dim(generatorText(report)),
    "",
    ...(hasRoutes(targets) ? routeLines(report, colors) : targets.flatMap((one) => targetLines(one, report, colors))),
    ...cleanupLines(targets, colors),
    ...(targets.length > 1 && !hasRoutes(targets) ? sideBySide(targets, colors) : []),
    ...thresholdLines(report, colors),
    ...summary(report, waited, colors),
  ];
  return `${lines.join("\n")}\n`;
}

function routeLines(report: BenchReport, colors: Colors): string[] {
  const { targets } = report;
  const { head, rows } = routeTable(targets);
  const [volume, ...sizes] = diskTexts(report);
  const remarks = targets.flatMap((target) => {
    const aside = measuredIn(target.classes).flatMap((one) =>
      asideText(one) ? `${one.class}: ${asideText(one)}` : [],
    );
    return [...aside, ...priceRemarks(target)].map((text) => colors.yellow(`  ${nameOf(target, targets)}: ${text}`));
  });
  return [
    ...table([head, ...rows]),
    colors.dim(ROUTE_UNITS),
    ...remarks,
    "",
    ...(volume === undefined ? [] : [colors.dim(volume), ...sizes.map((text) => `  ${text}`), ""]),
    ...firstOfEach(targets).flatMap((target) => violationLines(target, colors)),
  ];
}

function targetLines(target: BenchTarget, { volume }: BenchReport, colors: Colors): string[] {
  const classes = measuredIn(target.classes);
  return [
    `${colors.bold(target.target)}  ${target.operation}; milliseconds from the planned start; differences and ratios to ${target.comparedWith} with 95 % intervals`,
    ...table([["class", "samples", ...SHOWN_QUANTILES, "max"], ...classes.flatMap((one) => classRows(one))]),
    ...classes.flatMap((one) => (asideText(one) === "" ? [] : [colors.yellow(`  ${one.class}: ${asideText(one)}`)])),
    ...target.classes.flatMap((one) =>
      one.left === null || one.class === "again" ? [] : [colors.dim(`  ${one.class} is not measured: ${one.left}`)],
    ),
    ...(target.againHoldsZero === null ? [] : [`  ${againText(target.againHoldsZero)}`]),
    "",
    ...costLines(target, colors),
    ...priceLines(target, colors),
    ...storageLines(target, volume, colors),
    ...violationLines(target, colors),
  ];
}

function classRows(one: ClassReport): string[][] {
  const row = (
    name: string,
    text: (one: ClassReport, quantile: (typeof SHOWN_QUANTILES)[number]) => string,
  ): string[][] =>
    one.figures.some(({ difference }) => difference !== null)
      ? [[`  ${name}`, "", ...SHOWN_QUANTILES.map((quantile) => text(one, quantile)), ""]]
      : [];
  const max = one.maxMicros === null ? NOTHING : millis(one.maxMicros);
  return [
    [one.class, countOf(one.samples), ...SHOWN_QUANTILES.map((quantile) => absoluteText(one, quantile)), max],
    ...row("difference", differenceText),
    ...row("ratio", ratioText),
  ];
}

function costLines(target: BenchTarget, colors: Colors): string[] {
  const counted = countedIn(target);
  const costs = costsIn(target);
  return [
    ...(target.costsNote === null ? [] : [colors.yellow(target.costsNote)]),
    ...(counted.length === 0
      ? []
      : [
          colors.dim(`cost of one request, ${countedText(target)}`),
          ...table([
            ["class", ...costs.map((cost) => COST_NAMES[cost])],
            ...counted.map((one) => [one.class, ...costs.map((cost) => costText(one, cost))]),
          ]),
        ]),
    "",
  ];
}

function priceLines(target: BenchTarget, colors: Colors): string[] {
  const { price } = target;
  const lines = [
    ...(price ? [colors.dim(priceText(price)), ...table([PRICE_HEAD, ...priceRows(price)])] : []),
    ...priceRemarks(target).map(colors.yellow),
  ];
  return lines.length === 0 ? [] : [...lines, ""];
}

function storageLines({ storage, storageNote }: BenchTarget, volume: BenchReport["volume"], colors: Colors): string[] {
  if (storage === null) return [colors.yellow(storageNote ?? ""), ""];
  return [
    colors.dim(recordText(storage)),
    ...table([SIZE_HEAD, ...sizeRows(storage)]),
    colors.dim(volumeAndOptionsText(volume)),
    ...table([PROJECTION_HEAD, ...projectionRows(storage)]),
    ...storageRemarks(storage).map((remark) => `  ${remark}`),
    "",
  ];
}

function cleanupLines(targets: readonly BenchTarget[], colors: Colors): string[] {
  const rows = cleanupRows(targets);
  const words = targets.flatMap(({ target, cleanup, cleanupNote }) => {
    if (cleanupNote !== null) return [colors.yellow(`${target}: ${cleanupNote}`)];
    return cleanup === null ? [] : [`${target}: ${cleanupText(cleanup)}`];
  });
  if (words.length === 0) return [];
  return [colors.bold("Cleanup"), ...words, ...(rows.length === 0 ? [] : table([CLEANUP_HEAD, ...rows])), ""];
}

function violationLines({ violations, check }: BenchTarget, colors: Colors): string[] {
  if (violations.length === 0) return [];
  return [
    ...violations.flatMap(({ invariant, statement, count, message, expected, actual }) => [
      `${colors.red(`✗ ${invariant}  ${counted(count, "violation")}`)}  ${statement}`,
      `    ${message}`,
      `    expected ${expected}`,
      `    found    ${actual}`,
    ]),
    `  all of them, with their attempts: ${check}`,
    "",
  ];
}

/** One row for each result, one column for each target. */
function sideBySide(targets: readonly BenchTarget[], colors: Colors): string[] {
  const names = [...new Set(targets.flatMap(({ classes }) => measuredIn(classes).map((one) => one.class)))];
  const rows = names.flatMap((name) => {
    const cells = (text: (one: ClassReport) => string): string[] =>
      targets.map(({ classes }) => {
        const found = measuredIn(classes).find((one) => one.class === name);
        return found === undefined ? NOTHING : text(found);
      });
    return [
      [`${name} p50`, ...cells((one) => absoluteText(one, "p50"))],
      ["  difference", ...cells((one) => differenceText(one, "p50"))],
      [`${name} p99`, ...cells((one) => absoluteText(one, "p99"))],
      ["  difference", ...cells((one) => differenceText(one, "p99"))],
      ["  statements", ...cells((one) => costText(one, "statements"))],
      ["  commits", ...cells((one) => costText(one, "commits"))],
    ].filter((row) => row.slice(1).some((cell) => cell !== NOTHING));
  });
  // A target without a baseline is compared with its own replays, so its differences are not the overhead of keys.
  const compared = ["compared with", ...targets.map(({ comparedWith }) => comparedWith)];
  return [colors.bold("Side by side"), ...table([["", ...targets.map(({ target }) => target)], compared, ...rows]), ""];
}

function thresholdLines({ thresholds }: BenchReport, colors: Colors): string[] {
  const marks = { met: colors.green("✓"), missed: colors.red("✗"), unknown: colors.yellow("?") };
  const lines = thresholds.map(
    ({ text, target, result, reason }) => `  ${marks[result]} ${text}  ${target}: ${reason}`,
  );
  return lines.length === 0 ? [] : [colors.bold("Thresholds"), ...lines, ""];
}

function summary(report: BenchReport, waited: Waited, colors: Colors): string[] {
  const { result, reasons, targets } = report;
  const paint = { pass: colors.green, fail: colors.red, inconclusive: colors.yellow, missed: colors.red }[result];
  const attempts = targets.reduce((sum, target) => sum + target.attempts, 0);
  return [
    ...targets.flatMap(heldRulesOf),
    ...reasons.map((reason) => colors.yellow(`because ${reason}`)),
    ...[...unseenIn(report), ...(result === "pass" ? [NO_PROOF] : [])].map((unseen) =>
      colors.yellow(`note: ${unseen}`),
    ),
    `${paint(colors.bold(result.toUpperCase()))}  ${countOf(attempts)} attempts recorded and judged in ${timeText(report, waited)}`,
  ];
}

/** The first column is aligned to the left, the others to the right. */
function table(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length)));
  return rows.map((row) =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join("  ")
      .trimEnd(),
  );
}
