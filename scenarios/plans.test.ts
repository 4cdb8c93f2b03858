import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadScenarios } from "../harness/api/scenarios.ts";
import { PROJECT } from "../harness/dev/testing/command.ts";
import {
  contextFor,
  poorerTargets,
  poorTarget,
  richTarget,
  smallTarget,
  type TargetFacts,
} from "../harness/dev/testing/plan-contexts.ts";
import { mistakesIn } from "../harness/dev/testing/plan-mistakes.ts";
import { planText } from "../harness/dev/testing/plan-text.ts";
import { neutral } from "../harness/model/contracts/neutral.ts";
import { allSteps, requestsIn } from "../harness/model/run/recipe.ts";
import { planIfPossible } from "../harness/operations/plan/need.ts";

const PLANS = join(PROJECT, "scenarios", "plans");
const targets = { rich: richTarget, small: smallTarget, poor: poorTarget };
const scenarios = await loadScenarios();

test.each(scenarios)("the plans of $id are those on record", async (scenario) => {
  const targetsOf = new Map<string, string[]>();
  for (const [name, facts] of Object.entries(targets)) {
    const text = planText(planIfPossible(scenario, contextFor(facts, scenario)), facts);
    targetsOf.set(text, [...(targetsOf.get(text) ?? []), name]);
  }
  const sections = [...targetsOf].map(([text, names]) => `# ${names.join(", ")}\n${text}\n`);
  await expect(sections.join("\n")).toMatchFileSnapshot(join(PLANS, `${scenario.id}.txt`));
});

test.each(scenarios)("the plan of $id has no mistakes, whatever the service lacks", (scenario) => {
  for (const [name, facts] of Object.entries({ ...targets, ...poorerTargets })) {
    const plan = planIfPossible(scenario, contextFor(facts, scenario));
    expect(Array.isArray(plan) ? mistakesIn(plan, facts) : [], name).toEqual([]);
  }
});

test.each(scenarios)("the same seed gives the same plan of $id", (scenario) => {
  for (const seed of [1, 2, 3]) {
    const facts = { ...poorerTargets.quickRun, seed };
    expect(planIfPossible(scenario, contextFor(facts, scenario))).toEqual(
      planIfPossible(scenario, contextFor(facts, scenario)),
    );
  }
});

test("where the contract is silent about long keys, two that differ at their end get one body", () => {
  const [scenario] = scenarios.filter(({ id }) => id === "look-alike-keys");
  const endpoints = [{ ...richTarget.endpoints[0], delivery: null }] as const;
  const plan = scenario?.plan({ ...contextFor(richTarget, scenario), endpoints, contract: neutral });
  const long = requestsIn(Array.isArray(plan) ? plan : []).filter(({ malformed }) => malformed === "too-long");
  const keys = long.map(({ key }) => key?.replace("${unique}", "u".repeat(12)) ?? "");
  expect(keys.map((key) => `${key.length} …${key.slice(-2)}`)).toEqual(["64 …x1", "64 …x2", "200 …x1", "200 …x2"]);
  expect(long.map(({ reference }) => reference)).toEqual(["long-64-1", "long-64-1", "long-200-1", "long-200-1"]);
});

test.each(["each-write-refused", "retries-after-failure", "acknowledged-once"])(
  "%s refuses no write of an operation that writes nothing, and is skipped if none writes",
  (id) => {
    const scenario = scenarios.find((one) => one.id === id) ?? expect.fail();
    const writer = { ...richTarget.endpoints[0], name: "writer", phases: [], canFail: false };
    const reader = { ...writer, name: "reader", writesNothing: true };
    const context = contextFor(richTarget, scenario);
    const plan = planIfPossible(scenario, { ...context, endpoints: [reader, writer] });
    const endpoints = requestsIn(Array.isArray(plan) ? plan : []).map(({ endpoint }) => endpoint);
    expect([...new Set(endpoints)]).toEqual(["writer"]);
    expect(planIfPossible(scenario, { ...context, endpoints: [reader] })).toMatchObject({
      skip: expect.stringContaining("no request writes anything to the database"),
    });
  },
);

test("an operation that writes nothing gets none of the errors that the database raises at a write", () => {
  const scenario = scenarios.find(({ id }) => id === "database-errors") ?? expect.fail();
  const faultsOf = (writesNothing: boolean) => {
    const endpoints = [{ ...richTarget.endpoints[0], writesNothing }] as const;
    const plan = planIfPossible(scenario, { ...contextFor(richTarget, scenario), endpoints });
    return [...new Set(JSON.stringify(plan).match(/(?<="fault":")[\w-]+/g))];
  };
  expect(faultsOf(false)).toContain("serialization-failure");
  expect(faultsOf(true)).toEqual(["connections-exhausted"]);
});

const { severalStores } = poorerTargets;

/** Returns the distinct faults that the store proxy injects, or that target one database. */
function aimedFaults(id: string, facts: Partial<TargetFacts>): readonly string[] {
  const scenario = scenarios.find((one) => one.id === id) ?? expect.fail();
  const plan = planIfPossible(scenario, contextFor({ ...severalStores, ...facts }, scenario));
  const faults = allSteps(Array.isArray(plan) ? plan : []).flatMap((step) => (step.do === "during" ? step.fault : []));
  return [...new Set(faults.map(({ fault, statement, database }) => `${fault} ${statement ?? database ?? "*"}`))];
}

test("each statement gets the faults that it can have, and a quick run aborts a transaction only at its end", () => {
  const refused = ["write-refused *", "write-refused 1", "write-refused 5"];
  const quick = ["deadlock 3", "serialization-failure 4"];
  expect(aimedFaults("each-write-refused", {})).toEqual([...refused, "deadlock 2", ...quick]);
  expect(aimedFaults("each-write-refused", { isCoreOnly: true })).toEqual([...refused, ...quick]);
  expect(aimedFaults("each-reply-lost", { isCoreOnly: true })).toEqual(["reply-lost 1", "reply-lost 5"]);
});

test("with two SQL databases the store proxy refuses the writes of all, and with MySQL alone only deadlocks come", () => {
  expect(aimedFaults("each-write-refused", { databases: ["postgres", "mysql", "redis"] }).slice(0, 5)).toEqual(
    [1, 2, 3, 4, 5].map((number) => `write-refused ${number}`),
  );
  expect(aimedFaults("each-write-refused", { databases: ["mysql"], hasDatabase: false })[0]).toBe("deadlock 2");
});

test.each(["store-evicts", "store-restarts"])("%s hits each of two servers alone, and then both", (id) => {
  expect(aimedFaults(id, { isCoreOnly: true })).toEqual([`${id} redis.keys`, `${id} redis.sums`, `${id} *`]);
});

test("no record is left of a scenario that is gone", async () => {
  const known = scenarios.map(({ id }) => `${id}.txt`);
  const files = await readdir(PLANS);
  expect(files.filter((file) => !known.includes(file))).toEqual([]);
});

test.each([
  "same-key-other-caller",
  "distinct-keys-at-once",
  "failure-before-effect",
  "holder-killed",
  "expired-lease",
  "expired-retention",
])("%s uses each operation in a whole run, and only the first one in a quick run", (id) => {
  const scenario = scenarios.find((one) => one.id === id) ?? expect.fail();
  const [first] = richTarget.endpoints;
  const others = Array.from({ length: 11 }, (_, index) => ({ ...first, name: `other-${index}` }));
  const countOf = (isCoreOnly: boolean) => {
    const plan = scenario.plan({ ...contextFor(richTarget, scenario), endpoints: [first, ...others], isCoreOnly });
    return new Set(requestsIn(Array.isArray(plan) ? plan : []).map(({ endpoint }) => endpoint)).size;
  };
  expect([countOf(false), countOf(true)]).toEqual([12, 1]);
});
