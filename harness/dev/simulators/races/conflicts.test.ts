import { expect, test } from "vitest";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import {
  conflictFactsOf,
  type Pair,
  pairsOf,
  resultBeforePlays,
} from "../../../journeys/trials/columns/races/pairs.ts";
import { commute, conflictsBetween } from "../../../journeys/trials/experiments/rivals/conflicts.ts";
import { sketchedHandler } from "../../testing/handler-sketch.ts";
import { type Script, script } from "./scripted-service.ts";
import { edit, ORDERED, onOrder, PAY } from "./shop.ts";
import { standIn } from "./stand-in-route.ts";

const ADD = "update a set n = n + $2 where id = $1";
const kindsOf = ({ conflicts }: Pair) => conflicts.map(({ kind }) => kind).join(" ");

function pairOf(scripts: readonly Script[], at: number): string {
  const route = standIn(scripts, at);
  const pair = pairsOf(route).find(({ other }) => other === route.all.at(-3 - at));
  return pair
    ? `${kindsOf(pair)}: ${resultBeforePlays(route.request, pair, conflictFactsOf(route)) ?? "play"}`
    : "none";
}

test.for<[string, string, string]>([
  ["update a, update b", "update a, update b", "column column: play"],
  ["update a, commit a", "update a, commit a", "column: play"],
  ["select b, update a, commit a", "insert b, update a, commit b", "column read: play"],
  ["select a, insert b, commit b", "select b, insert a, commit a", "mutual: play"],
  ["select a, insert b, commit b, job, select c", "update a, update c, commit a", "job read: play"],
  ["select a, insert b, commit b", "insert a, commit a, job, select b", "job read: play"],
  ["select a, select b, insert c", "insert a, insert b, commit a", "read: play"],
  ["select view, insert c", "insert a, commit a, insert b, commit b", "read: play"],
  ["select a, insert c", "insert a, commit a, commit *", "read: play"],
  ["select a, insert c", "insert a", "read: play"],
  ["select a, insert c", "insert z, insert a, commit a", "read: one-look"],
  ["call bank", "insert a, commit a", "read: play"],
  ["insert q, job, update a", "update a, insert z", "column job: play"],
  ["insert q, job, update a", "insert a", "none"],
  ["insert a", "insert a", "none"],
])("`%s` and `%s` have the same conflicts from either side (%s)", ([ours, theirs, expected]) => {
  expect([-2, -1].map((at) => pairOf([script("A", ours), script("B", theirs)], at))).toEqual([expected, expected]);
});

test.for<[string, Script[], string]>([
  ["two events", ["a", "b"].map((one) => script(one, `insert ${one}`, { onceBy: "event" })), "mutual: play"],
  [
    "two requests that only name one object",
    [...ORDERED, onOrder("A", "insert a"), onOrder("B", "insert b")],
    "mutual: play",
  ],
  ["a creator with a user and the next step", [...ORDERED, PAY], "row read: play"],
  [
    "a creator with a job and the next step",
    [script("order", "insert orders, commit orders, job, select orders"), { ...PAY, user: 0 }],
    "job row read: play",
  ],
  [
    "a creator that also updates and the next step",
    [script("order", "insert orders, update a, commit orders"), { ...PAY, user: 0 }],
    "row read: play",
  ],
])("%s need a play", ([, scripts, expected]) => {
  for (const at of [-2, -1]) expect(pairOf(scripts, at)).toEqual(expected);
});

test("the closest request of each kind is the rival, even if an earlier or a failed one is nearer", () => {
  const route = standIn(
    [
      script("B", edit("a")),
      script("A", edit("a")),
      script("B", "select a, insert b"),
      script("C", "select a, insert c"),
      script("C", edit("a"), { shape: "other" }),
      script("D", "update a, need a x"),
    ],
    1,
  );
  expect(pairsOf(route).map((pair) => `${pair.other.name}: ${kindsOf(pair)}`)).toEqual([
    "A: column mutual",
    "C #2: column",
    "B: column",
    "C: read",
  ]);
});

test("only records, ignored and varying writes, and side tables of other requests are no effects", () => {
  const route = standIn([script("A", "update own, insert log")]);
  Object.assign(route.run.facts, { evidence: { caches: ["own", "cache"] } });
  Object.assign(route.run, { record: () => ({ rules: { ignore: ["a.seen"] } }) });
  Object.assign(route.target.noise.varying, { "a.hits": "write", "a.code": "value" });
  const sites = ["own", "cache", "log", "a", "a.seen", "a.hits", "a.code", "a.n"];
  expect(sites.filter((site) => conflictFactsOf(route).isEffect(...(site.split(".") as [string])))).toEqual([
    "own",
    "a",
    "a.code",
    "a.n",
  ]);
});

/**
 * Builds a request with these steps. Each object in `written` has the new cells of one row of `a`; all were 5 before.
 */
function writerOf(text: string, ...written: object[]) {
  const [steps, before] = [sketchedHandler(text).points, { n: "5", m: "5" }];
  const rows = written.map((cells, id) => ({ place: "a", id, before, after: { ...before, ...cells } }));
  const reads = steps.flatMap(({ at, tables }) => (at.kind === "read" ? tables : []));
  const changes = steps.flatMap(({ at }) =>
    at.kind === "write" ? { kind: "update", place: at.place, was: before } : [],
  );
  return { steps, rows, reads, changes } as unknown as JourneyRequest;
}

test.for<[string, JourneyRequest, string]>([
  ["another column", writerOf("update a set m = $1", { m: "6" }), "row mutual"],
  ["one more column", writerOf("update a", { m: "6", n: "6" }), "column"],
  ["the whole row", writerOf("select a, update a set m = $1,n = $2", { m: "6" }), "column"],
  ["two rows in opposite ways", writerOf("update a", { n: "6" }, { n: "4" }), "column column"],
  ["two rows in one way", writerOf("update a", { n: "6" }, { n: "7" }), "column"],
  ["only its second row", writerOf("update a", {}, { n: "7" }), "column"],
  ["a polled table that its job reads", writerOf("update a, job, select a", { n: "7" }), "column job"],
])("an update conflicts from either side with a request that writes %s", ([, other, kinds]) => {
  const facts = {
    recording: { rowsOf: ({ rows }: { rows: unknown }) => rows } as never,
    isEffect: () => true,
    isPolled: () => true,
  };
  const one = writerOf("update a", { n: "6" });
  for (const conflicts of [conflictsBetween(one, other, facts), conflictsBetween(other, one, facts)])
    expect(kindsOf({ other, conflicts })).toBe(kinds);
});

test.for([
  `select *, ${ADD}`,
  `select view, ${ADD}`,
  `select b, ${ADD}`,
  `${ADD}, call bank`,
  `${ADD}, insert c select`,
  `${ADD}, insert c on conflict`,
  `${ADD}, insert c on duplicate`,
  "update a set n = n + $2 where n = $1",
  "update a set n = m + $2 where id = $1",
  "update a set n = n * $2 where id = $1",
])("an increment with an entry does not commute with `%s`", (text) => {
  const [one, other] = [writerOf(`${ADD}, insert b`), writerOf(text)];
  expect([commute(one, one), commute(one, other), commute(other, one)]).toEqual([true, false, false]);
});
