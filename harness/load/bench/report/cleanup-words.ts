/** Texts and tables about latency during the cleanup of expired records. All report formats share them. */

import { counted } from "../../../report/reporters/counted.ts";
import { type Table, tableOf } from "../../../report/reporters/table.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import type { BenchTarget } from "./bench-report.ts";
import { millis } from "./bench-words.ts";
import type { CleanupReport, Tail } from "./cleanup-report.ts";

export function cleanupTable(targets: readonly BenchTarget[]): Table {
  const rows = targets.flatMap(({ target, cleanup }) =>
    cleanup === null
      ? []
      : [tailRow(`${target}, before`, cleanup.before), tailRow(`${target}, during cleanup`, cleanup.during)],
  );
  return tableOf(["first use", "samples", "over", "p50", "p99", "p99.9", "max"], rows);
}

export function cleanupText({ expired, removed, tookMs, rate, others }: CleanupReport): string {
  const gone =
    tookMs === null
      ? `${countOf(removed)} of them were removed before the wait ended`
      : `all were removed after ${seconds(tookMs)}`;
  const aside = others === 0 ? "" : `; ${counted(others, "request")} got an unexpected response or none`;
  return `${countOf(expired)} records expired at the same moment, with ${rate} first uses per second: ${gone}${aside}`;
}

function tailRow(name: string, { samples, ms, p50, p99, "p99.9": p999, max }: Tail): string[] {
  const micros = [p50, p99, p999, max].map((value) => (value === null ? NOTHING : millis(value)));
  return [name, countOf(samples), seconds(ms), ...micros];
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
