import { describe, expect, test } from "vitest";
import { changesOf, stepsOf } from "./scripted-service.ts";
import { type Case, NO_KEY, playPhase, type Sketch } from "./stand-in-route.ts";

const [HOUR, steps] = [3_600_000, "insert keys, insert orders"];

describe("old keys", () => {
  const NO_CLEANUP = "no-cleanup: a repeat after the cleanup of keys";
  const [UNSEEN, OPEN] = ["limit: a repeat after the cleanup of keys", "limit: a repeat with an old key"];
  const ASKED = "undecided: keys last only 30 s";
  const source = "delete from keys where created_at < $1";
  const points = stepsOf(steps).map((one) => ({ ...one, commits: one.tables }));
  const PAUSED = { baselines: { of: async () => ({ points }) } };
  const repeat = (ms = 600_000) => `A after=A agedMs=${ms} expects=[]`;
  const forgets = (ms: number, again = steps): Sketch => ({
    serve: ({ ageMs }) => (ageMs < ms ? "201 select keys" : `201 select keys, ${again}`),
  });
  const sweeps = (...all: object[]) => {
    const own = all.map((one) => ({ name: "sweep", deletes: true, sentAt: Infinity, ...one }));
    return { gate: { sweeps: { on: (tables: string[]) => (tables.includes("keys") ? own : []) } } };
  };
  test.for<Case>([
    ["a key without a promise is retried after ten minutes", {}, [repeat(), NO_CLEANUP]],
    ["the id of an event gets old too", { request: { onceBy: "event" } }, [repeat(), NO_CLEANUP]],
    ["a key is retried at the end of its promise", { contract: { retentionMs: HOUR } }, [repeat(HOUR), NO_CLEANUP]],
    [
      "the target file overrules the contract",
      { contract: { retentionMs: 1 }, settings: { retentionMs: HOUR } },
      [repeat(HOUR), NO_CLEANUP],
    ],
    [
      "a key that expires is retried just within its promise",
      { ...forgets(30_000), contract: { retentionMs: HOUR } },
      [repeat(3_524_000)],
    ],
    ["a key that lasts only ten minutes is a question", forgets(600_000), ["undecided: keys last only 10 min"]],
    ["a key that lasts an hour is none", forgets(HOUR), [repeat(584_000)]],
    [
      "a second call shows a forgotten key",
      { steps: "insert keys, call orders", ...forgets(30_000, "call orders") },
      [ASKED],
    ],
    [
      "a forgotten key shows without observed statements",
      { serve: () => "201", state: { changesOfPlay: () => changesOf(steps) } },
      ["undecided: keys last only 1 s"],
    ],
    [
      "a key in a row that is deleted again gets old too",
      { ...forgets(30_000), steps: "insert orders", facts: { evidence: { transient: ["keys"] } } },
      [ASKED],
    ],
    ["a retry that only renews its key has not run again", forgets(1, "insert keys"), [repeat(), NO_CLEANUP]],
    ["a cleanup that only the source shows stays open", { source }, [repeat(), UNSEEN]],
    ["it stays open even if keys expire", { source, ...forgets(HOUR) }, [repeat(584_000), UNSEEN]],
    [
      "a request may be its own cleanup",
      { source, ...forgets(HOUR), steps: `delete keys, ${steps}` },
      [repeat(584_000)],
    ],
    [
      "the cleanup of another table does not count",
      { source, facts: { evidence: { holdsKey: ["orders"] } } },
      [repeat(), NO_CLEANUP],
    ],
    ["the retry meets a cleanup that runs", { source, ...sweeps({}) }, [repeat()]],
    [
      "a poll that deletes nothing is no cleanup",
      { source, polls: ["sweep"], ...sweeps({ deletes: false }) },
      [repeat(), UNSEEN],
    ],
    ["a step of the request is no cleanup", { source, ...sweeps({ name: "insert keys" }) }, [repeat(), UNSEEN]],
    [
      "a quick poll that deletes keys runs while the request is paused",
      { ...PAUSED, polls: ["sweep"], ...sweeps({}) },
      ["A @insert orders expects=[A]", repeat()],
    ],
    [
      "a slow one leaves that open",
      { ...PAUSED, ...sweeps({}) },
      [repeat(), "limit: a cleanup of keys during the request"],
    ],
    ["it stays open if one cleanup does not come", sweeps({}, { sentAt: -1 }), [OPEN]],
    ["it stays open after a failed repeat", { failed: "repeat" }, [OPEN]],
    ["it stays open after a failed late repeat", { failed: "late-repeat" }, [OPEN]],
    ["it stays open for keys in memory", { plays: { losesMemory: true } }, [OPEN]],
    ["no-key-to-expire holds without a key", NO_KEY, ["no-key-to-expire: a repeat with an old key"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("old keys", { steps, ...sketch })).lines).toEqual(lines);
  });
});

test.for([
  [undefined, 600_000],
  [{ keptMs: HOUR, withinMs: 2 * HOUR }, 584_000],
] as const)("with the bounds %j, the retry finds a key of %d ms and a young session", async ([forgotten, ageMs]) => {
  const { run } = await playPhase("old keys", { steps, facts: { keyLife: { forgotten } } });
  expect([...run.setting.checkpoints.values()]).toMatchObject([{ ageMs, isSignedOut: false }]);
});
