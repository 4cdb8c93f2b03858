import { describe, expect, test } from "vitest";
import { tableOf } from "../../../model/run/table-state.ts";
import { type Case, NO_KEY, playPhase, type Sketch } from "./stand-in-route.ts";

describe("kills", () => {
  const [B, JOB] = ["kill @commit b", "commit a, job, call b, call c"];
  const [FIRST, LAST] = ["kill-before-any-effect: kill @commit a", `kill-as-lost-response: ${B} isAfter`];
  const ofJob = [
    "kill @call b",
    "kill @call c",
    "call-failed @call b thenKills",
    "call-failed @call c thenKills",
    "kill @call c isAfter",
  ];
  const stopped = (all: number[], wrong: number[] = []) => ({
    run: { findings: { stops: new Set(all), wrongStops: new Set(wrong) } },
  });
  test.for<Case>([
    ["a kill comes between two commits", {}, [B, FIRST, LAST]],
    [
      "a whole run spares no kill",
      { ...NO_KEY, isQuick: false, run: { records: ["b"] } },
      ["kill @commit a", B, `${B} isAfter`],
    ],
    ["an error stands only for the kill at its own step", stopped([0, 2]), [B, FIRST, LAST]],
    ["a request with a key keeps one kill", stopped([1]), [`${B} isAfter`, FIRST, `kill-as-error: ${B}`]],
    [
      "an error that went wrong leaves its kill open",
      stopped([1], [1]),
      [`${B} isAfter`, `limit: ${B}`, FIRST, `kill-as-error: ${B}`],
    ],
    [
      "the commit of a log counts among the effects before an error",
      { ...NO_KEY, steps: "commit a, commit log, commit b", run: { ...stopped([1]).run, records: ["public.log"] } },
      [B, FIRST, "kill-at-records: kill @commit log", LAST],
    ],
    [
      "no error stands for the kill after a call",
      { steps: "call a, commit b", ...stopped([1]) },
      [B, "kill-before-any-effect: kill @call a", LAST],
    ],
    [
      "unobserved rows may precede the first call",
      { steps: "call a", changes: "update b, call a" },
      ["kill @call a", "kill @call a isAfter"],
    ],
    [
      "without rows, only the kill after a call matters",
      { steps: "call a", ...NO_KEY },
      ["kill @call a isAfter", "kill-before-any-effect: kill @call a"],
    ],
    ["a job is killed even at a log", { ...NO_KEY, steps: "job, commit b", run: { records: ["b"] } }, [B, LAST]],
    ["each call of a job is killed, also before its retry", { steps: JOB }, [...ofJob, FIRST]],
    [
      "a request with a shared job keeps its own kill",
      { steps: JOB, triesJob: false },
      ["kill @commit a isAfter", FIRST, ...ofJob.map((one) => `shared-job: ${one}`)],
    ],
    [
      "a request with no kill of its own gets one in its shared job",
      { ...NO_KEY, steps: JOB, triesJob: false },
      [
        ...ofJob.slice(0, 1),
        FIRST,
        "kill-after-only-commit: kill @commit a isAfter",
        ...ofJob.slice(1).map((one) => `shared-job: ${one}`),
      ],
    ],
    [
      "a file beside the only commit stays open",
      { ...NO_KEY, steps: "commit a", changes: "insert a, insert file:receipts" },
      ["limit: a kill at a commit", FIRST, "kill-after-only-commit: kill @commit a isAfter"],
    ],
    ["an unobserved commit stays open", { steps: "select a" }, ["limit: a kill at a commit"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("kills", { steps: "commit a, commit b", ...sketch })).lines).toEqual(lines);
  });
});

/** A request with the key `k` that adds one row to each of these tables. */
function writing(tables: Readonly<Record<string, object>>) {
  const row = { key: "k", expires: "2030-01-01T00:00:00.000Z" };
  const stateOf = (rows: readonly (typeof row)[]) => ({
    states: [
      { tables: new Map(Object.entries(tables).map(([name, more]) => [name, { ...tableOf(rows, ["key"]), ...more }])) },
    ],
  });
  const changes = Object.keys(tables).map((place) => ({ place, expires: place.startsWith("redis:") }));
  return { request: { before: stateOf([]), after: stateOf([row]), changes } };
}

describe("evicted keys", () => {
  const cached: Sketch = {
    ...writing({ "redis:seen": {}, keys: {} }),
    facts: { evidence: { keyRecords: ["redis:seen", "keys"] } },
    serve: () => "201 insert orders",
  };
  test.for<Case>([
    ["a retry that ignores the record in a table is judged", {}, ["A after=A hasEvicted expects=[]"]],
    ["a retry that finds that record needs no trial", { serve: () => "201 select keys" }, []],
    ["keys that live only in Redis are not evicted", writing({ "redis:seen": {} }), []],
    ["a log of keys is no such record", writing({ "redis:seen": {}, keys: { key: [] } }), []],
    ["it stays open after a failed repeat", { failed: "repeat" }, ["limit: an eviction from Redis"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("evicted keys", { ...cached, ...sketch })).lines).toEqual(lines);
  });
});

const MAY_CRASH = { isQuick: false, running: { controls: { database: { crash: true } } } };

describe("crashes of the database", () => {
  const [retry, open] = [["A after=A hasCrashed expects=[]"], ["limit: a crash of the database"]];
  test.for<Case>([
    ["a retry after the crash must change nothing", {}, retry],
    ["an event is retried too", { request: { onceBy: "event" } }, retry],
    ["--quick has no such crash", { isQuick: true }, []],
    ["--quick has one for an unlogged table", { isQuick: true, ...writing({ keys: { isUnlogged: true } }) }, retry],
    ["a request without a key needs none", NO_KEY, []],
    ["it stays open if the database cannot crash", { running: {} }, open],
    ["it stays open for a state in memory", { plays: { losesMemory: true } }, open],
    ["it stays open after a failed repeat", { failed: "repeat" }, open],
    ["it stays open after a failed late repeat", { failed: "late-repeat" }, open],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("crashes of the database", { ...MAY_CRASH, ...sketch })).lines).toEqual(lines);
  });
});

test("the retry begins in the state that the crash has left", async () => {
  const { run } = await playPhase("crashes of the database", MAY_CRASH);
  expect([...run.setting.checkpoints.values()]).toMatchObject([{ crash: "database-crash" }]);
});
