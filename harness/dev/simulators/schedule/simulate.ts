/** Runs the real scheduler of trials on generated routes and trials (a `World`), with a simulated clock. */

import { randomOf } from "../../../core/random.ts";
import type { RouteRun } from "../../../journeys/play/route-run.ts";
import { PHASES } from "../../../journeys/trials/columns/list.ts";
import type { ListedPhase } from "../../../journeys/trials/columns/listed-phase.ts";
import type { JourneyRoute, Part } from "../../../journeys/trials/journey-route.ts";
import type { KeyChecks } from "../../../journeys/trials/keys/key-checks.ts";
import { Agenda } from "../../../journeys/trials/schedule/agenda.ts";
import type { JourneyRun } from "../../../journeys/trials/schedule/journey-run.ts";
import { Rounds } from "../../../journeys/trials/schedule/rounds.ts";
import { takeWork } from "../../../journeys/trials/schedule/take-work.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { type Environment, environmentOf, routeIn, type Stage, standIn } from "./stand-ins.ts";
import { VirtualTime } from "./virtual-time.ts";
import { routeName, trialsOf, type World } from "./world.ts";

/** A simulation counts as hanging after this much simulated time. No generated input needs so long. */
const HANGS_AFTER_MS = 1_500_000;

export interface Simulation extends Stage {
  readonly agenda: Agenda;
  /**
   * The objects that run the trials. Each route gets one in each environment, and a new one if it is recorded again.
   */
  readonly runs: RouteRun[];
}

/** Simulates a run of Idemproof. A test can pass its own `play` function to call the scheduler's steps by hand. */
export async function simulate(world: World, play = playJourney): Promise<Simulation> {
  const simulation: Simulation = {
    world,
    trials: new Map(trialsOf(world).map((one) => [one.id, one])),
    time: new VirtualTime(),
    random: randomOf(world.seed),
    log: [],
    agenda: new Agenda(standIn<KeyChecks>({}), world.choice && { ...world.choice, headings: [] }),
    runs: [],
  };
  simulation.agenda.costs.restartMs = world.restartMs;
  const originals = PHASES.map((phase) => ({ ...phase }));
  try {
    for (const phase of PHASES) Object.assign(phase, workOf(phase, simulation));
    const hasEnded = await simulation.time.run(() => play(simulation), world.budgetMs ?? HANGS_AFTER_MS);
    if (!hasEnded && world.budgetMs === undefined) throw new Error("the run hangs");
    return simulation;
  } finally {
    for (const [index, phase] of PHASES.entries()) Object.assign(phase, originals[index]);
  }
}

function workOf(phase: ListedPhase, { trials }: Stage): Partial<ListedPhase> {
  const own = [...trials.values()].filter((one) => one.phase === phase);
  const partsOf = ({ run }: JourneyRoute, isOpening = false): readonly Part[] =>
    own
      .filter(({ route, isOfOpening }) => route === run.name && (isOfOpening || !isOpening))
      .map(({ id }) => {
        const plan = standIn<TrialPlan>({ kind: "at-once", words: id, steps: [] });
        return { id, play: () => run.try(plan), help: (helper) => helper.run.tryUnlessWrong(plan) };
      });
  return {
    ...(phase.isBasicFor && { isBasicFor: () => true }),
    ...(phase.hasOpening && { hasOpening: ({ route }) => partsOf(route, true).length > 0 }),
    size: ({ route }) => partsOf(route).length,
    async play(route, { share, opening }) {
      const parts = partsOf(route, opening !== undefined);
      if (phase.hasParts) await share(parts);
      else for (const part of parts) await part.play();
    },
  };
}

async function playJourney(simulation: Simulation): Promise<void> {
  const { world, agenda } = simulation;
  const { isQuick } = world;
  const [firstMs = Infinity, ...furtherMs] = world.tokensMs;
  const first = journeyOf(simulation, firstMs);
  const rounds = new Rounds(first, isQuick);
  let isOver = false;
  const helpers = furtherMs.map((tokenMs, index) => {
    const environment = environmentOf(index + 1);
    const routes = recordedIn(simulation, environment, tokenMs);
    const take = async ({ run }: JourneyRoute) => routes.find((one) => one.run.name === run.name);
    return takeWork({ first, environment, routes: [], isQuick, take }, () => isOver, new AbortController().signal);
  });
  const playFirst = async (): Promise<void> => {
    await rounds.open([...first.routes.values()]);
    agenda.isSurveyed = true;
    await rounds.playAll();
    isOver = true;
  };
  await Promise.all([playFirst(), ...helpers]);
}

/**
 * Simulates the first environment (copy of the service). The login token in the recorded requests expires after
 * `tokenMs`. If the requests are recorded again, their new token never expires.
 */
export function journeyOf(simulation: Simulation, tokenMs: number): JourneyRun {
  const [{ agenda }, target] = [simulation, environmentOf(0)];
  const routes = new Map(recordedIn(simulation, target, tokenMs).map((one) => [one.run.name, one]));
  agenda.first = target;
  return standIn<JourneyRun>({
    agenda,
    routes,
    get played() {
      return [...routes.values()];
    },
    target,
    service: {},
    compareRepeats: () => undefined,
    slowDown: () => false,
    async record(isWanted: (request: JourneyRoute["request"]) => boolean) {
      const renewed = recordedIn(simulation, target, Infinity).filter(({ request }) => isWanted(request));
      for (const one of renewed) routes.set(one.run.name, one);
      return renewed;
    },
  });
}

export function recordedIn(simulation: Simulation, target: Environment, tokenMs: number): readonly JourneyRoute[] {
  const { world, time, agenda, runs } = simulation;
  const { kills } = target;
  const works = (): boolean => time.nowMs <= tokenMs && !(world.restartEndsSessions && target.kills > kills);
  return world.routes.map(({ isMinor }, index) => {
    const name = routeName(index);
    const route = routeIn(simulation, target, { name, isMinor, findings: agenda.findingsOf(name), works });
    runs.push(route.run);
    return route;
  });
}
