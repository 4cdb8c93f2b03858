// @module-tag toxiproxy
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const LIMIT = { timeout: 600_000 };
const ERRORS = ["--only", "each-write-refused"];
const ORDER_AND_STATES = ["--only", "out-of-order,same-fact,each-field-changed"];

async function run(steps: string, flags: readonly string[], { env = {}, settings = {} } = {}) {
  const target = studioTarget(steps, env, "courier");
  const journeys = { smoke: { ...target.journeys.smoke, environments: 1, ...settings } };
  const directory = await temporaryFiles({ "target.yaml": stringify({ ...target, journeys }) });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", ...flags], { directory });
  return {
    code,
    questions: stdout.match(/(?<=^question: ).*(?= {2}\[\d+\]$)/gm)?.sort() ?? [],
    output: stdout + stderr,
  };
}

test("a task under any name may leave its work for the next run, and a user's request may not", LIMIT, async () => {
  const flags = [...ERRORS, "--route", "/takt"];
  const task = await run("takt", flags);
  expect(task.code, task.output).toBe(0);
  const ofUser = await run("takt", flags, { settings: { sentBy: { "POST /takt": "client" } } });
  expect(ofUser.code, ofUser.output).toBe(1);
});

test("the name of a task alone makes no pass", LIMIT, async () => {
  const { code, questions, output } = await run("sync", [...ERRORS, "--route", "/sync"]);
  expect([code, questions], output).toEqual([3, [expect.stringContaining("only its name says that POST /sync")]]);
});

test("five defects behind misleading names each raise a question", LIMIT, async () => {
  const { questions, output } = await run("takt,kisten,bons,einwurf,kurs", ORDER_AND_STATES, { env: { BROKEN: "1" } });
  expect(questions, output).toEqual([
    expect.stringMatching(/^POST \/bons\/:id: .* although bons.last_used_at is set/),
    expect.stringContaining("POST /einwurf ignores another `wert` under a used `zahl`"),
    "a repeat runs again on 2 routes. Is that a bug?",
    expect.stringContaining("if PUT /kisten/:id arrives after"),
  ]);
  expect(output.match(/(?<=^ +POST )\S+(?= +there is one more)/gm)?.sort()).toEqual(["/kurs", "/takt"]);
});

test("the repaired routes pass without a question", LIMIT, async () => {
  const { code, output } = await run("kisten,bons,kurs", ORDER_AND_STATES);
  expect(code, output).toBe(0);
});
