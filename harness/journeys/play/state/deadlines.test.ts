import { expect, test } from "vitest";
import { differenceInWords, differencesBetween } from "../../../model/run/state-changes.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { type Checkpoint, changedRows } from "./checkpoint.ts";
import { Deadlines } from "./deadlines.ts";
import { maskedChanges } from "./masked-changes.ts";

const BEGAN_MS = Date.parse("2026-03-01T09:00:00Z");
const MINUTE_MS = 60_000;

/** `now` and `until` are minutes after the start of the run. */
function checkpoint(now: number, until: number): Checkpoint {
  const rows = [{ id: "1", until: new Date(BEGAN_MS + until * MINUTE_MS).toISOString() }];
  return {
    atMs: BEGAN_MS + now * MINUTE_MS,
    states: [{ tables: new Map([["cars", tableOf(rows, ["id"])]]), counters: new Map() }],
  };
}

function run() {
  const deadlines = new Deadlines(BEGAN_MS);
  const play = (now: number, was: number, until: number) =>
    maskedChanges(checkpoint(now, was), checkpoint(now, until), { beganMs: BEGAN_MS, secrets: [], deadlines });
  return { deadlines, play };
}

const wordsOf = (...given: Parameters<typeof differencesBetween>) =>
  differencesBetween(...given).map(differenceInWords);

test("an extension of two hours that is applied twice, or not at all, is a difference", () => {
  const { play } = run();
  const clean = play(0, 0, 120);
  expect(wordsOf(play(0, 0, 240), clean, {})).toEqual(["cars.until is <in 4 h>, not <in 2 h>"]);
  expect(wordsOf(play(0, 0, 0), clean, {})).toEqual(["cars.until is <unchanged>, not <in 2 h>"]);
  expect(wordsOf(play(0, 0, 240), clean, { "cars.until": "time" })).toEqual([]);
});

test("a later play may set the same moment, or one at the same distance", () => {
  const { play } = run();
  const clean = play(0, 0, 120);
  expect([wordsOf(play(20, 0, 120), clean, {}), wordsOf(play(20, 20, 140), clean, {})]).toEqual([[], []]);
});

test("an extension of five minutes still shows after ten minutes of the run", () => {
  const { play } = run();
  const clean = play(0, 0, 5);
  expect([wordsOf(play(10, 10, 15), clean, {}), wordsOf(play(10, 10, 20), clean, {}).length]).toEqual([[], 1]);
});

test("a stamp, and an expiry that moves with the clock, are no changes", () => {
  const { play } = run();
  expect([play(10, 0, 10), play(10, 120, 130)]).toEqual([[], []]);
});

test("an ageing of four hours neither makes a difference nor hides one", () => {
  const aged = (until: number) => {
    const { play, deadlines } = run();
    const clean = play(0, 0, 240);
    deadlines.noteAges(changedRows(checkpoint(0, until), checkpoint(0, until - 240)));
    return wordsOf(play(0, -1, until - 240), clean, {});
  };
  expect([aged(240), aged(480)]).toEqual([[], ["cars.until is <in 8 h>, not <in 4 h>"]]);
});
