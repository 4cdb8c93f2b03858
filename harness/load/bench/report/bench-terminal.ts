/**
 * Formats a bench report for the terminal: the summary, then each target or one table of routes, and the result last.
 */

import pc from "picocolors";
import { counted } from "../../../report/reporters/counted.ts";
import { printable } from "../../../report/reporters/printable.ts";
import { aligned } from "../../../report/reporters/terminal/aligned.ts";
import { timeText, type Waited } from "../../../report/reporters/terminal/last-line.ts";
import type { Colors } from "../../../report/reporters/terminal/terminal-style.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import { answerOf } from "./answer.ts";
import type { BenchReport, BenchTarget, ClassReport } from "./bench-report.ts";
import {
  absoluteText,
  costText,
  differenceText,
  firstOfEach,
  generatorText,
  hasRoutes,
  heldRulesOf,
  loadText,
  measuredIn,
  nameOf,
  notesOf,
  rateText,
  ratioText,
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
import {
  diskTexts,
  projectionTable,
  recordText,
  sizeTable,
  storageRemarks,
  volumeAndOptionsText,
} from "./storage-words.ts";

interface View extends Waited {
  /** Leaves out how the bench measured, and what it did not measure. `--verbose` and the page have that. */
  readonly isBrief?: boolean;
}

export function benchTerminal(given: BenchReport, color: boolean, view: View = {}): string {
  const report = printable(given);
  const colors = pc.createColors(color);
  const { targets } = report;
  const { isBrief = false } = view;
  const [headline, ...sentences] = answerOf(report);
  const lines = [
    [colors.bold(headline), ...sentences].join(" "),
    "",
    `${colors.bold("idemproof bench")}  ${isBrief ? rateText(report) : loadText(report)}`,
    ...(isBrief ? [] : [colors.dim(generatorText(report))]),
    "",
    ...(hasRoutes(targets)
      ? routeLines(report, colors)
      : targets.flatMap((one) => targetLines(one, report, colors, isBrief))),
    ...cleanupLines(targets, colors),
    ...(targets.length > 1 && !hasRoutes(targets) ? sideBySide(targets, colors) : []),
    ...thresholdLines(report, colors),
    ...summary(report, view, colors),
  ];
  return `${lines.join("\n")}\n`;
}

function routeLines(report: BenchReport, colors: Colors): string[] {
  const { targets } = report;
  const remarks = targets.flatMap((target) =>
    [...asideNotes(target), ...priceRemarks(target)].map((text) =>
      colors.yellow(`  ${nameOf(target, targets)}: ${text}`),
    ),
  );
  return [
    ...aligned(routeTable(targets)),
    colors.dim(ROUTE_UNITS),
    ...remarks,
    "",
    ...diskLines(report, colors),
    ...firstOfEach(targets).flatMap((target) => violationLines(target, colors)),
  ];
}

function diskLines(report: BenchReport, colors: Colors): string[] {
  const [volume, ...sizes] = diskTexts(report);
  return volume === undefined ? [] : [colors.dim(volume), ...sizes.map((text) => `  ${text}`), ""];
}

function targetLines(target: BenchTarget, report: BenchReport, colors: Colors, isBrief: boolean): string[] {
  // The brief view shows only differences to the baseline. One to a replay could be misread as the cost of a key.
  const compares = !isBrief || target.comparedWith === "baseline";
  const units = compares ? `; differences to ${target.comparedWith}, with 95 % intervals` : "";
  const rows = measuredIn(target.classes).flatMap((one) => classRows(one).slice(0, isBrief ? 1 + Number(compares) : 3));
  // If the user gave a volume, show its disk usage, or the reason why it was not measured.
  const isDiskBrief = isBrief && (target.storage !== null || report.volume.isAssumed);
  const hasGaps = !isBrief || report.result === "inconclusive";
  return [
    `${colors.bold(target.target)}  ${target.operation}; latency in milliseconds${units}`,
    ...aligned([LATENCY_HEAD, ...rows]),
    ...asideNotes(target).map((note) => colors.yellow(`  ${note}`)),
    ...(hasGaps ? unmeasuredNotes(target) : []).map((note) => colors.dim(`  ${note}`)),
    ...againNotes(target).map((note) => `  ${note}`),
    "",
    ...costLines(target, colors),
    ...priceLines(target, colors, isBrief),
    ...(isDiskBrief
      ? diskLines({ ...report, targets: [target] }, colors)
      : storageLines(target, report.volume, colors)),
    ...violationLines(target, colors),
  ];
}

function classRows(one: ClassReport): string[][] {
  if (!hasDifference(one)) return [latencyRow(one)];
  return [
    latencyRow(one),
    ["  difference", "", ...quantileCells(one, differenceText)],
    ["  ratio", "", ...quantileCells(one, ratioText)],
  ];
}

function costLines(target: BenchTarget, colors: Colors): string[] {
  const costs = aligned(costTable(target));
  return [
    ...(target.costsNote === null ? [] : [colors.yellow(target.costsNote)]),
    ...(costs.length === 0 ? [] : [colors.dim(`cost of one request, ${countedText(target)}`), ...costs]),
    "",
  ];
}

function priceLines(target: BenchTarget, colors: Colors, isBrief: boolean): string[] {
  const { price } = target;
  const lines = [
    ...(price && !isBrief ? [colors.dim(priceText(price)), ...aligned(priceTable(price))] : []),
    ...priceRemarks(target).map(colors.yellow),
  ];
  return lines.length === 0 ? [] : [...lines, ""];
}

function storageLines({ storage, storageNote }: BenchTarget, volume: BenchReport["volume"], colors: Colors): string[] {
  if (storage === null) return [colors.yellow(storageNote ?? ""), ""];
  return [
    colors.dim(recordText(storage)),
    ...aligned(sizeTable(storage)),
    colors.dim(volumeAndOptionsText(volume)),
    ...aligned(projectionTable(storage)),
    ...storageRemarks(storage).map((remark) => `  ${remark}`),
    "",
  ];
}

function cleanupLines(targets: readonly BenchTarget[], colors: Colors): string[] {
  const words = targets.flatMap(({ target, cleanup, cleanupNote }) => {
    if (cleanupNote !== null) return [colors.yellow(`${target}: ${cleanupNote}`)];
    return cleanup === null ? [] : [`${target}: ${cleanupText(cleanup)}`];
  });
  if (words.length === 0) return [];
  return [colors.bold("Cleanup"), ...words, ...aligned(cleanupTable(targets)), ""];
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
    `  to see the requests: ${check}`,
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
  const head = ["", ...targets.map(({ target }) => target)];
  return [colors.bold("Side by side"), ...aligned([head, compared, ...rows]), ""];
}

function thresholdLines({ thresholds }: BenchReport, colors: Colors): string[] {
  const marks = { met: colors.green("✓"), missed: colors.red("✗"), unknown: colors.yellow("?") };
  const lines = thresholds.map(
    ({ text, target, result, reason }) => `  ${marks[result]} ${text}  ${target}: ${reason}`,
  );
  return lines.length === 0 ? [] : [colors.bold("Thresholds"), ...lines, ""];
}

function summary(report: BenchReport, view: View, colors: Colors): string[] {
  const { result, reasons, targets } = report;
  const paint = { pass: colors.green, fail: colors.red, inconclusive: colors.yellow, missed: colors.red }[result];
  const attempts = targets.reduce((sum, target) => sum + target.attempts, 0);
  return [
    ...targets.flatMap(heldRulesOf),
    ...reasons.map((reason) => colors.yellow(`because ${reason}`)),
    ...notesOf(report, view.isBrief).map((note) => colors.yellow(`note: ${note}`)),
    `${paint(colors.bold(result.toUpperCase()))}  ${countOf(attempts)} requests checked in ${timeText(report, view)}`,
  ];
}
