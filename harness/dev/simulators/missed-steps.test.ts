import { expect, test } from "vitest";
import { faultTrial } from "../../journeys/plans/route-plans.ts";
import { reachedPlay } from "../../journeys/play/reached-play.ts";
import type { TrialPlayer } from "../../journeys/play/trial-player.ts";
import { sketchedHandler } from "../testing/handler-sketch.ts";

const { points } = sketchedHandler("select cache, insert cache, insert orders, job, call mail");

test.for([
  ["a read", 0, "insert orders", [], "absent"],
  ["a write that changes nothing", 1, "insert orders", [], "absent"],
  ["a write whose row is missing", 1, "insert orders", ["cache"], "missed"],
  ["a write that another one replaces", 1, "update cache, insert orders", [], "missed"],
  ["a step of a job", 3, "insert orders", [], "missed"],
] as const)(
  "optional-step decides about a request that succeeds without %s",
  async ([, index, sent, differences, result]) => {
    const setting = {
      target: { gate: { observed: sketchedHandler(sent).points } },
      baselines: { of: () => ({ points, trial: { end: {} } }) },
      comparison: { differences: () => differences },
    };
    const player = {
      route: { gaps: [], setting },
      play: () => null,
      control() {},
      missedPlay: { open: [], look: () => [] },
    };
    const plan = points.map(({ at }) => faultTrial("A", { id: "write-refused", at }))[index];
    expect(plan && (await reachedPlay(player as unknown as TrialPlayer, plan, false))).toBe(result);
  },
);
