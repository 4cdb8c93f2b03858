/**
 * A clone is an environment that plays the checkpoints of the first one, so that it need not record the test.
 * Checkpoints hold no memory of the service. So a clone must first pass a control run for each kind of recorded request,
 * and for each user. Otherwise a rival might be refused here, and its race would look right.
 */

import { messageOf } from "../../../core/fail.ts";
import { firstOfEach } from "../../../core/grouped.ts";
import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import { hasText } from "../../../model/run/row-search.ts";
import type { Changes } from "../../../model/run/state-changes.ts";
import { until } from "../../../service/until.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import { LATE_MS, LOOK_EVERY_MS } from "../../play/baselines/control.ts";
import { mayFillCache } from "../../play/baselines/noise.ts";
import { isSamePoint } from "../../play/gate/point-names.ts";
import type { Play } from "../../play/play.ts";
import { RouteSetting } from "../../play/route-setting.ts";
import { changedRows, tablesIn } from "../../play/state/checkpoint.ts";
import { isCredentialOf } from "../../record/credential-headers.ts";
import { latestWorkMs } from "../../record/find-writers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { PAUSES_MS } from "../../record/record-test.ts";

/** A clone compares all rows at each restore, because it shares none with the checkpoint. More would slow down each play. */
const ROWS_MAX = 5_000;

interface Control {
  readonly play: Play;
  readonly steps: readonly ObservedStep[];
}

export type Copy = Pick<RouteSetting, "service" | "target">;

export class Clone {
  /** Whether the service has accepted a request, and so may remember rows of the first environment. */
  isUsed = false;
  readonly #own: Copy;
  readonly #first: Copy;
  readonly #controls = new Map<JourneyRequest, Control>();

  constructor(own: Copy, first: Copy) {
    this.#own = own;
    this.#first = first;
  }

  /** Takes over the recording, or resolves to the reason why it cannot. The stores are then in an undefined state. */
  async open(all: readonly JourneyRequest[]): Promise<string | undefined> {
    const { service, target } = this.#own;
    target.polls.adopt(this.#first.target.polls);
    const obstacle = obstacleOf(this.#first, all);
    if (obstacle !== undefined) return obstacle;
    const { origin } = target;
    target.adopt(this.#first.target.origin);
    for (const one of all) target.aliases.learn(one);
    // A store may refuse the rows, as when a request has created their database.
    const problem = await this.#problemWith(all).catch(messageOf);
    service.signal.throwIfAborted();
    if (problem === undefined) await target.waits.settle(latestWorkMs(target, all));
    else target.adopt(origin);
    return problem;
  }

  /** Takes over the baselines of a route, if a control run here ends exactly as its first baseline did. */
  async adopt(request: JourneyRequest, theirs: RouteSetting): Promise<RouteSetting | undefined> {
    const { target } = this.#own;
    target.polls.heartbeats.noteWork(theirs.target.polls.heartbeats.work);
    target.aliases.noteHelp(theirs.target.aliases.needed);
    const setting = clonedSetting(theirs, this.#own);
    const { trial, points } = await setting.baselines.of([request.name]);
    const isEqual = (actual: Changes): boolean => setting.comparison.isEqual(actual, trial.end.changes);
    // Trials take their breakpoints from the baseline, so its statements must have the same names here.
    const agrees = ({ play, steps }: Control): boolean =>
      play.open.length === 0 &&
      isEqual(play.end.changes) &&
      points.every(({ at, isDurable }) => !isDurable || steps.some((one) => isSamePoint(one.at, at)));
    const earlier = this.#controls.get(request);
    return (earlier && agrees(earlier)) || agrees(await controlRun(setting, request, isEqual)) ? setting : undefined;
  }

  async #problemWith(all: readonly JourneyRequest[]): Promise<string | undefined> {
    for (const request of samplesOf(all))
      if (!(await this.#repeats(request, false)) && !(await this.#repeats(request, true)))
        return `${request.name} differs on a clone`;
    return undefined;
  }

  /** Whether the request gets its recorded status, and makes its calls and its own writes. Values are compared later. */
  async #repeats(request: JourneyRequest, keepsTimes: boolean): Promise<boolean> {
    const setting = new RouteSetting(this.#own, request, request.before);
    setting.plays.restoring = { keepsTimes };
    const lasting = request.changes.filter((one) => !one.expires && !mayFillCache(request, one));
    const control = await controlRun(setting, request, (actual) => hasPlaces(actual, lasting));
    const { play } = control;
    const early = setting.target.state.changes(request.before, request.responded);
    const needed = lasting.filter((one) => one.kind === "call" || hasPlaces(early, [one]));
    this.isUsed ||= play.open.length === 0;
    this.#controls.set(request, control);
    const [response] = play.end.responses;
    return response?.status === play.recordedResponseOf(request.name).status && hasPlaces(play.end.changes, needed);
  }
}

/** Copies what the first environment knows about a route. Before any trial, the clone must reproduce a baseline. */
function clonedSetting({ name, requests, plays, learnt, baselines }: RouteSetting, own: Copy): RouteSetting {
  const clone = new RouteSetting(own, requests.main, plays.checkpointOf(undefined));
  const { keptTimes, replicas, quietMs, varyingFields, results, unmockedCalls } = learnt;
  Object.assign(clone.learnt, { keptTimes, replicas, quietMs, varyingFields, results, unmockedCalls });
  Object.assign(clone.plays, { restoring: plays.restoring, isInstallerOrSignIn: plays.isInstallerOrSignIn });
  clone.requests.set(name, requests.named(name));
  clone.baselines.takeOver(baselines);
  return clone;
}

/** With an address of the first environment, a clone could call its mocks, or write to its stores. */
function obstacleOf({ service }: Copy, all: readonly JourneyRequest[]): string | undefined {
  const { addresses = [] } = service.running.folder ?? {};
  const checkpoints = new Set(all.flatMap(({ before, responded, settled }) => [before, responded, settled]));
  const states = [...checkpoints].map((one) => [...tablesIn(one).values()].map(({ rows }) => rows));
  if (states.some((tables) => tables.reduce((sum, { size }) => sum + size, 0) > ROWS_MAX))
    return `the stores have over ${ROWS_MAX} rows`;
  if (Object.values(service.target.file.dependencies ?? {}).some(({ forward }) => forward !== undefined))
    return "a mock of yours cannot be cloned";
  const texts = all.map(({ request }) => `${request.path} ${bodyTextOf(request)}`);
  const tables = [...new Set(states.flat())];
  const isUsed = (one: string) => texts.some((text) => text.includes(one)) || tables.some((rows) => hasText(rows, one));
  return addresses.some(isUsed) ? "a row or a request names a port or a folder of the first one" : undefined;
}

/** The first request of each user and of each kind. Users go first, because their sessions are the likeliest obstacle. */
function samplesOf(all: readonly JourneyRequest[]): readonly JourneyRequest[] {
  const played = all.filter(({ answer, outcome }) => answer !== "untested" && outcome?.kind === "responded");
  const userOf = (one: JourneyRequest): string =>
    String(Object.entries(one.request.headers).filter(([name]) => isCredentialOf(one, name)));
  const ofUsers = played.filter((one) => userOf(one) !== "" && one.changes.length > 0);
  return [...new Set([...firstOfEach(ofUsers, userOf), ...firstOfEach(played, ({ shape }) => shape)])];
}

/** Unlike the control runs between trials, this one ignores no further difference. It also shows how jobs end here. */
async function controlRun(
  { target, learnt, plays }: RouteSetting,
  request: JourneyRequest,
  isRight: (actual: Changes) => boolean,
): Promise<Control> {
  const { name, steps, responded, settled } = request;
  const play = await plays.begin(sequenceTrial("clean", [name]));
  await play.send([name], 0);
  await target.waits.drain(learnt.quietMs);
  if (steps.some(({ at }) => at.isLate) || changedRows(responded, settled).length > 0) {
    await target.waits.settle(PAUSES_MS.short, POLL_MS_MAX);
    target.gate.job.noteEnd();
  }
  const isOver = async (): Promise<boolean> => {
    const isSettled = target.waits.isSettled(learnt.quietMs + LATE_MS, POLL_MS_MAX);
    return isRight(await play.look()) || isSettled;
  };
  await until(isOver, 3 * (learnt.quietMs + POLL_MS_MAX), LOOK_EVERY_MS);
  return { play, steps: [...target.gate.observed] };
}

function hasPlaces(actual: Changes, expected: Changes): boolean {
  return expected.every(({ kind, place }) => actual.some((one) => one.kind === kind && one.place === place));
}
