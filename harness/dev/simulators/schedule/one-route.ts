/** Simulates one route in two copies of the service, for tests that call the scheduler's steps one by one. */

import { PHASES } from "../../../journeys/trials/columns/list.ts";
import type { ListedPhase } from "../../../journeys/trials/columns/listed-phase.ts";
import type { JourneyRoute } from "../../../journeys/trials/journey-route.ts";
import { deriveList } from "../../../journeys/trials/schedule/derive-list.ts";
import { PhasePlayer } from "../../../journeys/trials/schedule/phase-player.ts";
import { journeyOf, recordedIn, type Simulation, simulate } from "./simulate.ts";
import { environmentOf } from "./stand-ins.ts";
import type { World } from "./world.ts";

export type OneRoute = Awaited<ReturnType<typeof setUp>>;

export function phaseNamed(title: string): ListedPhase {
  const phase = PHASES.find((one) => one.title === title);
  if (phase === undefined) throw new Error(`no phase is called ${title}`);
  return phase;
}

/**
 * Calls `work` with a simulated route. `counts` maps the title of each unfinished phase (kind of trial) to its number
 * of trials. All other phases count as finished, and every trial passes.
 */
export async function withOneRoute(
  counts: Readonly<Record<string, number>>,
  work: (scene: OneRoute) => Promise<void>,
  more: Partial<World> = {},
): Promise<void> {
  const trials = Object.fromEntries(
    Object.entries(counts).map(([title, count]) => [title, Array(count).fill("right")]),
  );
  const world: World = {
    routes: [{ isMinor: false, trials }],
    tokensMs: [Infinity],
    restartEndsSessions: false,
    restartMs: 0,
    isQuick: false,
    choice: undefined,
    budgetMs: undefined,
    seed: 1,
    ...more,
  };
  await simulate(world, async (simulation) => work(await setUp(simulation, Object.keys(counts))));
}

async function setUp(simulation: Simulation, open: readonly string[]) {
  const { agenda, world } = simulation;
  const first = journeyOf(simulation, world.tokensMs[0] ?? Infinity);
  const environment = environmentOf(1);
  const route = [...first.routes.values()][0] as JourneyRoute;
  const copy = recordedIn(simulation, environment, Infinity)[0] as JourneyRoute;
  agenda.isSurveyed = true;
  await deriveList(first, route, false);
  const list = agenda.listOf(route.run.name);
  const finishOthers = (): void => {
    for (const { title } of PHASES) if (!open.includes(title)) list.done.add(title);
  };
  finishOthers();
  /**
   * Runs a phase (one kind of trial) until it ends or its time slice is over. It runs in the first copy of the service.
   * To use the second copy, pass `copy` as `on`.
   */
  const play = (title: string, on = route) =>
    new PhasePlayer(first, [on], false).play({ phase: phaseNamed(title), route: on });
  return { ...simulation, first, environment, route, copy, list, finishOthers, play };
}
