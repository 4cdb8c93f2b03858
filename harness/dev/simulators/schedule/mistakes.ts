/**
 * The rules that the scheduler of trials must obey. Each function checks one rule against a simulated run, and lists
 * the trials that break it.
 */

import { CELLS, PHASES } from "../../../journeys/trials/columns/list.ts";
import { REPEATS } from "../../../journeys/trials/columns/retry/phases.ts";
import { unfinishedCells } from "../../../journeys/trials/schedule/open-cells.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import type { Simulation } from "./simulate.ts";
import { routeName, type WorldTrial } from "./world.ts";

export type Mistakes = (simulation: Simulation) => readonly string[];

/**
 * Finds trials that the scorecard wrongly counts as tested: the trial never got a successful response, but its
 * scorecard cell lists nothing as untested.
 */
export const falseTicks = ofTrials(
  "has a false tick",
  (all, trial) => playsOf(all, trial) === 0 && gapsOf(all, trial).length === 0,
);

/**
 * An option such as `--only` can exclude a phase (one kind of trial). Finds each excluded trial that ran anyway, or
 * whose phase the scorecard does not list as untested. That scorecard entry must still allow the run to pass.
 */
export const wronglyLeftOut = ofTrials(
  "is not left out as the options say",
  (all, trial) =>
    isLeftOut(all, trial) && (playsOf(all, trial) > 0 || !hasGap(all, trial, trial.phase.title, "limit", "listed")),
);

/**
 * Finds trials that should have run, but did not. A trial that restarts the service may stay untested if login sessions
 * can end in this simulation. A trial that never reached its breakpoint must be reported as undecided, so that the run
 * cannot pass.
 */
export const unplayed = ofTrials("was not played", (all, trial) => {
  const mayEndSession = all.world.restartEndsSessions || all.world.tokensMs.some(Number.isFinite);
  const isExcused = trial.phase.restarts && mayEndSession && hasGap(all, trial, trial.phase.title, "limit");
  if (isLeftOut(all, trial) || isExcused) return false;
  return trial.outcome === "unreached" ? !hasGap(all, trial, trial.id, "undecided") : playsOf(all, trial) === 0;
});

export const needlesslyOpen = ofTrials(
  "is open without a cause",
  (all, trial) =>
    hasGap(all, trial, trial.phase.title, "undecided") ||
    (trial.outcome !== "unreached" && hasGap(all, trial, trial.id, "undecided")),
);

export const keptRefused = ofTrials("was refused, and counts as right", (all, trial) => playsOf(all, trial, 401) > 0);

export const playedTwice = ofTrials("was recorded twice", (all, trial) => playsOf(all, trial) > 1);

export const unconfirmed = ofTrials(
  "was wrong, and has not failed",
  (all, trial) =>
    ["wrong", "minor"].includes(trial.outcome) &&
    playsOf(all, trial) > 0 &&
    !all.agenda.findingsOf(trial.route).hasFailedAt(trial.id),
);

export const misplaced = ofTrials(
  "has left the first environment",
  ({ log }, trial) =>
    trial.phase.needsFirstEnvironment === true && log.some((one) => one.trial === trial && one.environment > 0),
);

export const tooEarly = ofTrials("ran before a trial that it must follow", (all, trial) => {
  const { route, phase } = trial;
  const mustFollow = ({ route: theirs, phase: other, isOfOpening }: WorldTrial): boolean => {
    if (all.world.restartEndsSessions && phase.restarts && !other.restarts) return true;
    if (theirs !== route || other === phase) return false;
    if (other.situation === phase.situation) return PHASES.indexOf(other) < PHASES.indexOf(phase);
    if (trial.isOfOpening && !isOfOpening) return other.title === REPEATS;
    const simpler = all.agenda.findingsOf(route).hasFailedIn(other.situation) ? [] : CELLS[phase.situation].follows;
    return [REPEATS, phase.after, simpler].flat().includes(other.title);
  };
  const first = all.log.findIndex((one) => one.trial === trial);
  // The scheduler may postpone the repetition that confirms a minor failure. Other trials of the same scorecard cell
  // need not wait for that repetition, so ignore it when checking their order.
  const later = all.log
    .slice(first)
    .filter((one) => !(isPostponable(one) && one.trial?.phase.situation === phase.situation));
  return first >= 0 && later.some((one) => one.trial && mustFollow(one.trial));
});

/**
 * Finds trials that ran before a trial of higher priority. The check is valid only for a simulation with one
 * environment, many trials, and no route that writes only logs.
 */
export const overtaken: Mistakes = ({ log }) => {
  const plays = log.flatMap(({ trial, isSecondPlay }) => (trial && !isSecondPlay ? trial : []));
  const stageOf = ({ phase, isOfOpening }: WorldTrial): number =>
    phase.title === REPEATS ? 0 : isOfOpening ? 1 : phase.restarts || phase.title.includes("states") ? 3 : 2;
  return plays.flatMap((one, at) => {
    // The race trials that are most likely to find a defect have a high priority, but only until the scheduler first
    // interrupts them. So only a route's first race must run before the ordinary trials.
    const isLaterRace =
      one.phase.situation === "races" &&
      plays.slice(0, at).some(({ phase, route }) => phase === one.phase && route === one.route);
    const earlier = plays.slice(0, at).find((other) => stageOf(other) > Math.max(stageOf(one), isLaterRace ? 2 : 0));
    return earlier && !awaitedMinorLoss(log, one, earlier) ? `${earlier.id} ran before ${one.id}` : [];
  });
};

/** Whether the trial's cell follows errors of its route whose minor loss was still unconfirmed when `earlier` ran. */
function awaitedMinorLoss(log: Simulation["log"], { route, phase }: WorldTrial, earlier: WorldTrial): boolean {
  const { follows = [] } = CELLS[phase.situation];
  return log
    .slice(log.findIndex(({ trial }) => trial === earlier))
    .some((one) => isPostponable(one) && one.trial?.route === route && follows.includes(one.trial.phase.title));
}

function isPostponable({ trial, isSecondPlay }: Simulation["log"][number]): boolean {
  return isSecondPlay === true && trial?.outcome === "minor" && trial.phase.mayPostpone === true;
}

/**
 * Finds trials after which the scheduler should have waited for delayed writes, but did not. A service may write late
 * after an injected error. Without the wait, the next task or the end of the run would erase that write unseen.
 */
export const unawaited: Mistakes = ({ log }) =>
  log.flatMap(({ trial, environment }, at) => {
    if (!trial?.phase.awaitsLateWrites) return [];
    const next = log.slice(at).find((one) => one.environment === environment && !one.trial?.phase.awaitsLateWrites);
    return next && !next.trial ? [] : `${trial.id} got no wait for late writes`;
  });

function ofTrials(words: string, isWrong: (simulation: Simulation, trial: WorldTrial) => boolean): Mistakes {
  return (all) => [...all.trials.values()].filter((one) => isWrong(all, one)).map(({ id }) => `${id} ${words}`);
}

/** Counts the recorded executions of a trial in which the first response had this status. */
function playsOf({ runs }: Simulation, { id }: WorldTrial, status = 200): number {
  const own = runs.flatMap(({ trials }) => trials.filter(({ words }) => words === id));
  return own.filter(({ end }) => end.responses[0]?.status === status).length;
}

function gapsOf({ runs, agenda }: Simulation, { route, phase }: WorldTrial): readonly CellGap[] {
  const noted = runs.flatMap(({ name, gaps }) => (name === route ? gaps : []));
  return [...noted, ...unfinishedCells(agenda.listOf(route))].filter((one) => one.situation === phase.situation);
}

function hasGap(all: Simulation, trial: WorldTrial, candidate: string, ...kinds: CellGap["kind"][]): boolean {
  return gapsOf(all, trial).some((one) => one.candidate === candidate && kinds.includes(one.kind));
}

function isLeftOut({ world }: Simulation, { route, phase: { scenarios, isBasic, isBasicFor } }: WorldTrial): boolean {
  const isMinor = world.routes.some((one, index) => one.isMinor && routeName(index) === route);
  if (world.isQuick && isMinor && !isBasic && !isBasicFor) return true;
  const { only, except = [] } = world.choice ?? {};
  if (scenarios === undefined) return false;
  return only ? !scenarios.some((id) => only.includes(id)) : except.some((id) => id === scenarios[0]);
}
