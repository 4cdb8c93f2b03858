import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { writeTargetFolder } from "../dev/testing/target-folder.ts";
import type { Report } from "../report/report.ts";

const SERVER = join(import.meta.dirname, "../dev/testing/job-server.js");
const FAILED_CALLS = "run --quick --only late-calls-fail";
const NO_FAULT = "run --quick --only distinct-keys-at-once,retry-after-answer";
const LOAD = "load --rate 15 --duration 2 --lateness 60s";

const directory = await mkdtemp(join(tmpdir(), "idemproof-late-calls-"));
afterAll(() => rm(directory, { recursive: true, force: true }));
let count = 0;

async function tested(command: string, env: Record<string, string>) {
  const folder = await writeTargetFolder(join(directory, String(++count)), {
    start: {
      command: `exec ${process.execPath} ${SERVER}`,
      env: { PORT: "${port}", DEPENDENCY: "${dependency.mail}", ...env },
    },
    contract: { extends: "neutral", replay: { body: "verbatim" }, fingerprint: "none" },
    // The orders are in the server's memory, so only its responses and mails can be judged.
    effects: undefined,
    tables: { undecided: "warn" },
    dependencies: { mail: { respond: { "POST /*": { status: 202, body: {} } } } },
  });
  const reports = join(folder, "reports");
  const { code, stdout, stderr } = await idemproof([...command.split(" "), folder, "--report-dir", reports]);
  return { code, text: `${stderr}${stdout}`, reports };
}

describe.concurrent.each([{ NAMES: "yes" }, { NAMES: "no" }])(
  "mails of a job, names: $NAMES",
  { timeout: 240_000 },
  (env) => {
    test("a job that starts over after a failed mail fails, and is not called a payment", async () => {
      const { code, text, reports } = await tested(FAILED_CALLS, { ...env, DEFECT: "starts-over" });
      expect(code, text).toBe(1);
      expect(text).toContain("record each call that has succeeded");
      expect(text).not.toMatch(/payment|charge/i);
      expect((await idemproof(["check", join(reports, "history.ndjson")])).code).toBe(1);
    });

    test("a job that records each mail passes, also beside a heartbeat", async () => {
      const { code, text, reports } = await tested(FAILED_CALLS, { ...env, POLL_MS: "700", HEARTBEAT_MS: "2500" });
      expect(code, text).toBe(0);
      const report: Report = JSON.parse(await readFile(join(reports, "report.json"), "utf8"));
      expect(report.scenarios).toMatchObject([{ id: "late-calls-fail", verdict: "pass" }]);
    });

    test.each([NO_FAULT, LOAD])("a lost job fails: %s", async (command) => {
      const { code, text } = await tested(command, { ...env, DEFECT: "drops" });
      expect(code, text).toBe(1);
      expect(text).toContain("acknowledged-effect-exists");
    });

    test.each([NO_FAULT, LOAD])("a worker with a backlog loses nothing: %s", async (command) => {
      const { code, text } = await tested(command, { ...env, POLL_MS: "300", BATCH: "2" });
      expect(code, text).toBe(0);
      expect(text).not.toContain("not decided");
    });
  },
);
