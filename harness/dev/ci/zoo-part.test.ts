import { expect, test } from "vitest";
import { shippedTargets, zooTargets } from "../../api/target/targets.ts";
import { zooClients } from "../../cli/zoo/zoo-clients.ts";
import { NEED_CONTRACT, NOT_AS_JOURNEYS, SYMPTOMS } from "./zoo-journey-facts.ts";
import { BROKEN_JOURNEYS, CORRECT_JOURNEYS, partOf, STABLE_CLIENTS, STABLE_TARGETS } from "./zoo-part.ts";

const SEEDS = Array.from({ length: 300 }, (_, seed) => seed);

test.each([
  ["targets", STABLE_TARGETS, zooTargets],
  ["clients", STABLE_CLIENTS, zooClients],
  ["broken journeys", BROKEN_JOURNEYS, zooTargets],
  ["correct journeys", CORRECT_JOURNEYS, shippedTargets],
] as const)("each seed draws equally many %s of the zoo, and each stable one gets its turn", async (_, groups, zoo) => {
  const stable = groups.flatMap(({ ids }) => ids);
  expect((await zoo()).map(({ id }) => id)).toEqual(expect.arrayContaining(stable));
  const parts = SEEDS.map((seed) => partOf(groups, seed));
  const size = groups.reduce((sum, { count }) => sum + count, 0);
  expect(new Set(parts.map((part) => new Set(part).size))).toEqual(new Set([size]));
  expect(new Set(parts.flat())).toEqual(new Set(groups.flatMap(({ ids, count }) => (count > 0 ? ids : []))));
  expect(partOf(groups, 7)).toEqual(parts[7]);
});

test("each target of the zoo runs as a journey, or has a reason why it does not", async () => {
  const listed = BROKEN_JOURNEYS.flatMap(({ ids }) => ids);
  const broken = (await zooTargets()).flatMap(({ id, declared }) => (declared.length > 0 ? id : []));
  expect([...listed, ...Object.keys(NOT_AS_JOURNEYS)].sort()).toEqual(broken.sort());
  expect(listed).toEqual(expect.arrayContaining([...NEED_CONTRACT, ...SYMPTOMS.flatMap(([, ids]) => ids)]));
});
