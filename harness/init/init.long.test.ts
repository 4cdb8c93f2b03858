import { appendFile, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-init-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const REQUEST = [
  ...["--request", "POST /orders", "--header", "authorization: Bearer alice-token"],
  ...["--body", '{"amount":1999,"currency":"usd","item":"book","reference":"one"}'],
];

test.each([
  ["reference/server.js", 0],
  ["zoo/check-then-act/server.js", 1],
])(
  "init --operations describes %s, and a run accepts the file without an edit",
  async (server, code) => {
    const output = join(directory, server.replaceAll("/", "-"), "..", `${code}.yaml`);
    const start = `exec ${process.execPath} ${join(PROJECT, "dist", "targets", server)}`;
    const written = await idemproof([
      "init",
      "--start",
      start,
      "--env",
      "CALLERS=alice-token=alice",
      ...REQUEST,
      "--operations",
      "--yes",
      "--output",
      output,
    ]);
    expect(written.code, written.stderr).toBe(0);
    const text = await readFile(output, "utf8");
    expect(text).toMatch(/^ {2}undecided: inconclusive/m);
    expect(text).not.toContain("effects:");
    expect(text + written.stdout + written.stderr).not.toContain("alice-token");
    expect(written.stderr).toContain("set IDEMPROOF_AUTH_TOKEN to");
    const env = { IDEMPROOF_AUTH_TOKEN: "alice-token" };
    const ran = await idemproof(
      [
        "run",
        output,
        "--quick",
        "--only",
        "duplicates-at-once,retry-after-answer",
        "--report-dir",
        join(directory, `run-${code}`),
      ],
      { env },
    );
    expect(ran.code, ran.stdout).toBe(code);
    const page = async () =>
      (await idemproof(["contract", output, "--report", join(directory, `run-${code}`)], { env })).stdout;
    expect(await page()).toContain(`never executes the operation again. ${code === 0 ? "✓" : "✗"}`);
    await appendFile(output, "patienceMs: 5000\n");
    expect(await page()).not.toContain("✓");
  },
  // The timeout is long, because the test starts five commands and shares the CPU with the load tests.
  300_000,
);
