import { expect, test } from "vitest";
import { PhaseRunner } from "../../../journeys/trials/schedule/phase-runner.ts";
import { takeWork } from "../../../journeys/trials/schedule/take-work.ts";
import { type OneRoute, phaseNamed, withOneRoute } from "./one-route.ts";

/** Lets the second environment take work for a minute. `onTake` runs while it prepares its copy of the route. */
function help({ first, environment, copy, time }: OneRoute, { hasRoute = false, onTake = () => {} } = {}) {
  const take = async () => onTake() ?? copy;
  const worker = { first, environment, routes: hasRoute ? [copy] : [], isQuick: false, take };
  return takeWork(worker, () => time.nowMs > 60_000, new AbortController().signal);
}

test("a phase is not done if the baselines of its route were replaced while it ran", () =>
  withOneRoute({ deadlocks: 2 }, async ({ play, list, copy }) => {
    const turn = play("deadlocks", copy);
    list.reopen();
    await turn;
    expect(list.done.has("deadlocks")).toBe(false);
    await play("deadlocks");
    expect(list.done.has("deadlocks")).toBe(true);
  }));

test.each([
  [false, 6],
  [true, 0],
])("if the baselines were replaced after it took the route (%s), a helper plays %d trials", (isReplaced, count) =>
  withOneRoute({ deadlocks: 6 }, async (scene) => {
    const onTake = (): void => {
      if (isReplaced) scene.list.reopen();
      scene.finishOthers();
    };
    await help(scene, { onTake });
    expect(scene.log).toHaveLength(count);
  }),
);

test("a helper ends a phase that it has begun, even if the phase's estimated size has dropped to 0", () =>
  withOneRoute({ deadlocks: 2 }, async (scene) => {
    const { list, environment } = scene;
    list.workOn(phaseNamed("deadlocks")).by = environment;
    list.sizes.set(phaseNamed("deadlocks"), 0);
    await help(scene, { hasRoute: true });
    expect(list.done.has("deadlocks")).toBe(true);
  }));

test("a phase knows what an earlier one has learned about timestamps and old keys in another environment", () =>
  withOneRoute({ deadlocks: 1, declines: 1 }, async ({ play, route, copy }) => {
    const forgotten = { keptMs: 1_000, withinMs: 2_000, isAsked: false };
    route.learnt.keptTimes = new Set(["sessions.ends_at"]);
    route.run.facts.keyLife = { forgotten };
    await play("deadlocks");
    await play("declines", copy);
    expect([[...copy.learnt.keptTimes], copy.run.facts.keyLife?.forgotten]).toEqual([["sessions.ends_at"], forgotten]);
  }));

test("the first environment waits until a helper has finished its part", () =>
  withOneRoute({}, async ({ first, route, list, time }) => {
    list.helpers = 1;
    void time.sleep(10_000).then(() => (list.helpers = 0));
    await new PhaseRunner(first, [route], false).run();
    expect(time.nowMs).toBeGreaterThanOrEqual(10_000);
  }));

test("a route whose failure was noise starts again only after its helpers have finished", () =>
  withOneRoute({}, async ({ agenda, list }) => {
    list.findings.dropExplained = () => true;
    list.helpers = 1;
    expect(agenda.reopen()).toBe(false);
    list.helpers = 0;
    expect(agenda.reopen()).toBe(true);
  }));
