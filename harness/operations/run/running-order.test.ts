import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { serving, stageAt } from "../../dev/testing/stage.ts";
import { readHistory } from "../../history/read-history.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { runAll, type ScenarioWatch } from "./running-order.ts";

const QUICK = { seed: 1, rounds: 1, samples: 1, concurrency: 2, takesTurns: true };

function scenario(id: string, facts: Partial<Scenario> = {}): Scenario {
  const attempts = [{ operation: "one", endpoint: "create", caller: "alice" }];
  return { id, title: id, requirement: "", exercises: [], plan: () => [{ do: "send", attempts }], ...facts };
}

/** For each scenario of a quick run: why it was not run, or null. The run is interrupted when `lastId` begins. */
async function skipsOf(
  scenarios: readonly Scenario[],
  lastId?: string,
  watch?: ScenarioWatch,
): Promise<Record<string, string | null>> {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-running-order-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, "history.ndjson");
  {
    await using server = await serving((_, respond) => respond({}));
    await using stage = await stageAt(server.url, null, path);
    const stop = new AbortController();
    const playing = runAll(
      [{ ...stage, signal: stop.signal }],
      scenarios,
      QUICK,
      {
        step: () => undefined,
        scenario: (_, total, title) => {
          expect(total).toBe(scenarios.length);
          if (title === lastId) stop.abort();
        },
      },
      undefined,
      watch,
    );
    await (lastId === undefined ? playing : expect(playing).rejects.toThrow("aborted"));
  }
  const history = await readHistory(path);
  return Object.fromEntries(history.scenarios.map(({ scenario: { id, skipped } }) => [id, skipped]));
}

const long = scenario("long", { isLong: true });

test("a quick run has the core, and names what it left out", async () => {
  const core = scenario("core", { isLong: true, isCore: () => true });
  expect(await skipsOf([long, core])).toEqual({ long: expect.stringContaining("--quick"), core: null });
});

test("a quick run does not miss Toxiproxy for a scenario that it leaves out", async () => {
  const linked = scenario("linked", { isLong: true, plan: () => ({ lacking: "no Toxiproxy" }) });
  expect(await skipsOf([linked, scenario("plain")])).toEqual({
    linked: expect.stringContaining("--quick"),
    plain: null,
  });
});

test("a scenario outside the core can be replayed with the settings of a quick run", async () => {
  expect(await skipsOf([long])).toEqual({ long: null });
});

test("scenarios that an interrupted run did not reach stay in its total", async () => {
  expect(await skipsOf([scenario("first"), scenario("second")], "first")).toEqual({
    first: null,
    second: "left out, because the run ended early",
  });
});

test("scenarios with a higher yield run first", async () => {
  const skips = await skipsOf([scenario("plain"), scenario("rich", { yield: 2 }), scenario("poor", { yield: 1 })]);
  expect(Object.keys(skips)).toEqual(["rich", "poor", "plain"]);
});

test("with --bail, a scenario of high yield ends the run before a background scenario begins", async () => {
  const bail = new AbortController();
  const watch = { bail: bail.signal, after: async () => bail.abort() };
  const scenarios = [scenario("background", { isBackground: true }), scenario("rich", { yield: 50 })];
  expect(await skipsOf(scenarios, undefined, watch)).toEqual({
    rich: null,
    background: expect.stringContaining("--bail"),
  });
});

test("among four faulty environments, one begins with the network faults, and the others with the longest", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-running-order-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const path = join(directory, "history.ndjson");
  const waiting = (id: string, ms: number, facts: Partial<Scenario> = { isLong: true }) =>
    scenario(id, { faulty: true, plan: () => [{ do: "wait", ms }], ...facts });
  const scenarios = [
    waiting("brief", 1),
    waiting("longer", 2),
    waiting("longest", 3),
    waiting("network", 1, { isLong: true, usesLinks: true }),
    waiting("interleavings", 1, { usesStoreProxy: true }),
  ];
  {
    await using server = await serving((_, respond) => respond({}));
    await using stage = await stageAt(server.url, null, path);
    const faulty = ([1, 2, 3, 4] as const).map((number) => ({ ...stage, name: `faulty-${number}` as const }));
    await runAll([stage, ...faulty], scenarios, { ...QUICK, takesTurns: false }, { step() {}, scenario() {} });
  }
  const { scenarios: played } = await readHistory(path);
  expect(played.map(({ scenario: { id } }) => id)).toEqual(["network", "interleavings", "longest", "longer", "brief"]);
});
