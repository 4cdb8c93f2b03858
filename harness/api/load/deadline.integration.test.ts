import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { writeLimitedTarget } from "../../dev/testing/limited-target.ts";
import { mergedLoad } from "../../load/merged-load.ts";
import { loadTerminal } from "../../load/report/load-terminal.ts";
import { readTarget } from "../../target-file/target-file.ts";
import type { LoadChoices } from "./load-choices.ts";
import { loadTarget } from "./load-target.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-deadline-"));
afterAll(() => rm(directory, { recursive: true, force: true }));
let count = 0;

/** With these settings, the service needs 50 s to handle two seconds of traffic. */
const QUEUES = { SLOTS: "1", WORK_MS: "250" };

interface Course {
  /** The test simulates Ctrl-C when a progress line matches this pattern. */
  readonly interruptAt?: RegExp;
  readonly endsWithinMs?: number;
}

async function loaded(env: Record<string, string>, given: Partial<LoadChoices> = {}, course: Course = {}) {
  const { interruptAt, endsWithinMs = 8_000 } = course;
  const folder = await writeLimitedTarget(join(directory, String(++count)), env);
  const reportDir = join(folder, "reports");
  const choices = { rate: 100, durationMs: 2_000, timeoutMs: 500, latenessMs: 60_000, reportDir, ...given };
  const interruption = new AbortController();
  const lines: string[] = [];
  const step = (line: string): void => {
    lines.push(line);
    if (interruptAt?.test(line)) interruption.abort();
  };
  const report = await loadTarget([{ target: await readTarget(folder) }], [], choices, {
    signal: interruption.signal,
    progress: { step, scenario: () => undefined },
    ...(interruptAt === undefined && { endsWithinMs }),
  });
  return {
    report,
    gaps: report.judged.gaps.join("\n"),
    lines,
    file: (name: string) => readFile(join(reportDir, name), "utf8"),
  };
}

describe.concurrent("the deadline of a load", () => {
  test("takes no effect for lost that waits in a queue without limit", async () => {
    const { report, gaps, lines } = await loaded({ ...QUEUES, DEFECT: "responds-early" });
    expect(report).toMatchObject({ result: "inconclusive", ending: "done", violations: [] });
    expect(gaps).toMatch(
      /\d+ operations from 0 s to \d+ s were not checked for late effects: .* when the time was over/,
    );
    expect(gaps).toMatch(/\d+ acknowledged operations had no effect at the last look/);
    expect(lines).toContainEqual(expect.stringMatching(/^judging: .* \(at most \d+ s more\)$/));
  });

  test("keeps the duplicates of such a service, and every view names what was not judged", async () => {
    // Unresolved keys keep their window open until the wait for the service ends. Judging then takes a few more
    // seconds.
    const env = { SLOTS: "1", DEFECT: "lease-ends" };
    const { report, gaps, file } = await loaded(env, { durationMs: 3_000 }, { endsWithinMs: 20_000 });
    expect(report.violations[0]?.harm, gaps).toBe("twice");
    expect(gaps).toMatch(
      /operations? (at|from \d+ s to) \d+ s (was|were) not followed to the end: .* when the time was over/,
    );
    const merged = loadTerminal(mergedLoad([report], []), false, String);
    for (const view of [loadTerminal(report, false, String), merged, await file("load.html"), await file("load.md")])
      expect(view).toContain(report.judged.gaps[0]);
  });

  test("names the operations that a slow query left unjudged, and keeps their requests", async () => {
    const { report, gaps, file } = await loaded({ DEFECT: "slow-ledger" }, { rate: 15 });
    expect(report).toMatchObject({ result: "inconclusive", judged: { operations: 0 } });
    expect(gaps).toMatch(/^\d+ operations from 0 s to \d+ s were not judged: the judge was still reading `effects`/);
    expect(await file("windows/000001/history.ndjson")).toContain('"type":"completed"');
  });

  test.each([
    [/^starting/, /^$/],
    [/^waiting for responses/, /were not followed to the end: .* when the load was interrupted/],
  ])("Ctrl-C at %s does not wait for clients with a long timeout, and writes the reports", async (line, gap) => {
    const { report, gaps, file } = await loaded(QUEUES, { timeoutMs: 600_000 }, { interruptAt: line });
    expect(report).toMatchObject({ result: "inconclusive", ending: "interrupted", violations: [] });
    expect(gaps).toMatch(gap);
    expect(await file("load.html")).toContain("Interrupted");
  });
});
