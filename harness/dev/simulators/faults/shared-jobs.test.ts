import { expect, test } from "vitest";
import type { JourneyRoute } from "../../../journeys/trials/journey-route.ts";
import { deriveList, gets, jobOwnerOf, type Listing } from "../../../journeys/trials/schedule/derive-list.ts";
import { RouteList } from "../../../journeys/trials/schedule/route-list.ts";
import { learnJob } from "../../../journeys/trials/schedule/shared-jobs.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { digestOf } from "../../../service/processor/keyed-request.ts";
import { NO_KEY, type Sketch, standInRoute } from "./stand-in-route.ts";

const steps = "insert jobs, commit jobs, call bank, job, update jobs, call mail";
const UUID = "3f2b8c1e-7a4d-4e9b-9c55-0d1e2f3a4b5c";

type Job = Sketch & { row?: object; sent?: readonly object[]; status?: number; oldId?: string };

/** Builds a route whose request queues `row` as a job. That job then makes the calls in `sent`. */
function routeOf(name: string, { row, sent = [{}], status = 202, oldId = "0", ...sketch }: Job = {}) {
  const [jobs, calls] = [[] as Record<string, string>[], [] as object[]];
  const users = tableOf([{ id: oldId }], ["id"]);
  const checkpoint = async () => ({
    states: [
      {
        tables: new Map([
          ["jobs", tableOf(jobs, ["id"])],
          ["users", users],
        ]),
      },
    ],
  });
  const serve = () => {
    jobs.push({ id: "1", tries: "25", ...row });
    calls.push({ key: name });
    return `${status} ${steps}`;
  };
  const drain = () => calls.push(...sent.map((one) => ({ key: null, ...one })));
  const [state, running] = [{ checkpoint, restore: checkpoint }, { dependencies: { log: { calls } } }];
  return standInRoute({ steps, serve, state, waits: { drain }, running, ...sketch, run: { name, ...sketch.run } })
    .route;
}

const hashed = (id: string) => ({ row: { id }, sent: [{ undeclaredKey: digestOf(id) }] });
const keyed = { row: { id: UUID }, sent: [{ key: UUID }] };

test.for<[string, Job, Job, string?]>([
  ["the first of two routes tests their job", {}, {}, "A"],
  ["undeclared keys from one column are alike", hashed("71"), hashed("72"), "A"],
  ["a job with other data is not shared", {}, { row: { tries: "20" } }],
  ["a job without the key is not shared", { sent: [{ key: "1" }] }, {}],
  ["a job without the undeclared key is not shared", hashed("71"), {}],
  ["a job whose key is an older id is not shared", keyed, { ...keyed, oldId: UUID }],
  ["jobs that miss a call are not shared", { sent: [] }, { sent: [] }],
  ["jobs that make a further call are not shared", { sent: [{}, {}] }, { sent: [{}, {}] }],
  ["the job of a request that has failed is not shared", {}, { status: 500 }],
  ["an untested route owns no job", { facts: { notTested: "refused" } }, {}],
  ["a route whose repeat has failed owns no job", { failed: "repeat" }, {}],
  ["a route that gets only basic trials owns no job", { plays: { isCostly: true } }, {}],
])("%s", async ([, first, second, owner]) => {
  const all = [routeOf("A", first), routeOf("B", second)];
  for (const { run } of all) await learnJob(run);
  const owners = await Promise.all(all.map((one) => jobOwnerOf(one, all)));
  expect(owners.map((one) => one?.run.name)).toEqual([undefined, owner]);
});

test.for<Sketch>([{ run: { writesOnlyRecords: true } }, { plays: { isCostly: true } }])(
  "only --quick limits a route with %j to its basic phases",
  (sketch) => {
    const route = routeOf("A", sketch);
    const phases = [{}, { isBasicFor: () => false }, { isBasicFor: () => true }, { isBasic: true }] as const;
    expect(phases.map((one) => gets(route, one, true))).toEqual([false, false, true, true]);
    expect([gets(route, {}, false), gets(routeOf("B", NO_KEY), {}, true)]).toEqual([true, true]);
  },
);

async function sizesOf(route: JourneyRoute, isQuick: boolean) {
  const list = new RouteList();
  const routes = new Map([
    ["A", routeOf("A")],
    ["B", route],
  ]);
  await deriveList({ agenda: { listOf: () => list }, routes } as unknown as Listing, route, isQuick);
  const own = [...list.sizes].filter(([{ situation }]) => /at-once|errors|crash|lease|expiry/.test(situation));
  return new Map(own.map(([{ title }, size]) => [title, size]));
}

test("a route with a key, a claim, and a call has trials in each phase of faults", async () => {
  expect([...(await sizesOf(routeOf("B"), false))].filter(([, size]) => !(size > 0))).toEqual([]);
});

test("--quick gives a costly route its bursts and the checks of its key", async () => {
  const sizes = await sizesOf(routeOf("B", { plays: { isCostly: true } }), true);
  expect([...sizes.keys()].filter((one) => sizes.get(one))).toEqual(["bursts", "the key after an error", "old keys"]);
});

test.for([
  [true, "25", 1.1],
  [true, "20", 2.1],
  [false, "25", 2.1],
] as const)(
  "only --quick leaves the calls of a shared job uncounted (quick: %s, tries: %s)",
  async ([isQuick, tries, size]) => {
    expect((await sizesOf(routeOf("B", { row: { tries } }), isQuick)).get("throttled calls")).toBe(size);
  },
);
