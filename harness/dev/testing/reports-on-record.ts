/** Stored reports of the first release, with fixed time and machine. Variants of its bench add the other results. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type BenchReport, type BenchTarget, benchSchema } from "../../load/bench/report/bench-report.ts";
import type { Report } from "../../report/report.ts";
import { format1Report } from "../../report/upgrade/report.ts";
import { PROJECT } from "./command.ts";

const KEPT = join(PROJECT, "harness", "dev", "testing", "fixtures", "format-1");
const STARTED_AT = "2026-12-01T00:00:00.000Z";

function jsonIn(...path: readonly string[]): object {
  return JSON.parse(readFileSync(join(KEPT, ...path), "utf8")) as object;
}

export function reportOnRecord(name: "pass" | "fail" | "inconclusive"): Report {
  return { ...format1Report.parse(jsonIn(name, "report.json")), startedAt: STARTED_AT, durationMs: 1_000 };
}

const passing: BenchReport = {
  ...benchSchema.parse(jsonIn("bench", "bench.json")),
  startedAt: STARTED_AT,
  durationMs: 20_000,
  machine: { processors: 2, model: "Any processor", memoryBytes: 2 ** 33, system: "Any system", node: "v20" },
};
const target = passing.targets[0] as BenchTarget;

const tail = { samples: 500, p50: 4_000, p99: 9_000, "p99.9": null, max: 12_000, ms: 10_000 };
const broken: BenchTarget = {
  ...target,
  target: "check-then-act",
  verdict: "fail",
  violations: [
    {
      invariant: "at-most-one-effect",
      statement: "An operation takes effect at most once",
      count: 2,
      message: "one operation took effect twice",
      expected: "at most 1 effect",
      actual: "2 effects in the database",
    },
  ],
  againHoldsZero: false,
  classes: target.classes.map((one) =>
    one.class === "replay"
      ? { ...one, strayed: 3, strayedAs: [{ status: 503, count: 3 }], unmeasured: 1, unanswered: 2, impossible: 4 }
      : one,
  ),
  costsNote: "the statements of other sessions are counted too",
  storage: null,
  storageNote: "the target file does not say how records are filled in (records.fill)",
  cleanup: {
    expired: 1_000,
    removed: 1_000,
    tookMs: 2_500,
    rate: 50,
    before: tail,
    during: { ...tail, p99: 30_000 },
    others: 1,
    isOverrun: false,
    lateMicros: 300,
  },
};

export const benchesOnRecord: Readonly<Record<"pass" | "fail" | "inconclusive", BenchReport>> = {
  pass: passing,
  fail: {
    ...passing,
    result: "fail",
    reasons: ["check-then-act breaks at-most-one-effect"],
    targets: [target, broken],
    thresholds: [
      { text: "first-use.p50.difference < 15ms", target: target.target, result: "met", reason: "1.70 ms" },
      { text: "first-use.p50.difference < 1ms", target: target.target, result: "missed", reason: "1.70 ms" },
      { text: "replay.p99 < 5ms", target: broken.target, result: "unknown", reason: "too few samples" },
    ],
  },
  inconclusive: {
    ...passing,
    result: "inconclusive",
    reasons: ["the generator started requests late by 12.00 ms (p99), more than 5.00 ms"],
    targets: [
      {
        ...target,
        verdict: "inconclusive",
        booksNote: "insert-and-catch has no effects query, so duplicate effects were not checked",
        classes: target.classes.map((one) => ({ ...one, left: "no request got a response", figures: [], curve: [] })),
        storage: null,
        storageNote: "the target file names no key records (records)",
      },
    ],
  },
};
