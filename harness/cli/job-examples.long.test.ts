/** Each example with a job must pass the scenario that catches its broken copy in the zoo. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";

const EXAMPLES = [
  { name: "pg-boss", only: "work-slow-commit", tags: [] },
  { name: "bullmq", only: "late-calls-fail", tags: ["redis"] },
  { name: "celery", only: "work-killed", tags: ["python", "redis"] },
  { name: "kafka", only: "work-killed", tags: ["maven"] },
];

for (const { name, only, tags } of EXAMPLES) {
  test(`the example for ${name} passes ${only}`, { tags, timeout: 600_000 }, async () => {
    const folder = await mkdtemp(join(tmpdir(), "idemproof-job-example-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const target = join("targets", "examples", "jobs", name);
    const { code, stdout, stderr } = await idemproof([
      "run",
      target,
      "--quick",
      "--only",
      only,
      "--report-dir",
      folder,
    ]);
    expect(code, `${stderr}${stdout}`).toBe(0);
    expect(stdout).toMatch(/✓ duplicate effects.*✓ lost effects/s);
  });
}
