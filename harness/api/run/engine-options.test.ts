import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../../dev/testing/command.ts";
import { expectValidCommands } from "../../dev/testing/printed-commands.ts";
import { commandAgain } from "../../model/run/command-again.ts";
import { partsAt } from "../target/target-parts.ts";
import { type EngineChoices, engineOptionsOf } from "./engine-options.ts";
import { sizeOf } from "./run-size.ts";

const WALLET = join(PROJECT, "targets/examples/wallet/target.yaml");

async function optionsOf(choices: EngineChoices) {
  const [part] = await partsAt(WALLET);
  const { signal } = new AbortController();
  const setting = { size: sizeOf({}), directory: "reports", signal, progress: { step() {}, scenario() {} } };
  return engineOptionsOf(part, choices, setting);
}

test("the command that tests a route again compares with the same base", async () => {
  expect((await optionsOf({ against: "origin/main" })).command).toMatch(/ --against origin\/main$/);
  expect((await optionsOf({})).command).not.toContain("--against");
});

test("the command that repeats a run has each option that decides its trials or its verdict", async () => {
  const ofVerdict = { allowHost: ["api.invalid"], timeoutMs: 30_000, known: ["my known.json"], failOnLimits: true };
  const narrowing = { since: "main", route: "POST /o'clock", only: ["race"], except: ["fuzz"] };
  const options = await optionsOf({ ...ofVerdict, ...narrowing });
  expect(await expectValidCommands(commandAgain({ ...options, seed: 7 }))).toEqual([
    ...["run", WALLET, "--allow-host", "api.invalid", "--timeout", "30000", "--known", "my known.json"],
    ...["--fail-on-limits", "--seed", "7", "--since", "main", "--route", "POST /o'clock"],
    ...["--only", "race", "--except", "fuzz"],
  ]);
  expect(options.command, "the command for one failure adds its own").not.toMatch(/--route|--only/);
});

test("the command that replays a failure reaches the same servers", async () => {
  const { recipe } = await optionsOf({ allowHost: ["api.invalid"], database: { kind: "container" } });
  expect(recipe?.command).toMatch(/ again \S*report.json --allow-host api.invalid --database container$/);
});
