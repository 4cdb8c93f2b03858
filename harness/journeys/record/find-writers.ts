/**
 * Finds the recorded requests that write data or call a dependency, by replaying each candidate.
 * The search runs backwards: a change that a request does not reproduce is the background work of an earlier request.
 */

import { type FirstPlays, playFirst, type Recording } from "../play/baselines/first-plays.ts";
import { RouteSetting } from "../play/route-setting.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import type { RestoreOptions } from "../play/service/stored-state.ts";
import { type Checkpoint, changedRows } from "../play/state/checkpoint.ts";
import { reasonAfter } from "../play/trouble.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";
import { PAUSES_MS, quietMsOf } from "./record-test.ts";

/** A replay waits `more` longer for background work than the recording did, up to `most` in total. */
const LATE_MS = { more: 600, most: 30_000 };

/** Requests that follow each other in a recording. */
export type Stretch = readonly JourneyRequest[];

export interface Writer {
  readonly request: JourneyRequest;
  readonly setting: RouteSetting;
  /** Why replaying the request does not reproduce its recording. */
  readonly problem?: string;
  /** Whether every replay of the request was rejected. */
  readonly isRefused?: boolean;
}

/**
 * Splits a recording before each request that wrote before responding. Each part causes its own changes, so the
 * parts can be replayed in any order. Each independent sequence of requests from a test suite also starts a new part.
 */
export function stretchesOf(target: RestorableTarget, all: readonly JourneyRequest[]): readonly Stretch[] {
  const stretches: JourneyRequest[][] = [];
  for (const one of all) {
    const { before, responded, settled, changes, way } = one;
    // Check for an enqueued job separately, because comparisons ignore the service's own queue.
    const hasAddedJob = () =>
      way !== "" && changedRows(before, settled).some((row) => row.table.isOwnQueue && !row.before);
    const hasWritten =
      changes.length > 0 && (!target.noise.isEqual(target.state.changes(before, responded), []) || hasAddedJob());
    const isLeader =
      one.job !== undefined ||
      one.inSuite?.sequence !== stretches.at(-1)?.[0]?.inSuite?.sequence ||
      (hasWritten && one.request.method !== "GET");
    if (isLeader || stretches.length === 0) stretches.push([]);
    stretches.at(-1)?.push(one);
  }
  return stretches;
}

/**
 * Returns the writing requests in recorded order. Of several with the same code path, the first represents all.
 * Requests before `stretch` are searched only while a change is unexplained.
 */
export async function findWriters(
  probed: ProbeSetting,
  requests: readonly JourneyRequest[],
  isWanted: (request: JourneyRequest) => boolean,
  stretch: Stretch = requests,
): Promise<readonly Writer[]> {
  const writers: Writer[] = [];
  /** The latest change that no replay has reproduced yet, and the requests during which such changes appeared. */
  let open: { readonly end: Checkpoint; readonly suspects: Writer[] } | undefined;
  for (const [index, request] of [...requests.entries()].reverse()) {
    if (!open && !stretch.includes(request)) continue;
    const { before, after, changes, shape, answer } = request;
    const hasLateChange = !probed.target.noise.isEqual(probed.target.state.changes(before, after), changes);
    if (hasLateChange) open ??= { end: after, suspects: [] };
    const isUsual = requests.slice(0, index).some((one) => one.shape === shape);
    if (changes.length === 0 ? !open || requests[index - 1]?.shape === shape : !open && (isUsual || !isWanted(request)))
      continue;
    if (answer === "untested") {
      writers.push({
        request,
        setting: new RouteSetting(probed, request, before),
        problem: "the target file leaves it out",
      });
      if (changes.length > 0) open = undefined;
      continue;
    }
    const { writer, first } = await playWriter(probed, request, {}, open?.end);
    if (request.job) {
      // Drop a suspected startup job if it writes nothing now.
      // On a busy machine, the writes that were recorded for the job may have come from a delayed polling loop.
      if (first.result !== "writes-nothing" || !request.job.ofStart?.isGuess) writers.push(writer);
      continue;
    }
    if (first.result === "writes-nothing" || (first.result === "differs" && changes.length === 0)) {
      open ??= { end: after, suspects: [] };
      if (changes.length > 0) open.suspects.push(writer);
      continue;
    }
    if (first.result !== "equal" || !first.isWhole) writers.push(...(open?.suspects ?? []));
    writers.push(writer);
    open = undefined;
  }
  return [...writers, ...(open?.suspects ?? [])].reverse().filter(({ request }) => isWanted(request));
}

export async function playWriter(
  probed: ProbeSetting,
  request: JourneyRequest,
  restoring: RestoreOptions,
  end = request.settled,
): Promise<{ readonly writer: Writer; readonly first: FirstPlays }> {
  const { target } = probed;
  const { before, responded, settled } = request;
  const recording: Recording = {
    steps: request.steps,
    ends: [responded, settled, end].map((one) => target.state.changes(before, one)),
    lateMs: Math.min(end.atMs - responded.atMs + LATE_MS.more, LATE_MS.most),
  };
  const firstPlaysOf = (setting: RouteSetting): Promise<FirstPlays> =>
    playFirst(setting, recording).catch((error: unknown) => ({
      result: "differs",
      reason: reasonAfter(error, target),
    }));
  const playWith = async (options: RestoreOptions) => {
    const setting = new RouteSetting(probed, request, before);
    setting.plays.restoring = { ...restoring, ...options };
    return { setting, first: await firstPlaysOf(setting) };
  };
  const levels = () => (restoring.restarts ? [] : target.aliases.levelsFor(request.request));
  // Once the service is known to cache its sessions, a play without an alias may look right by chance.
  const fresh =
    target.aliases.needed && levels().includes("customers") ? await playWith({ aliases: "customers" }) : undefined;
  const plain = fresh?.first.result === "equal" ? fresh : await playWith({});
  const { setting, first: shifted } = (await withoutItsSchemas(target, request, plain, () => playWith({}))) ?? plain;
  if (shifted.result === "differs") setting.plays.restoring = { ...restoring, keepsTimes: true };
  const first = shifted.result === "differs" ? await firstPlaysOf(setting) : shifted;
  for (const aliases of (first.result !== "equal" && request.way !== "") || first.result === "differs"
    ? levels()
    : []) {
    const other = await playWith({ aliases });
    if (other.first.result !== "equal") continue;
    target.aliases.noteHelp(aliases);
    return { writer: { request, setting: other.setting }, first: other.first };
  }
  const isRefused = [shifted, first].every((one) => one.result !== "equal" && one.isRefused);
  const writer: Writer = { request, setting, ...(first.result !== "equal" && { problem: first.reason, isRefused }) };
  return { writer, first };
}

/** If a request that creates a schema differs from its recording, tries restores that take the schema away. */
async function withoutItsSchemas<Played extends { readonly first: FirstPlays }>(
  { state }: RestorableTarget,
  { before, after }: JourneyRequest,
  { first }: Played,
  playAgain: () => Promise<Played>,
): Promise<Played | undefined> {
  const createsSchema = after.states.some((one, at) => (one.schemaCount ?? 0) > (before.states[at]?.schemaCount ?? 0));
  if (first.result !== "differs" || !createsSchema || state.removesSchemas) return undefined;
  state.removesSchemas = true;
  const again = await playAgain();
  state.removesSchemas = again.first.result === "equal";
  return state.removesSchemas ? again : undefined;
}

/** How long after its response a handler may still write, as far as the recording shows. */
export function latestWorkMs(target: RestorableTarget, all: readonly JourneyRequest[]): number {
  const isUnchanged = (from: Checkpoint, to: Checkpoint): boolean =>
    target.noise.isEqual(target.state.changes(from, to), []);
  if (all.every(({ responded, after }) => isUnchanged(responded, after))) return 0;
  if (all.some(({ settled, after }) => !isUnchanged(settled, after))) return PAUSES_MS.long;
  return all.reduce((ms, one) => Math.max(ms, quietMsOf(one)), 0);
}
