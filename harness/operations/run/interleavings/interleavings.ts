/**
 * Divides the time of a scenario between its pairs of requests. The floor (all interleavings with at most one switch)
 * runs first. Then come the other interleavings with few switches, from all pairs.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { FLOOR_SWITCHES, type InterleavingLimits } from "../../../model/run/interleaving.ts";
import type { Step } from "../../../model/run/scenario.ts";
import { EMPTY_CATALOGUE, UNKNOWN_CATALOGUE } from "../../../service/store-proxy/catalogue.ts";
import type { Stage } from "../stage.ts";
import { type CaseTools, InterleavingCase } from "./interleaving-case.ts";
import type { InterleavingTools } from "./interleaving-tools.ts";

/** The grace period for an interleaving that is still running at the deadline. */
const LAST_MS = 1_000;
/**
 * How many interleavings a case runs before the next case. Fresh keys get more than used keys, because they reveal most
 * races.
 */
const TURN = { fresh: 12, used: 4, manySwitches: 50 };

export async function runInterleavings(
  { cases, limits }: Extract<Step, { do: "interleavings" }>,
  given: InterleavingTools,
): Promise<void> {
  const { running, signal, habits } = given.stage;
  await using waits = await running.lockWaits(signal);
  const tools: CaseTools = { ...given, habits, ...(await schedulerPartsOf(waits)) };
  const all = cases.map((one) => {
    const isFloorOnly = !limits.isWhole && one.pair[0].endpoint !== cases[0]?.pair[0].endpoint;
    return new InterleavingCase(one, isFloorOnly ? { ...limits, switchesMax: FLOOR_SWITCHES } : limits, tools);
  });
  const until = Math.min(performance.now() + limits.ms, limits.endsAt ?? Infinity);
  const floorUntil = Math.min(performance.now() + (limits.floorMs ?? 0), limits.floorEndsAt ?? Infinity);
  for (let isFirst = true; isFirst || !(await hasFailed(given.stage, limits)); isFirst = false) {
    signal.throwIfAborted();
    const floor = all.filter(({ isAtFloor }) => isAtFloor).sort((one, other) => turnOf(one) - turnOf(other))[0];
    const endsAt = floor === undefined ? until : Math.max(until, floorUntil);
    if (!isFirst && performance.now() >= endsAt) break;
    const heldUntil = Math.max(endsAt, performance.now()) + LAST_MS;
    if (floor !== undefined) await floor.runNext(heldUntil);
    else if (!(await advance(all, limits, endsAt, heldUntil))) break;
  }
  for (const one of all) await one.finish();
}

/** The database queries that the scheduler needs. */
export async function schedulerPartsOf(
  waits: Awaited<ReturnType<Stage["running"]["lockWaits"]>>,
): Promise<Pick<CaseTools, "catalogueOf" | "blockersOf">> {
  // Continue if the database catalogue cannot be read. Equivalent interleavings are then not merged, which is slower
  // but misses no race.
  const catalogues = await waits.catalogues().catch(() => null);
  const catalogueOf = (database: string) =>
    catalogues === null ? UNKNOWN_CATALOGUE : (catalogues.get(database) ?? EMPTY_CATALOGUE);
  // Queue the lock queries, because a connection runs one at a time. The scheduler may start a new query while an
  // abandoned one is still running.
  const queries = new SerialQueue();
  return { catalogueOf, blockersOf: (pid, database) => queries.run(() => waits.blockersOf(pid, database)) };
}

/** Runs or prepares an interleaving. Returns false if nothing that is left fits into the remaining time. */
async function advance(
  all: readonly InterleavingCase[],
  { isWhole }: InterleavingLimits,
  endsAt: number,
  heldUntil: number,
): Promise<boolean> {
  const leftMs = endsAt - performance.now();
  const open = all.filter(({ wanted }) => wanted > 0);
  const stockMs = all.reduce((sum, { lost, coverage }) => sum + (lost?.count ?? 0) * coverage.meanMs, 0);
  const canLose = ({ lost, lacksLostRequests }: InterleavingCase): boolean =>
    lacksLostRequests && (lost?.leadMs ?? 0) + 2 * stockMs < leftMs;
  // Prefer a case with an interrupted request whose lease has ended, so that it runs before the key's record expires.
  const due = open.find(({ lost }) => lost !== null && lost.count > 0 && lost.readyInMs === 0);
  // Create lost requests early, so that other cases can run while the leases expire.
  const [next] = open
    .filter((one) => one.lost === null || canLose(one))
    .sort(
      (one, other) =>
        rankOf(one) - rankOf(other) ||
        (isWhole ? turnOf(one) - turnOf(other) : 0) ||
        Number(one.lost === null) - Number(other.lost === null),
    );
  const waitMs = Math.min(...open.map(({ lost }) => (lost?.count ? lost.readyInMs : Infinity)));
  if (due !== undefined) await due.runNext(heldUntil);
  else if (next !== undefined) await (next.lost === null ? next.runNext(heldUntil) : next.loseRequest());
  else if (waitMs < leftMs) await sleep(waitMs);
  else return false;
  return true;
}

/** One switch reveals most races, so all cases run those interleavings before any case runs more switches. */
function rankOf({ level }: InterleavingCase): number {
  return level > FLOOR_SWITCHES ? 1 : 0;
}

/** Cases take turns, so that one with very many interleavings cannot use up all the time. */
function turnOf(one: InterleavingCase): number {
  const turn = rankOf(one) > 0 ? TURN.manySwitches : one.isFresh ? TURN.fresh : TURN.used;
  return Math.floor(one.coverage.runs / turn);
}

async function hasFailed({ groundTruth, name, now }: Stage, { earlyStop }: InterleavingLimits): Promise<boolean> {
  if (earlyStop?.isDue() !== true) return false;
  const reading = groundTruth.exists ? await groundTruth.read() : null;
  return earlyStop.hasFailed(reading && { type: "observed", at: now(), scenario: null, stage: name, books: reading });
}
