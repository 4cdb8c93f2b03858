import fc from "fast-check";
import { expect, test } from "vitest";
import { tryBetweenCommits } from "../../journeys/trials/columns/races/race.ts";
import { simulateRace } from "./simulated-race.ts";
import { finish, isWrong, type Pair, paused, type Statement } from "./two-handlers.ts";

const statement = fc.record({
  verb: fc.constantFrom("read", "check", "check", "lock", "write", "write"),
  table: fc.constantFrom(..."abcd"),
});
const handler = fc
  .array(fc.array(statement, { minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 2 })
  .map((all) => all.flatMap((one): Statement[] => [...one, { verb: "commit", table: "t" }]));
const pairs = fc.tuple(handler, handler);
const broken = pairs.filter((pair) =>
  ([0, 1] as const).some((who) => pair[who].some((_, at) => isWrong(pair, finish(pair, paused(pair, who, at), who)))),
);

const pairOf = (...texts: string[]) =>
  texts.map((text) =>
    text.split(", ").map((one) => ({ verb: one.split(" ")[0], table: one.split(" ")[1] ?? "t" })),
  ) as unknown as Pair;
const rulesOf = async (pair: Pair, isQuick = true) =>
  (await simulateRace(pair, isQuick)).gaps.flatMap(({ rule }) => rule ?? []);

test.for([true, false])("a run finds each race that any one pause shows (quick: %s)", (isQuick) =>
  fc.assert(
    fc.asyncProperty(broken, async (pair) => (await simulateRace(pair, isQuick)).isFound),
    { numRuns: isQuick ? 400 : 100 },
  ),
);

test("a check through a view hides no race", () => {
  const hidden = (one: Statement[]) => one.map((own) => ({ ...own, isHidden: own.verb === "check" }));
  return fc.assert(
    fc.asyncProperty(broken, async ([one, other]) => (await simulateRace([hidden(one), hidden(other)], true)).isFound),
    { numRuns: 100 },
  );
});

test("each pause of both handlers, and one plain race, is either played or settled by a rule", () =>
  fc.assert(
    fc.asyncProperty(pairs, async (pair) => {
      const { played, gaps } = await simulateRace(pair, true);
      const ids = [...new Set(played), ...gaps.flatMap(({ rule, candidate }) => (rule ? candidate : []))];
      expect([ids.length, new Set(ids).size]).toEqual(Array(2).fill(pair.flat().length + 3));
    }),
  ));

test("rival-still-blocked spares the pauses behind a lock, but none after the commit", async () => {
  const pair = pairOf("lock a, check a, write a, commit, write b, commit", "lock a, check a, write a, commit");
  expect((await simulateRace(pair, true)).played).toEqual([
    "A with B before the read of a1",
    "A with B before the write to b4",
    "A with B before the commit of t5",
    "A with B right after the commit of t5",
    "B with A before the read of a1",
    "B with A right after the commit of t3",
    "A and B at once",
  ]);
  expect([await rulesOf(pair), await rulesOf(pair, false)]).toEqual([
    expect.arrayContaining(["rival-still-blocked"]),
    ["rival-cannot-see-step", "rival-cannot-see-step"],
  ]);
});

test("a pause behind a lock is played once the request has read what its rival commits before it blocks", async () => {
  const pair = pairOf("lock a, check b, check c, write a, commit", "write b, write c, commit, lock a, commit");
  expect((await simulateRace(pair, true)).played).toContain("A with B before the read of c2");
});

test("same-in-both-orders leaves independent requests one pause each, and a plain race", async () => {
  const pair = pairOf("read b, write a, commit", "read a, write b, commit");
  expect((await simulateRace(pair, true)).played).toEqual([
    "A with B right after the commit of t2",
    "B with A right after the commit of t2",
    "A and B at once",
  ]);
  expect(await rulesOf(pair, false)).not.toContain("same-in-both-orders");
});

test("pair-has-failed spares the plain race only after a failure", async () => {
  expect(await rulesOf(pairOf("check b, write a, commit", "check a, write b, commit"))).toContain("pair-has-failed");
  expect(await rulesOf(pairOf("check b, write a, commit", "write b, commit"))).not.toContain("pair-has-failed");
});

test("a rival that is not ready at first comes between the commits, and not before them", async () => {
  const pair = pairOf("write a, commit, write b, commit", "check a, check b, write c, commit");
  const { isFound, played } = await simulateRace(pair, true, tryBetweenCommits);
  expect([isFound, played[0]]).toEqual([true, "A with B before the write to b2"]);
});
