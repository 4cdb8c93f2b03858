// @module-tag toxiproxy

import { appendFile, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withTexts } from "../../../../dev/mutants/mutations.ts";
import { readService } from "../../../../dev/mutants/service.ts";
import { idemproof, PROJECT } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../../report/report.ts";
import { singleQuestions } from "../../../../report/reporters/questions.ts";

const { files, defects = {} } = readService("gym");
const CORRECT = files["server.mjs"] ?? "";
const BROKEN = Object.values(defects).reduce((code, { edits }) => withTexts(code, edits, "server.mjs"), CORRECT);
const TARGET = `name: gym
start:
  command: exec node server.mjs
  env: { PORT: "\${port}", DATABASE_URL: "\${postgres}", BILLING_URL: "\${dependency.billing}" }
  ready: GET /health
dependencies:
  billing:
    key: { header: Idempotency-Key }
    respond: { "POST /*": { body: { id: "\${id}" } }, "GET /payments/*": { body: { status: pending } } }
journeys.smoke: { command: node smoke.mjs, environments: 1 }
journeys.smoke.lostWebhook.POST /members/:id/pass: recovers
`;

test("defects without a race or a fault ask, fail after the answers, and pass once repaired", {
  timeout: 600_000,
}, async () => {
  const directory = await temporaryFiles({ ...files, "server.mjs": BROKEN, "target.yaml": TARGET });
  await symlink(join(PROJECT, "node_modules"), join(directory, "node_modules"));
  const run = () =>
    idemproof(["run", "target.yaml", "--quick", "--only", "same-fact,out-of-order", "--except", "race"], { directory });

  const first = await run();
  expect(first.stdout).toMatch(/✗ POST \/members\/:id\/pass: .* even after 4 h/);
  const { weakEvidence = [] }: Report = JSON.parse(
    await readFile(join(directory, "reports/latest/report.json"), "utf8"),
  );
  const answers = [
    ...new Set(singleQuestions(weakEvidence).flatMap(({ choices = [] }) => choices[0]?.line ?? [])),
  ].sort();
  expect(answers.map((line) => line.replace("journeys.smoke.", ""))).toEqual([
    "equalEffects.POST /members/:id/pass: once",
    "equalEffects.POST /rentals/:id/pickup: once",
    "equalEffects.POST /webhooks/contracts: once",
    "equalEffects.POST /webhooks/deposits: once",
    "routes.POST /classes/:id/seats: once",
    "routes.POST /fines/:id/pay: once per :id",
    "routes.POST /games: once",
    "routes.POST /invoices/:id/pay: once per :id",
    "routes.POST /members/:id/letters: once",
    "routes.POST /members/:id/pause: allowed",
    "routes.POST /webhooks/cards: once",
    "routes.POST /webhooks/deposits: once per data/payment",
  ]);

  await appendFile(join(directory, "target.yaml"), answers.join("\n"));
  const answered = await run();
  expect(answered.stdout).not.toContain("question:");
  for (const words of [
    "3 equal calls",
    "has the key of the first one",
    "/fines/:id/pay",
    "towels.stock by -4",
    "two kinds of event",
    "/games",
    "cards.status is `usable`",
    "twice, by 6000",
    "another sender",
    "/seats",
    "/letters",
    "/invoices/:id/pay",
    "the same data/payment",
  ])
    expect(answered.stdout.match(/^✗.*/gm)?.join("\n")).toContain(words);

  await writeFile(join(directory, "server.mjs"), CORRECT);
  const repaired = await run();
  expect(repaired.code, repaired.stdout + repaired.stderr).toBe(0);
});
