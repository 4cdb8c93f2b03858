// @module-tag toxiproxy
import { appendFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";
import { singleQuestions } from "../report/reporters/questions.ts";

const LIMIT = { timeout: 600_000 };
const BANK = { key: { header: "Idempotency-Key" }, respond: { "POST /einzug": { body: { id: "${id}" } } } };
const CASES = [
  {
    steps: "lage,antwort",
    flags: ["--only", "race"],
    failed: [],
    asked: ["antwort", "lage"],
    later: ["auftrag", "lage"],
  },
  {
    steps: "siegel,laden,stempel,termin,kauf,stapel,konto",
    flags: ["--only", "same-fact,equal-spellings,declined-charge,same-key-other-caller", "--except", "race"],
    failed: ["konto", "stapel"],
    asked: ["einzug", "laden", "siegel", "stempel", "termin"],
    later: ["kauf", "konto", "laden", "siegel", "stapel", "stempel", "termin"],
  },
  {
    steps: "abruf,miete,pacht,beleg,preis,zettel",
    flags: ["--only", "retry-after-answer,same-fact,declined-charge,same-key-other-caller", "--except", "race"],
    failed: ["pacht"],
    asked: ["beleg", "einzug", "preis", "x-wer", "zettel"],
    later: ["abruf", "beleg", "miete", "pacht", "preis", "zettel"],
  },
];

function kiosk(steps: string, env = {}): Promise<string> {
  const target = studioTarget(steps, { KIOSK_PHRASE: "only-for-this-test", ...env }, "kiosk");
  const journeys = { smoke: { ...target.journeys.smoke, environments: 1 } };
  return temporaryFiles({
    "target.yaml": stringify({ ...target, journeys, dependencies: { ...target.dependencies, bank: BANK } }),
  });
}

const run = (directory: string, flags: readonly string[]) =>
  idemproof(["run", "target.yaml", "--quick", ...flags], { directory });
const pathsIn = (lines: readonly string[] | null) =>
  [...new Set(lines?.map((line) => /(?:\/|userHeaders\.)([\w-]+)/.exec(line)?.[1]))].sort();
const failedIn = (output: string) => pathsIn(output.match(/^ +✗ POST.*/gm));

test.for(CASES)("the defects of $steps fail, or ask and fail after the answer", LIMIT, async (one) => {
  const directory = await kiosk(one.steps, { BROKEN: "1" });
  const { stdout, stderr } = await run(directory, one.flags);
  const report: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
  const answers = singleQuestions(report.weakEvidence).flatMap(({ choices }) => choices[0]?.line ?? []);
  expect([failedIn(stdout), pathsIn(answers)], stdout + stderr).toEqual([one.failed, one.asked]);
  await appendFile(join(directory, "target.yaml"), answers.join("\n"));
  const answered = await run(directory, one.flags);
  expect(failedIn(answered.stdout), answered.stdout + answered.stderr).toEqual(expect.arrayContaining(one.later));
});

test.for(CASES)("the repaired $steps pass without a question", LIMIT, async ({ steps, flags }) => {
  const { code, stdout, stderr } = await run(await kiosk(steps), flags);
  expect(code, stdout + stderr).toBe(0);
});
