/** Sends the request that `compensated` names, and learns which call undoes which, such as a refund and its charge. */

import type { Compensation } from "../../../model/run/compensation.ts";
import { routeListLine, siteOf, type Undoing } from "../../../model/run/outbound.ts";
import { covers } from "../../../service/mocks/declared-routes.ts";
import type { Dependencies } from "../../../service/mocks/dependencies.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { refundPatienceMs } from "../refunds-end.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { writesSoFar } from "./call-footprint.ts";
import { compensatedProblem, sendFailing } from "./failing-request.ts";
import { refusedCallAdvice } from "./refused-calls.ts";
import { type CallRoles, undoingsIn } from "./undoings.ts";

/** The second sample shows that the request always fails. It may also show a refund that the first sample lost. */
const SAMPLES = 2;
/** How long to wait for a dependency call that the service sends right after its response or background job. */
const QUIET_MS = 300;

/**
 * Returns the compensation of each endpoint. `failing` lists the endpoints whose plain request fails by design. Throws
 * a `not-ready` failure if a request does not fail, or makes no charge.
 */
export async function learnCompensations(
  stage: Stage,
  failing: readonly string[],
): Promise<ReadonlyMap<string, Compensation>> {
  const lessons = new Map<string, Compensation>();
  const builder = new AttemptBuilder(stage, "compensated");
  for (const [endpoint, { compensated }] of Object.entries(stage.target.file.operations)) {
    const isPlain = failing.includes(endpoint);
    if (compensated === undefined && !isPlain) continue;
    const samples = [];
    for (let number = 0; number < SAMPLES; number += 1)
      samples.push(await sample(stage, builder, { endpoint, number, isPlain }));
    const undone = ({ undoings }: Compensation): number => undoings.filter(({ undo }) => undo).length;
    const lesson = samples.reduce((best, one) => (undone(one) > undone(best) ? one : best));
    lessons.set(endpoint, { ...lesson, ...(isPlain && { isPlain }) });
  }
  return lessons;
}

/** Passes the compensations to all environments, so that they can inject faults at a refund and wait for a late one. */
export function teachCompensations(stages: readonly Stage[], lessons: ReadonlyMap<string, Compensation>): void {
  for (const { plans } of stages.flatMap(({ running }) => running.dependencies ?? []))
    for (const [endpoint, compensation] of lessons) {
      plans.set(endpoint, { sites: [], phases: [], ...plans.of(endpoint), compensation });
      const points = compensation.undoings.flatMap(({ charge, undo }) => [charge, undo ?? []].flat());
      for (const point of points.filter((one) => !plans.awaited.has(siteOf(one)))) {
        plans.noteSites([point]);
        if (point.isAwaited) continue;
        plans.late ??= { delayMs: 0, unnamed: new Set(), background: new Set() };
        if (!point.isNamed) plans.late.unnamed.add(siteOf(point));
      }
    }
}

interface Sample {
  readonly endpoint: string;
  readonly number: number;
  readonly isPlain: boolean;
}

async function sample(stage: Stage, builder: AttemptBuilder, one: Sample): Promise<Compensation> {
  const { dependencies } = stage.running;
  if (dependencies === undefined)
    throw compensatedProblem(
      stage,
      one.endpoint,
      "needs `dependencies`: Idemproof sees a charge and its refund only at a mock",
    );
  const { late, faults, log } = dependencies;
  const { signal } = stage;
  if (one.number === 0) await late.settle(signal);
  log.owners.expectAlone();
  late.isLearning = faults.isLearning = true;
  try {
    const { reference, refusal } = await sendFailing(stage, builder, one.endpoint, one.number);
    const roles = rolesOf(stage, dependencies, one);
    const found = (): readonly Undoing[] => undoingsIn(writesOf(dependencies, reference), roles);
    const isWhole = (undoings: readonly Undoing[]): boolean =>
      undoings.length > 0 && undoings.every(({ undo }) => undo);
    const isDone = (): boolean => log.quietMs > QUIET_MS && isWhole(found());
    const idleMs = (): number => (one.number === 0 ? refundPatienceMs(stage, dependencies) : late.quietMs);
    await late.wait({ isDone, idleMs, signal });
    if (found().length === 0)
      throw compensatedProblem(stage, one.endpoint, withoutCharge(stage, writesOf(dependencies, reference)));
    return { undoings: found(), ...(refusal && { refusal }) };
  } finally {
    late.isLearning = faults.isLearning = false;
  }
}

function writesOf(dependencies: Dependencies, reference: string): readonly SeenCall[] {
  return writesSoFar(dependencies).filter(({ guess }) => guess?.owner.reference === reference);
}

function rolesOf({ target }: Stage, { plans, facts }: Dependencies, { endpoint, isPlain }: Sample): CallRoles {
  const usual = (plans.lesson?.footprints()[endpoint] ?? []).map(siteOf);
  const fileOf = (call: SeenCall) => target.file.dependencies?.[call.dependency];
  const isListed = (call: SeenCall, routes: readonly string[] = []) => routes.some((one) => covers(one, call.route));
  const isMain = (call: SeenCall): boolean => plans.of(endpoint)?.usual === siteOf(call);
  return {
    isUsual: (call) => !isPlain && usual.includes(siteOf(call)),
    isKnown: (call) => fileOf(call)?.preset !== undefined,
    isOptional: (call) => isListed(call, fileOf(call)?.optional),
    isMain,
    mayCharge: (call) =>
      isMain(call) && (facts[call.dependency]?.honoursKeys || isListed(call, fileOf(call)?.required)),
    isLate: (call) => !call.isAwaited || plans.isLate(siteOf(call)),
  };
}

function withoutCharge(stage: Stage, [first]: readonly SeenCall[]): string {
  if (first !== undefined && first.noun === "call")
    return `failed, and none of its calls takes another one back. If ${siteOf(first)} is its charge, add ${routeListLine("required", first)}`;
  const advice =
    refusedCallAdvice(stage) ?? "It must fail after its charge. A request that is refused before belongs in `invalid`";
  return `failed without a charge, so there is no refund to check. ${advice}`;
}
