import { expect, test } from "vitest";
import { ControlLost } from "../../../journeys/play/baselines/control.ts";
import { REPEATS } from "../../../journeys/trials/columns/retry/phases.ts";
import { Rounds } from "../../../journeys/trials/schedule/rounds.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { withOneRoute } from "./one-route.ts";
import { standIn } from "./stand-ins.ts";

const EXPIRED = { tokensMs: [0] };

test("a token that expires before the kills is not blamed on the restart", () =>
  withOneRoute(
    { kills: 1 },
    async ({ play, route: { run }, log }) => {
      await play("kills");
      expect([run.facts.notTested, run.gaps, log]).toEqual([expect.stringContaining("last baseline"), [], []]);
    },
    EXPIRED,
  ));

test("a kill that ends the sessions is noticed at once, although its cell has a further phase", () =>
  withOneRoute(
    { kills: 1, "crashes of the database": 1 },
    async ({ play, route: { run } }) => {
      await play("kills");
      expect(run.gaps).toMatchObject([{ candidate: "kills", reason: expect.stringContaining("after a restart") }]);
    },
    { restartEndsSessions: true },
  ));

test.each([true, false])("a control run is left to a later phase unless the service has memory: %s", (hasMemory) =>
  withOneRoute(
    { deadlocks: 1 },
    async ({ route: { run } }) => {
      Object.assign(run.setting.target, { hasMemory, lastPlayed: run.name });
      const plan = standIn<TrialPlan>({ kind: "at-once", words: `${run.name}: deadlocks 0`, steps: [] });
      const work = async () => void (await run.try(plan));
      const error = await run.controlled(work, { mayWait: () => true }).catch((one: unknown) => one);
      expect(error instanceof ControlLost).toBe(hasMemory);
    },
    EXPIRED,
  ),
);

test("a route that stops working after its last phase is recorded again", () =>
  withOneRoute({}, async ({ first, route: { run } }) => {
    run.facts.notTested = "during the search for a late write, the request gets 401";
    await new Rounds(first, false).playAll();
    expect(first.routes.get(run.name)?.run.facts.notTested).toBeUndefined();
  }));

test("a route that has never had its repeat gets a slower recording, although phases without trials are done", () =>
  withOneRoute({ [REPEATS]: 1 }, async ({ first, route: { run } }) => {
    let isSlower = false;
    first.slowDown = () => (isSlower = true);
    run.facts.notTested = "a clean play differs from the recording";
    await new Rounds(first, false).playAll();
    expect(isSlower).toBe(true);
  }));
