import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/jobs-server.js");

async function runAmongJobs(name: "correct" | "broken") {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-learn-statements-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeTargetFolder(directory, {
    name,
    start: {
      command: `exec ${process.execPath} ${SERVER} ${name}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
    },
    operations: {
      capture: {
        setup: { payment: { request: { path: "/payments" }, value: "/id" } },
        request: { method: "POST", path: "/payments/${payment}/capture" },
      },
    },
    contract: { extends: "neutral" },
    effects: { sql: "select payment as operation from captures", on: "postgres" },
  });
  const args = ["run", ".", "--quick", "--json", "--only", "each-write-refused", "--report-dir", "report"];
  const report = JSON.parse((await idemproof(args, { directory })).stdout) as Report;
  const history = await readFile(join(directory, "report", "history.ndjson"), "utf8");
  const places = [...history.matchAll(/"struck":"([^"]+)"/g)].map(([, place]) => place);
  return { report, places, writes: JSON.parse(history.slice(0, history.indexOf("\n"))).run.endpoints.capture.writes };
}

test("statements with inline values or a serial id are recognised, and background jobs absorb no fault", async () => {
  const { report, places, writes } = await runAmongJobs("correct");
  expect(writes).toMatchObject([{ isEffect: true }, { hasKey: true }]);
  const refused = ["an insert into captures", "an insert into keys", "a commit, after a write to captures"];
  const deadlocked = ["`insert into captures` in postgres", "`insert into keys` in postgres"];
  // Each fault appears twice, because it hits an operation and its twin operation.
  expect(places).toEqual([...refused, ...deadlocked].flatMap((place) => [place, place]));
  expect(report.verdict).toBe("pass");
});

test("a key that is stored after the effect is found among background jobs", async () => {
  const { report } = await runAmongJobs("broken");
  expect(report.invariants.find(({ id }) => id === "at-most-one-effect")?.verdict).toBe("fail");
});
