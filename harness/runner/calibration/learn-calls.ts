/** Sends each operation alone, and learns which dependencies it calls. Faults can then be placed at these calls. */
import { setTimeout as sleep } from "node:timers/promises";
import { warn } from "../../core/warning.ts";
import type { CallPlan, Lesson } from "../../environment/dependencies/call-plans.ts";
import { covers } from "../../environment/dependencies/declared-routes.ts";
import type { Dependencies } from "../../environment/dependencies/dependencies.ts";
import {
  CALL_PHASES,
  type CallSite,
  type MainCall,
  mayBeRequired,
  movesMoney,
  siteOf,
} from "../../model/run/outbound.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { Outcome, Payload } from "../../model/target/operation.ts";
import { changeableFields } from "../../model/target/payload.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { isAcknowledged } from "../sending/sender.ts";
import type { Stage } from "../stage.ts";
import { footprintOf } from "./call-footprint.ts";
import { firstCallerOf, sendPlain } from "./plain-request.ts";

const SCENARIO = "calls";
const SAMPLES = 2;
/** A call that is sent right after the response arrives within this time. */
const QUIET_MS = 100;
/** A dependency without any call so far may be waiting for a background job. */
const FIRST_CALL_MS = 2_000;

/** The markers of the fault-free samples, by endpoint. */
type CallSamples = Readonly<Record<string, readonly string[]>>;

export interface CallLesson extends Lesson {
  /** Of all operations. */
  readonly sites: readonly CallSite[];
  /** By endpoint. */
  readonly plans: ReadonlyMap<string, CallPlan>;
}

/** Null: the target has no dependencies. */
export async function learnCalls(stage: Stage): Promise<CallLesson | null> {
  const { dependencies } = stage.running;
  if (dependencies === undefined) return null;
  const sampler = new Sampler(stage, dependencies);
  const samples = Object.entries(await sampler.sendSamples());
  const sitesOf = (references: readonly string[]) =>
    footprintOf(dependencies, references).map((one) => marked(stage, one));
  const all: CallSite[] = [];
  const plans = new Map<string, CallPlan>();
  for (const [endpoint, references] of samples) {
    const sites = sitesOf(references);
    // The ties of the next samples depend on which calls come after the response.
    dependencies.plans.noteSites(sites);
    all.push(...sites);
    const plan = planOf(stage, dependencies, endpoint, sites);
    plans.set(endpoint, { ...plan, ...(await sampler.secondOperation(endpoint, sites)) });
  }
  warnOfUncalled(stage, all);
  const footprints = () => Object.fromEntries(samples.map(([endpoint, marks]) => [endpoint, sitesOf(marks)]));
  return { sites: all, plans, endedAt: performance.now(), footprints };
}

function marked({ target }: Stage, site: CallSite): CallSite {
  const { required = [], optional = [] } = target.file.dependencies?.[site.dependency] ?? {};
  const isAmong = (routes: readonly string[]): boolean => routes.some((route) => covers(route, site.route));
  if (isAmong(optional)) return { ...site, isRequired: false };
  return isAmong(required) ? { ...site, isRequired: true } : site;
}

/** A route with a typing error would look checked. */
function warnOfUncalled({ target }: Stage, sites: readonly CallSite[]): void {
  for (const [name, { required = [] }] of Object.entries(target.file.dependencies ?? {})) {
    const called = sites.filter(({ dependency, count }) => dependency === name && count > 0).map(({ route }) => route);
    for (const route of required.filter((one) => !called.some((seen) => covers(one, seen))))
      warn(
        `dependencies.${name}.required has ${route}, but no fault-free operation wrote there, so it is not checked. They called: ${[...new Set(called)].join(", ") || "nothing"}`,
      );
  }
}

function planOf(
  { target, running }: Stage,
  { facts }: Dependencies,
  endpoint: string,
  all: readonly CallSite[],
): CallPlan {
  const { downstream, failpoints } = target.file.operations[endpoint] ?? {};
  const sites = all.filter(({ count, isAwaited, isNamed }) => count > 0 && (isAwaited || isNamed));
  if (downstream && running.processor !== null) return { sites, phases: [] };
  const keyed = sites.filter(({ dependency }) => facts[dependency]?.honoursKeys);
  const usual = keyed.find((one) => movesMoney(one) && one.isRequired !== false) ?? keyed[0] ?? sites[0];
  if (usual === undefined) return { sites, phases: [] };
  const phases = Object.values(CALL_PHASES).filter((phase) => usual.isAwaited && !failpoints?.phases.includes(phase));
  const { dependency, route, count } = usual;
  const main: MainCall = { dependency, route, isRequired: movesMoney(usual) && mayBeRequired(usual) };
  return { sites, usual: siteOf(usual), phases, ...(keyed.includes(usual) && count === 1 && { main }) };
}

class Sampler {
  readonly #stage: Stage;
  readonly #dependencies: Dependencies;
  readonly #builder: AttemptBuilder;

  constructor(stage: Stage, dependencies: Dependencies) {
    this.#stage = stage;
    this.#dependencies = dependencies;
    this.#builder = new AttemptBuilder(stage, SCENARIO);
  }

  async sendSamples(): Promise<CallSamples> {
    const { faults, log, facts } = this.#dependencies;
    const samples: Record<string, string[]> = {};
    await this.#quiet();
    faults.isLearning = true;
    for (const endpoint of Object.keys(this.#stage.target.file.operations)) {
      for (let number = 0; number < SAMPLES; number += 1) {
        const { reference } = await this.#send({ operation: `${endpoint}-${number}`, endpoint });
        samples[endpoint] = [...(samples[endpoint] ?? []), reference];
      }
    }
    faults.isLearning = false;
    const end = performance.now() + FIRST_CALL_MS;
    const isSilent = (name: string): boolean => !log.calls.some(({ dependency }) => dependency === name);
    while (Object.keys(facts).some(isSilent) && performance.now() < end) await this.#quiet();
    await this.#quiet();
    return samples;
  }

  /**
   * Can a resource take a second operation, as a payment takes a second partial refund? If a service repeats its first
   * response and writes nothing, it treats both as one operation. That is allowed.
   */
  async secondOperation(endpoint: string, sites: readonly CallSite[]): Promise<Pick<CallPlan, "secondOperation">> {
    const { facts, log } = this.#dependencies;
    const operation = this.#stage.target.file.operations[endpoint];
    if (operation?.setup === undefined || !sites.some(({ dependency }) => facts[dependency]?.honoursKeys)) return {};
    const changed = changeableFields(operation).map((field): Payload => ({ kind: "changed", field }));
    for (const payload of [{ kind: "original" } as const, ...changed.slice(0, 1)]) {
      const name = `${endpoint}-${payload.kind}`;
      const first = await this.#send({ operation: name, endpoint });
      const from = log.calls.length;
      const second = await this.#send({ operation: `${name}-again`, endpoint, payload, resourceOf: name });
      const calls = log.calls
        .slice(from)
        .filter(({ key, noun, isGuarded }) => key !== null && noun !== null && !isGuarded);
      if (calls.some(({ result }) => result === "mismatch")) return { secondOperation: payload };
      if (calls.length === 0 || !second.isSuccess) return {};
      if (await this.#hasTwoEffects(first, second)) return { secondOperation: payload };
    }
    return {};
  }

  async #hasTwoEffects(first: Sent, second: Sent): Promise<boolean> {
    const { effects } = await this.#stage.groundTruth.read();
    if (effects !== null) return effects.filter(({ operation }) => operation === first.reference).length > 1;
    const [one, other] = [first, second].map(({ outcome }) => (outcome.kind === "responded" ? outcome.body.text : ""));
    return one !== other;
  }

  async #send(partial: Omit<AttemptPlan, "caller">): Promise<Sent> {
    const plan = { ...partial, caller: firstCallerOf(this.#stage) };
    const { attempt, outcome } = await sendPlain(this.#stage, this.#builder, plan);
    await this.#quiet();
    const isSuccess = isAcknowledged(this.#stage.target, { ...attempt, payload: { kind: "original" } }, outcome);
    return { reference: attempt.reference, outcome, isSuccess };
  }

  /** A job that never stops calling must not block the run. */
  async #quiet(): Promise<void> {
    const end = performance.now() + FIRST_CALL_MS;
    do await sleep(QUIET_MS, undefined, { signal: this.#stage.signal });
    while (this.#dependencies.log.quietMs < QUIET_MS && performance.now() < end);
  }
}

interface Sent {
  readonly reference: string;
  readonly outcome: Outcome;
  readonly isSuccess: boolean;
}
