/**
 * The tally is the ground truth of a run. It is kept outside the database, in one file per environment. A service logs
 * the business writes of a transaction before it commits, and the outcome afterwards. A separate process adds the
 * outcomes that a fault kept the service from logging.
 */
import { appendFileSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { grouped } from "../../core/grouped.ts";

export interface BusinessWrite {
  readonly operation: string;
  /**
   * The kind of write. An order has a `main` and a `side` write. Its job logs `enqueued`, `parcel`, `invoice`, and
   * `done`. An event logs `state`, or `stale` if it overwrites newer data.
   */
  readonly part: "main" | "side" | "enqueued" | "parcel" | "invoice" | "done" | "state" | "stale";
  /** For a main write, the id that the response reports. */
  readonly id?: string;
}

export type Outcome = "committed" | "aborted" | "unknown";

export type Note =
  /** Logged before a commit. With `receipt`, the driver can later check whether the transaction committed. */
  | {
      readonly kind: "committing";
      readonly transaction: string;
      readonly receipt: string;
      readonly writes: readonly BusinessWrite[];
    }
  | { readonly kind: "ended"; readonly transaction: string; readonly outcome: Outcome }
  | { readonly kind: "acknowledged"; readonly operation: string; readonly id?: string }
  | { readonly kind: "refused" | "blocked"; readonly operation: string }
  /** A store or a provider has confirmed a write outside the database. Equal ids mean the same write. */
  | { readonly kind: "made"; readonly operation: string; readonly what: string; readonly id: string };

/** Everything that happened to one operation. A caller, a key, and a payload identify an operation. */
interface Fate {
  readonly main: readonly BusinessWrite[];
  readonly sides: number;
  /** How many times an old event overwrote newer state. */
  readonly stale: number;
  /** How many times the operation's job was enqueued and marked as done, and how many times each step was written. */
  readonly job: { readonly enqueued: number; readonly done: number; readonly steps: readonly number[] };
  /** The id in each successful response, or undefined if that response had no id. */
  readonly told: readonly (string | undefined)[];
  readonly isRefused: boolean;
  /** Whether a request was blocked by a claim that does not expire in time. */
  readonly isBlocked: boolean;
  /** The number of the operation's writes outside the database, by kind. */
  readonly made: ReadonlyMap<string, number>;
  /** True if it is unknown whether one of the operation's transactions committed. */
  readonly isInDoubt: boolean;
}

const HARMS = {
  twice: ({ main }) => main.length > 1,
  lost: ({ main, told, isInDoubt }) =>
    !isInDoubt && told.some((id) => !main.some((write) => id === undefined || write.id === id)),
  overwritten: ({ stale }) => stale > 0,
  denied: ({ main, isRefused }) => isRefused && main.length > 0,
  sideExtra: ({ main, sides, isInDoubt }) => !isInDoubt && sides > main.length,
  sideLost: ({ main, sides, told, isInDoubt }, hasSide) =>
    hasSide && !isInDoubt && told.length > 0 && sides < main.length,
  jobExtra: ({ main, job, isInDoubt }) =>
    !isInDoubt && (job.enqueued > main.length || job.steps.some((count) => count > job.enqueued)),
  /** A job that still waits in the queue when the run ends is not lost. */
  jobLost: ({ main, job, told, isInDoubt }, _, hasJobs) =>
    hasJobs && !isInDoubt && told.length > 0 && (job.enqueued < main.length || (job.done > 0 && job.steps.includes(0))),
  secondExtra: ({ made }) => [...made.values()].some((count) => count > 1),
  secondLost: ({ made, told }, _, __, hasSecond) => hasSecond && told.length > 0 && made.size === 0,
  refundLost: ({ made, isRefused }) => isRefused && made.has("charges") && !made.has("refunds"),
  blocked: ({ isBlocked, told }) => isBlocked && told.length === 0,
} satisfies Record<string, (fate: Fate, hasSide: boolean, hasJobs: boolean, hasSecond: boolean) => boolean>;

export interface Tally {
  readonly operations: number;
  readonly inDoubt: number;
  /** How many operations suffered each harm. Harms with a count of zero are omitted. */
  readonly harms: Readonly<Partial<Record<keyof typeof HARMS, number>>>;
}

export function addNote(file: string, note: Note): void {
  appendFileSync(file, `${JSON.stringify(note)}\n`);
}

/** Polls the file every `pauseMs`, and yields the new notes. */
export async function* followNotes(file: string, pauseMs: number): AsyncGenerator<readonly Note[]> {
  appendFileSync(file, "");
  for (let offset = 0; ; ) {
    await sleep(pauseMs);
    const added = readFileSync(file).subarray(offset);
    offset += added.lastIndexOf("\n") + 1;
    yield notesIn(added.toString());
  }
}

export function readTally(folder: string, hasSide: boolean): Tally {
  const environments = readdirSync(folder).map((name) => notesIn(readFileSync(join(folder, name), "utf8")));
  return tallyOf(environments, hasSide);
}

export function tallyOf(environments: readonly (readonly Note[])[], hasSide: boolean): Tally {
  const fates = environments.flatMap(fatesOf);
  const hasJobs = fates.some(({ job }) => job.enqueued > 0);
  const hasSecond = fates.some(({ made }) => made.size > 0);
  const counts = Object.entries(HARMS).map(
    ([harm, isSuffered]) =>
      [harm, fates.filter((fate) => isSuffered(fate, hasSide, hasJobs, hasSecond)).length] as const,
  );
  return {
    operations: fates.length,
    inDoubt: fates.filter(({ isInDoubt }) => isInDoubt).length,
    harms: Object.fromEntries(counts.filter(([, count]) => count > 0)),
  };
}

/** Returns the outcome of each transaction. The last note counts, but nothing overrides `committed`. */
export function outcomesOf(notes: readonly Note[]): ReadonlyMap<string, Outcome> {
  const outcomes = new Map<string, Outcome>();
  for (const note of notes) {
    if (note.kind === "ended" && outcomes.get(note.transaction) !== "committed") {
      outcomes.set(note.transaction, note.outcome);
    }
  }
  return outcomes;
}

/** Parses one note per line. Skips an incomplete last line, which another process is still writing. */
function notesIn(text: string): readonly Note[] {
  const lines = text.split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Note);
}

function fatesOf(notes: readonly Note[]): readonly Fate[] {
  const outcomes = outcomesOf(notes);
  const writes = notes.flatMap((note) =>
    note.kind === "committing"
      ? note.writes.map((write) => ({ ...write, kind: outcomes.get(note.transaction) ?? "unknown" }))
      : [],
  );
  const responses = notes.filter((note) => note.kind !== "committing" && note.kind !== "ended");
  return [...grouped([...writes, ...responses], ({ operation }) => operation).values()].map((facts) => {
    const committed = facts.flatMap((fact) => (fact.kind === "committed" ? [fact] : []));
    const countOf = (part: BusinessWrite["part"]): number => committed.filter((write) => write.part === part).length;
    const made = grouped(
      facts.filter((fact) => fact.kind === "made"),
      ({ what }) => what,
    );
    return {
      main: committed.filter(({ part }) => part === "main"),
      sides: countOf("side"),
      stale: countOf("stale"),
      job: { enqueued: countOf("enqueued"), done: countOf("done"), steps: [countOf("parcel"), countOf("invoice")] },
      told: facts.flatMap((fact) => (fact.kind === "acknowledged" ? [fact.id] : [])),
      isRefused: facts.some(({ kind }) => kind === "refused"),
      isBlocked: facts.some(({ kind }) => kind === "blocked"),
      made: new Map([...made].map(([what, same]) => [what, new Set(same.map(({ id }) => id)).size])),
      isInDoubt: facts.some(({ kind }) => kind === "unknown"),
    };
  });
}
