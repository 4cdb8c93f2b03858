import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof, MAIN } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const FIRST = ["run", "target.yaml", "--quick", "--seed", "7"];
const NEXT = ["run", "target.yaml", "--resume"];
const env = { TELLER_TOKEN: "token-of-the-teller" };
const timeout = 400_000;

function resultsOf({ routes = [], invariants, scenarios }: Report) {
  const cells = routes.flatMap(({ cells = [] }) => cells);
  return {
    marks: cells.map(({ situation, state }) => `${situation} ${state}`),
    candidates: cells.map(({ candidates = [] }) => candidates.map(({ id, state }) => `${id} ${state}`).sort()),
    verdicts: [...invariants, ...scenarios].map(({ id, verdict }) => `${id} ${verdict}`).sort(),
  };
}

test("a run that goes on after a kill, Ctrl-C, and a budget has the results of a whole run", { timeout }, async () => {
  const target = studioTarget("released-lock", { BROKEN: "1", TOKEN: "${env:TELLER_TOKEN}" }, "teller");
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify({ ...target, contract: "strict" }) });
  const command = (...args: string[]) => idemproof(args, { directory, env });
  const read = (name: string) => readFile(join(directory, "reports", name), "utf8").catch(() => "");
  const stopAfter = async (saved: RegExp, signal: NodeJS.Signals, args: readonly string[]): Promise<void> => {
    const { length } = await read("latest/progress.ndjson");
    const child = spawn(process.execPath, [MAIN, ...args], {
      cwd: directory,
      env: { ...process.env, ...env },
      stdio: "ignore",
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const closed = once(child, "close");
    await expect
      .poll(async () => child.exitCode !== null || saved.test((await read("latest/progress.ndjson")).slice(length)), {
        timeout,
      })
      .toBe(true);
    expect(child.kill(signal), "the run has ended too early").toBe(true);
    await closed;
  };
  const whole = command(...FIRST, "--report-dir", "reports/whole");

  await stopAfter(/"isFailure":true.*\n/, "SIGKILL", FIRST);
  await appendFile(join(directory, "reports/latest/progress.ndjson"), '{"type":"rou');
  await stopAfter(/"part":"[^"]+","finishes"/, "SIGINT", NEXT);
  for (const name of ["summary.json", "report.md", "report.html"])
    expect(await read(`latest/${name}`)).toContain("run target.yaml --resume");
  expect((await command(...NEXT, "--budget", "6s")).stdout).toMatch(
    /To play the open trials.* run target.yaml --resume --quick --seed 7\n/,
  );
  const last = await command(...NEXT);

  expect(last.stderr).toMatch(/resuming the last run \(--quick --seed 7\): it keeps [1-9]/);
  expect([last.code, (await whole).code], last.stdout + last.stderr).toEqual([1, 1]);
  const expected = resultsOf(JSON.parse(await read("whole/report.json")));
  expect(resultsOf(JSON.parse(await read("latest/report.json")))).toEqual(expected);
  expect(resultsOf(JSON.parse((await command("check", "reports/latest", "--json")).stdout))).toEqual(expected);
  const findingsIn = async (folder: string) => {
    const { findings, resume } = JSON.parse(await read(`${folder}/summary.json`));
    return [resume, findings.map(({ id, statements }: Record<string, unknown>) => [id, statements])];
  };
  expect(await findingsIn("latest")).toEqual(await findingsIn("whole"));
  expect(await read("latest/progress.ndjson")).not.toContain(env.TELLER_TOKEN);
});
