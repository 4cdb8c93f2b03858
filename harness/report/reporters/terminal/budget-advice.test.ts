import { expect, test } from "vitest";
import type { Report } from "../../report.ts";
import { obstacleLines } from "./terminal-summary.ts";

test("the advised budget includes a slow start", () => {
  const scenarios = [{ id: "journey", skipKind: "no-time" }];
  const report = { scenarios, routes: [{ leftMs: 70_000 }], durationMs: 55_000 } as unknown as Report;
  expect(obstacleLines(report, { waitedMs: 240_000 }).join()).toContain("--budget 6m");
});
