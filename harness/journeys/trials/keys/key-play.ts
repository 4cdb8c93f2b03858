/**
 * Sends the requests of one scenario from a restored checkpoint, under a fresh idempotency key.
 * Each request is recorded with its user, key, and kind of payload, which the invariants need to judge it.
 */
import { randomBytes } from "node:crypto";
import type { KeySituation } from "../../../model/run/key-checks.ts";
import { saySame } from "../../../model/run/response-values.ts";
import type { ReadResponse } from "../../../model/run/route-facts.ts";
import type { HandlerPoint, TrialPlan } from "../../../model/run/trial-plan.ts";
import {
  type Attempt,
  describe,
  fingerprintOf,
  type HttpRequest,
  type Outcome,
} from "../../../model/target/operation.ts";
import { until } from "../../../service/until.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../../play/background/polls.ts";
import type { Play } from "../../play/play.ts";
import type { Rename } from "../../play/service/renaming.ts";
import type { ChangedRow } from "../../play/state/checkpoint.ts";
import { collide } from "../../play/steps/collide.ts";
import { failAt } from "../../play/steps/fail-at.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { type JourneyRoute, join } from "../journey-route.ts";
import { freshKey, withFreshKey, withKey } from "./key-place.ts";

/** A duplicate counts as blocked by the first request if it has no response after this time plus twice its usual latency. */
const BLOCKED_AFTER_MS = 250;

export interface KeyedRoute extends JourneyRoute {
  readonly key: string;
  /** The places of the request's work, and whether only its job writes them. */
  readonly work: { readonly places: readonly string[]; readonly isInJob: boolean };
  /**
   * Called before each run.
   * Returns the scenario under which the run is judged, or undefined if the run is only informational.
   */
  readonly judgedIn: () => KeySituation | undefined;
}

/** How a request differs from the recorded one. */
export interface Sent extends Partial<Pick<Attempt, "payload" | "caller" | "malformed" | "forged" | "condition">> {
  /** A modified request to send. It must still contain the recorded idempotency key, which is replaced before sending. */
  readonly request?: HttpRequest;
  /** A different recorded request to send in place of the route's own. */
  readonly of?: JourneyRequest;
  /** Overrides the idempotency key that was generated for this run. Null sends no key. */
  readonly key?: string | null;
}

export interface Got extends ReadResponse {
  readonly outcome: Outcome;
}

export interface Done extends Got {
  /** Whether the request did its work. Without a success, only all of the work counts. */
  readonly hasRun: boolean;
}

/** The result of an experiment. `plan` registers the requests of the trial that would judge it. */
export interface Screened {
  readonly isSuspect: boolean;
  plan(): TrialPlan;
}

/** The invariants judge no request of the result, until its `judgedIn` is replaced. */
export async function withItsKey(route: JourneyRoute, key: string): Promise<KeyedRoute> {
  return { ...route, key, work: await workOf(route), judgedIn: () => undefined };
}

/** The places that a request writes and its repeat does not. Waiting for a job is slow, so its places come second. */
async function workOf({ request, run, name, baselines, comparison, target }: JourneyRoute) {
  const [once, twice] = [await baselines.of([name]), await baselines.of([name, name])];
  const repeated = comparison.differences(twice.trial.end.changes, once.trial.end.changes);
  const skipped = [...run.records, ...repeated.map(({ change }) => change.place)];
  const placesOf = (changes: typeof request.changes) =>
    changes.map(({ place }) => place).filter((place) => !skipped.includes(place));
  const all = placesOf(once.trial.end.changes);
  const prompt = placesOf(target.state.changes(request.before, request.responded)).filter((one) => all.includes(one));
  return prompt.length > 0 ? { places: prompt, isInJob: false } : { places: all, isInJob: all.length > 0 };
}

/** Returns a copy of the route for experiments, whose requests no invariant judges. */
export function unjudged(route: KeyedRoute): KeyedRoute {
  return { ...route, judgedIn: () => undefined };
}

export async function playWithKey<Value>(route: KeyedRoute, work: (play: KeyPlay) => Promise<Value>): Promise<Value> {
  const known = new Set(route.requests.keys());
  const results: Value[] = [];
  const plan = route.run.findings.fitted(sequenceTrial("clean", [route.name]));
  try {
    await route.plays.send(plan, async (play) => results.unshift(await work(new KeyPlay(route, play))));
    return results[0] as Value;
  } finally {
    // Unregister the temporary requests of this run, because no trial refers to them.
    for (const name of route.requests.keys()) if (!known.has(name)) route.requests.delete(name);
  }
}

export class KeyPlay {
  readonly key: string;
  readonly #route: KeyedRoute;
  readonly #play: Play;
  readonly #scenario: KeySituation | undefined;
  #count = 0;

  constructor(route: KeyedRoute, play: Play) {
    this.#route = route;
    this.#play = play;
    this.#scenario = route.judgedIn();
    this.key = this.anotherKey();
  }

  anotherKey(): string {
    return freshKey(this.#route.key, randomBytes(4).toString("hex"));
  }

  /** Sends one request, to the replicas in rotation, and resolves when the service is idle again. */
  async send(sent: Sent = {}): Promise<Got> {
    const got = await this.#send(sent);
    await this.#settle();
    return got;
  }

  async sendAtOnce(count: number, sent: Sent = {}): Promise<readonly Got[]> {
    const play = this.#play;
    const members = Array.from({ length: count }, () => this.#member(sent));
    await play.send(members, 0);
    await this.#settle();
    return members.map((member) => this.#gotBy(member));
  }

  /**
   * Pauses a first request at the breakpoint `at`, and sends `other` meanwhile.
   * Returns undefined if the breakpoint was not hit.
   */
  async sendWhileHeld(at: HandlerPoint, other: Sent): Promise<(Got & { readonly hasWaited: boolean }) | undefined> {
    let second: Promise<Got> | undefined;
    let [isDone, hasWaited] = [false, false];
    const onHit = async (): Promise<"go"> => {
      second = this.#send(other).finally(() => {
        isDone = true;
      });
      // Avoid an unhandled rejection. The promise is awaited below, which rethrows the error.
      second.catch(() => undefined);
      hasWaited = !(await until(() => isDone, BLOCKED_AFTER_MS + 2 * this.#route.request.tookMs));
      return "go";
    };
    const disarm = this.#play.target.gate.arm({ at, isAfter: false, onHit });
    await this.#send({}).finally(disarm);
    const got = await second;
    await this.#settle();
    return got && { ...got, hasWaited };
  }

  /** Sends the request, and makes its write at the breakpoint `at` fail. Returns undefined if the breakpoint was not hit. */
  async sendFailing(at: HandlerPoint): Promise<Got | undefined> {
    const member = this.#member({ condition: "fails" });
    const fault = { id: "write-refused", at } as const;
    const isReached = await failAt(this.#play, { do: "fail", member, fault });
    await this.#settle();
    return isReached ? this.#gotBy(member) : undefined;
  }

  /** Whether the stores had changed at the end of the latest `sendAndLook`. */
  get hasStored(): boolean {
    return this.#play.end.changes.length > 0;
  }

  /** The rows that had changed at the end of the latest `sendAndLook`. */
  get rows(): readonly ChangedRow[] {
    return this.#play.rows;
  }

  async collide(toOtherHash: Rename): Promise<void> {
    await collide(this.#play, toOtherHash);
    await this.#play.look();
  }

  /** Sends a request, and reads whether it did its work. Use no other way to send in the same play. */
  async sendAndLook(sent: Sent): Promise<Done> {
    const {
      target,
      learnt,
      comparison,
      work: { places, isInJob },
    } = this.#route;
    const before = this.#play.end.changes;
    const got = await this.#send(sent);
    if (isInJob) await target.waits.drain(learnt.quietMs);
    await target.waits.settle(learnt.quietMs, isInJob ? POLL_MS_MAX : 0);
    const changed = comparison.differences(await this.#play.look(), before).map(({ change }) => change.place);
    const done = places.filter((place) => changed.includes(place));
    return { ...got, hasRun: done.length > 0 && (got.reading === "success" || done.length === places.length) };
  }

  /** Sends a request and describes the result: "runs", "the first response" (a replay of `first`), or the status. */
  async sendAndTell(sent: Sent, first?: Got): Promise<string> {
    const before = await this.#effects();
    const got = await this.send(sent);
    if (got.reading !== "success") return describe(got.outcome);
    const isSame = first !== undefined && isReplay(got, first);
    // The first request's background job may still be writing, so new writes do not prove that the retry ran.
    const hasJob = (await this.#route.baselines.of([this.#route.name])).points.some(({ at }) => at.isLate);
    if (!(isSame && hasJob) && !this.#route.comparison.isEqual(before, await this.#effects())) return "runs";
    return isSame ? "the first response" : describe(got.outcome);
  }

  async #effects() {
    const { records } = this.#route.run;
    return (await this.#play.look()).filter(({ place }) => !records.includes(place));
  }

  async #send(sent: Sent): Promise<Got> {
    const replica = this.#count;
    const member = this.#member(sent);
    await this.#play.send([member], replica);
    return this.#gotBy(member);
  }

  #member({ of = this.#route.request, request = of.request, key = this.key, ...facts }: Sent): string {
    const scenario = this.#scenario;
    const own = withFreshKey(request, of.key ?? "", this.key);
    const { payload = { kind: "original" }, caller = "first-user" } = facts;
    this.#count += 1;
    const attempt = scenario && {
      ...facts,
      scenario,
      operation: `${scenario}/${of.route} by ${caller} with the key ${key}`,
      endpoint: of.route,
      key,
      caller,
      payload,
      fingerprint: fingerprintOf(payload, of.route),
    };
    const copy = copyOf(of, `(request ${this.#count})`, key === this.key ? own : withKey(own, this.key, key));
    return join(this.#route, { ...copy, key: key ?? undefined, ...(attempt && { attempt }) });
  }

  #gotBy(member: string): Got {
    const { end, outcomes } = this.#play;
    const at = end.responses.findIndex((one) => one.member === member);
    const [response, outcome] = [end.responses[at], outcomes[at]];
    if (response === undefined || outcome === undefined) throw new Error(`${member} has no outcome`);
    return { ...response, outcome };
  }

  #settle(): Promise<void> {
    const { target, learnt } = this.#play.setting;
    return target.waits.settle(learnt.quietMs);
  }
}

export function isReplay({ outcome: one }: Got, { outcome: first }: Got): boolean {
  const haveResponses = one.kind === "responded" && first.kind === "responded";
  return haveResponses && one.status === first.status && saySame(one.body, first.body);
}
