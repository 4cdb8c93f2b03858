import { expect, test } from "vitest";
import { exactRequest } from "../../../http/actions/request/exact-request.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import { tryBesideJob, tryBetweenCommits, tryRace } from "../../../journeys/trials/columns/races/race.ts";
import { UnsteadyRival } from "../../../journeys/trials/experiments/rivals/probe.ts";
import { join } from "../../../journeys/trials/journey-route.ts";
import { type Script, script } from "./scripted-service.ts";
import { edit, move } from "./shop.ts";
import { extentOf, type StandIn, standIn } from "./stand-in-route.ts";

const SETUP = { name: "B", anchor: "A", action: "A", prerequisites: [] };
const AIMED = { ...SETUP, aim: { from: { place: "a", nth: 0 }, to: { place: "a", nth: 1 } } };

/** Builds two requests A and B from their handlers. Without `theirs`, B has the same handler as A. */
function twoOf(ours: string, theirs?: string, more: Partial<Script> = {}) {
  const route = standIn([script("A", ours), script(theirs ? "B" : "A", theirs ?? ours, more)]);
  join(route, { ...(route.all[1] as JourneyRequest), name: "B", ...(!theirs && { response: route.request.response }) });
  return route;
}

async function raced(
  route: StandIn,
  start = {},
  race: (...args: Parameters<typeof tryRace>) => unknown = tryRace,
  isQuick = true,
) {
  await race(route, { anchor: "A", rival: "B", start }, extentOf(isQuick));
  return route.played
    .map(({ steps: [step] }) =>
      step?.do === "overtake"
        ? `${step.members[0]} ${step.isAfter ? "after" : "at"} ${step.at.statement?.name}`
        : "at once",
    )
    .join(", ");
}

test.for<[string, Parameters<typeof twoOf>, object, string]>([
  [
    "two different requests are paused in turn",
    [edit("a"), edit("a")],
    {},
    "A at update a, A at commit a, A after commit a, B at update a, B at commit a, B after commit a, at once",
  ],
  [
    "of two that run the same code, one is paused",
    [edit("a")],
    { setup: SETUP },
    "A at update a, A at commit a, A after commit a, at once",
  ],
  [
    "an aimed copy is paused too",
    [edit("a")],
    { setup: AIMED },
    "A at update a, A at commit a, A after commit a, B at update a, B at commit a, B after commit a, at once",
  ],
  [
    "two plain copies are never independent",
    ["insert a, commit a"],
    {},
    "A at commit a, A at insert a, A after commit a, at once",
  ],
  ["a copy with a setup may be independent", ["insert a, commit a"], { setup: SETUP }, "A after commit a, at once"],
  [
    "a refusal after the anchor makes the orders differ",
    ["update a, commit a", "need a new"],
    {},
    "A at update a, A at commit a, A after commit a, B after select a, at once",
  ],
  [
    "a refusal after the rival makes the orders differ",
    ["need a new", "update a, commit a"],
    {},
    "A after select a, B at update a, B at commit a, B after commit a, at once, at once, at once, at once, at once, at once, at once, at once",
  ],
  [
    "a difference in only the second order counts",
    ["skip b x, insert a", "update b x"],
    {},
    "A at insert a, A after insert a, B at update b, B after update b, at once",
  ],
  [
    "two orders that leave other values in one row differ",
    ["update a x", "update a y"],
    {},
    "A at update a, A after update a, B at update a, B after update a, at once",
  ],
  [
    "the job of each is paused after its check",
    [`insert q, job, ${edit("a")}`, `insert r, job, ${edit("a")}`],
    {},
    "A after insert q, B after insert r, A at update a, B at update a, at once",
  ],
  [
    "a record counts between plain copies",
    ["select log, select a, insert log"],
    {},
    "A at select a, A at insert log, A after insert log, at once",
  ],
  ["a refused duplicate is left to other trials", [move("a", "new", "x")], {}, ""],
])("%s", async ([, two, start, pauses]) => {
  const route = twoOf(...two);
  expect(await raced(route, start)).toEqual(pauses);
  for (const plan of route.played) expect(plan).toMatchObject(start);
});

test.for<Partial<Script>>([{ user: 2 }, { body: { to: "x" } }, { path: "/x/A" }, { follows: {} } as object])(
  "a refused rival with %j is no duplicate",
  async (more) => {
    expect(await raced(twoOf(move("a", "new", "x"), undefined, more))).toContain("A at update a");
  },
);

test.for([
  ["need a x", edit("a")],
  ["update a x", "need a x"],
] as const)("no race counts if a request is refused alone (%#)", async ([ours, theirs]) => {
  await expect(raced(twoOf(ours, theirs))).rejects.toThrow(UnsteadyRival);
});

test("a full run plays the pauses of independent requests", async () => {
  expect(await raced(twoOf(edit("a"), "insert b"), {}, tryRace, false)).toEqual(
    "A at update a, A at commit a, A after select a, A after update a, A after commit a, B at insert b, B after insert b, at once",
  );
});

test("a table is contested if the paused request reads it first, and both write one of its rows", async () => {
  const route = twoOf(
    `${edit("a")}, ${edit("b")}, update c, select c, ${edit("log")}`,
    "update a, update c, update log",
  );
  await raced(route, { setup: SETUP });
  expect([...new Set(route.played.map(({ contested }) => contested))]).toEqual([["a"], [], undefined]);
});

test.for(["A", "B"])(
  "pair-has-failed spares the plain race only after a failure with this rival (%s)",
  async (failed) => {
    const route = twoOf(edit("a"), edit("a"));
    route.run.findings.hasFailedWith = (name) => name === failed;
    expect((await raced(route)).includes("at once")).toBe(failed === "A");
  },
);

test.for<[string, string]>([
  ["update a x, commit a", ""],
  ["update a x, commit a, call bank", "A at call bank, A after call bank"],
  [
    "update a x, commit a, select b, select c, update d, commit d, job, update e",
    "A at select b, A at select c, A at commit d, A at update d, A after commit d",
  ],
])("a refused rival comes at the pauses after the first commit of `%s`", async ([ours, pauses]) => {
  expect(await raced(twoOf(ours, "need a x, update b"), {}, tryBetweenCommits)).toEqual(pauses);
});

test("a job that only a patient baseline sees is paused at its start, after its inputs, and after its effects", async () => {
  const route = twoOf("insert q, job, select x, select a, select y, call bank, select z", "update a");
  const { of } = route.baselines;
  route.baselines.of = async (sent, start, how) => ({
    ...(await of(sent, start)),
    ...(!how?.isPatient && { points: [] }),
  });
  expect(await raced(route, {}, tryBesideJob)).toEqual("A at select x, A at select y, A at select z");
});

test("a refused rival is no duplicate if only an unknown header names another user", async () => {
  const route = twoOf(move("a", "new", "x"));
  const rival = route.requests.named("B");
  const request = exactRequest(
    "POST",
    rival.request.path,
    [...Object.entries(rival.request.headers), ["x-who", "bob"]],
    Buffer.from("{}"),
  );
  Object.assign(rival, { request });
  expect(await raced(route)).toContain("A at update a");
});
