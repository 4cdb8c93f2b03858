import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { writeJobSummary } from "./job-summary.ts";

afterEach(() => vi.unstubAllEnvs());

test("however many reports a step writes, its summary stays below the limit of GitHub and says where the rest is", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-summary-"));
  const file = join(directory, "summary.md");
  vi.stubEnv("GITHUB_STEP_SUMMARY", file);
  const report = `# ❌ orders: fail\n\n${"## A violation\n\n```sh\ncurl é\n```\n\n".repeat(8_000)}`;
  for (let count = 0; count < 8; count += 1) await writeJobSummary(report);
  const written = await readFile(file, "utf8");
  expect(Buffer.byteLength(written)).toBeLessThan(1_024_000);
  expect(written).toContain("All of it is in report.md of this run.");
  expect(written.match(/```/g)?.length).toBe(2 * (written.match(/curl/g)?.length ?? 0));
  await rm(directory, { recursive: true });
});
