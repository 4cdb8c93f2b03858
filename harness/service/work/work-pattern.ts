/**
 * Finds an operation's background work in the statements of two clean samples. It needs no knowledge of job libraries:
 * a poll is a statement that finds nothing while idle, and a timer is one that always finds something.
 */
import type { WorkStep } from "../../model/run/work.ts";

export interface Sighting {
  /** The normalised statement, without its values. */
  readonly name: string;
  /** The index of the process that sent the statement. Replicas come before workers. */
  readonly process: number;
  /** The kind of process. Processes that run the same code have the same role. */
  readonly role: string;
  readonly at: number;
  readonly kind: "read" | "write" | "commit";
  readonly isPublished: boolean;
  /** The statement found or changed nothing. Also true for the commit after such a statement. */
  readonly isEmpty: boolean;
  /** True if the statement's values contain the request's idempotency key. */
  readonly hasKey: boolean;
}

export interface WorkSample {
  readonly sightings: readonly Sighting[];
  readonly respondedAt: number;
  /** When the last call to a dependency came, or null if none came after the response. */
  readonly calledAt: number | null;
}

export interface NamedStep extends Omit<WorkStep, "hasRival"> {
  readonly process: number;
  readonly name: string;
  /** The occurrence of this statement name since the request was sent, from 1. */
  readonly pass: number;
}

export interface WorkPattern {
  readonly delayMs: number;
  readonly steps: readonly NamedStep[];
  readonly commits: readonly NamedStep[];
  /** The names of polling statements. A poll counts as a step of the job only if it finds something. */
  readonly polls: ReadonlySet<string>;
}

/** The replica that receives both sample requests. */
export const SAMPLED_REPLICA = 0;

/** The names of the statements that find or change rows while the service is idle, such as a heartbeat. */
export function timersIn(idle: readonly Sighting[]): ReadonlySet<string> {
  return new Set(idle.flatMap(({ name, isEmpty }) => (isEmpty ? [] : name)));
}

/** Returns null if only the request's own bookkeeping follows the response. */
export function patternOf(idle: readonly Sighting[], first: WorkSample, second: WorkSample): WorkPattern | null {
  const timers = timersIn(idle);
  const isInBoth = (one: Sighting): boolean =>
    !timers.has(one.name) && [first, second].every(({ sightings }) => sightings.some(({ name }) => name === one.name));
  const polls = new Set(
    [idle, ...[first, second].map((one) => outsideWork(one, timers))].flat().map(({ name }) => name),
  );
  const [earlier, later] = [first, second].map((sample) =>
    numbered(
      sample.sightings.filter((one) => isInBoth(one) && counts(one, polls)),
      sample.respondedAt,
    ).map((one) => ({
      ...one,
      isOfRequest: one.process === SAMPLED_REPLICA && one.at < sample.respondedAt && !polls.has(one.name),
      afterMs: one.at - sample.respondedAt,
    })),
  );
  const all = (later ?? []).flatMap((one) => {
    const twin = earlier?.find(({ name, pass }) => name === one.name && pass === one.pass);
    if (twin === undefined) return [];
    const afterMs = Math.max(one.afterMs, twin.afterMs);
    const isOfRequest = one.isOfRequest && twin.isOfRequest;
    return { ...one, isOfRequest, afterMs };
  });
  const work = all.filter(({ isOfRequest }) => !isOfRequest);
  const calls = [first, second].flatMap(({ calledAt, respondedAt }) =>
    calledAt === null ? [] : calledAt - respondedAt,
  );
  if (calls.length < 2 && isBookkeeping(work, polls)) return null;
  const stepOf = ({ name, pass, kind, process, isPublished }: Sighting & { readonly pass: number }): NamedStep => ({
    name,
    pass,
    isPublished,
    process,
    isCommit: kind === "commit",
    isRead: kind === "read",
    isPoll: kind !== "commit" && polls.has(name),
  });
  return {
    delayMs: Math.ceil(Math.max(0, ...calls, ...work.map(({ afterMs }) => afterMs))),
    steps: work.map(stepOf),
    commits: all.filter(({ isOfRequest, isPublished }) => isOfRequest && isPublished).map(stepOf),
    polls,
  };
}

export function counts({ name, isEmpty }: Pick<Sighting, "name" | "isEmpty">, polls: ReadonlySet<string>): boolean {
  return !isEmpty || !polls.has(name);
}

/** The background statements that found nothing and came before or after all the work. */
function outsideWork({ sightings, respondedAt }: WorkSample, timers: ReadonlySet<string>): readonly Sighting[] {
  const late = sightings.filter(({ at, process }) => at >= respondedAt || process !== SAMPLED_REPLICA);
  const isActive = ({ name, isEmpty }: Sighting): boolean => !isEmpty && !timers.has(name);
  const [from, until] = [late.findIndex(isActive), late.findLastIndex(isActive)];
  return late.filter(({ isEmpty }, index) => isEmpty && (index < from || index > until));
}

/** Numbers the statements of each name. The same statement from a second worker is a coincidence, and is dropped. */
function numbered(all: readonly Sighting[], from: number): readonly (Sighting & { readonly pass: number })[] {
  const passes = new Map<string, number>();
  const isOfRival = (one: Sighting): boolean => {
    const first = all.find(({ name, role, at }) => name === one.name && role === one.role && at >= from);
    return first !== undefined && first.process !== one.process && one.at >= first.at;
  };
  return all.flatMap((one) => {
    if (isOfRival(one)) return [];
    const pass = (passes.get(one.name) ?? 0) + 1;
    passes.set(one.name, pass);
    return { ...one, pass };
  });
}

/**
 * Whether the late work only stores the response under its key, as many handlers do. Other scenarios inject faults
 * there.
 */
function isBookkeeping(work: readonly Sighting[], polls: ReadonlySet<string>): boolean {
  if (!work.some(({ isPublished }) => isPublished)) return true;
  return work.every(
    ({ process, name, kind, hasKey }) =>
      process === SAMPLED_REPLICA && !polls.has(name) && (kind !== "write" || hasKey),
  );
}
