/** Types and predicates for building a trace: requests, steps, and faults on one timeline. */
import type { FaultWindow, Recorded } from "../../model/run/history.ts";
import type { TracedCall, TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import { isDataStatement, removesData, takesLock } from "../../model/text/sql.ts";

/** A step of the service, with the requests it is attributed to and the outcome of its transaction. */
export interface Deed<Step extends TracedStep = TracedStep> {
  readonly step: Step;
  /** The requests that may have caused the step. Empty if it ran outside any request. */
  readonly makers: readonly Recorded[];
  /** The ids of the requests that the step or its transaction refers to. */
  readonly names: readonly string[];
  /** The outcome of the step's transaction. */
  readonly fate: "committed" | "undone" | "unknown";
  /** The step that ended its transaction. */
  readonly end?: TracedStep | undefined;
}

export type Entry = { readonly at: number } & (
  | { readonly type: "request" | "response"; readonly request: Recorded }
  | { readonly type: "deed" | "missing"; readonly deed: Deed }
  | { readonly type: "fault" | "healed"; readonly fault: FaultWindow }
  | { readonly type: "ageing"; readonly ms: number }
);

/** What a remark is attached to. A remark about a request appears at its response. */
export type Subject = TracedStep | Recorded;

/**
 * Builds a remark's text lazily, because row numbers are known only when the trace is complete. `stepOf` returns a text
 * such as `step 4`.
 */
export type Words = (stepOf: (subject: Subject) => string) => string;

export interface Remark {
  readonly about: Subject;
  /** Whether the remark says what is wrong. Other remarks only explain the trace. */
  readonly isMark: boolean;
  readonly words: Words;
  /** The earlier step whose effect the marked step duplicates. */
  readonly repeats?: TracedStep;
}

export function mark(about: Subject, words: Words, repeats?: TracedStep): Remark {
  return { about, isMark: true, words, ...(repeats && { repeats }) };
}

export function note(about: Subject, words: Words): Remark {
  return { about, isMark: false, words };
}

export function isStatement(deed: Deed): deed is Deed<TracedStatement> {
  return deed.step.type === "statement";
}

/** Returns false for a Redis command. */
export function isSql({ step }: Deed): boolean {
  return step.type === "statement" && (isDataStatement(step.text) || /^(begin|commit|rollback)\b/.test(step.text));
}

export function isCall(deed: Deed): deed is Deed<TracedCall> {
  return deed.step.type === "call";
}

/** The number of rows that the statement found or changed, or null if its result does not say. */
export function rowsOf({ result, text }: Pick<TracedStatement, "result" | "text">): number | null {
  // These Redis replies mean that the key has no value or was not set, which counts as zero rows.
  if (result === "null" || result === "empty") return 0;
  if (result === "0" && /^(h?setnx|h?exists|sadd|sismember|h?del|unlink) /.test(text)) return 0;
  const [, tagged, counted] = /^[A-Z]+(?: \d+)? (\d+)$|^(\d+) rows/.exec(result) ?? [];
  const rows = tagged ?? counted;
  return rows === undefined ? null : Number(rows);
}

/** Whether the step asks a store or a dependency to change something. */
export function isWrite({ step }: Deed): boolean {
  return step.type === "call" ? step.noun !== null : step.type === "statement" && step.writes.length > 0;
}

/** Whether the step changed something, even if it was rolled back later. */
export function isChange(deed: Deed): boolean {
  const { step } = deed;
  if (step.type !== "statement") return step.type === "call" && step.result === "executed";
  return isWrite(deed) && step.endedAt !== null && !step.hasFailed && rowsOf(step) !== 0;
}

export function isLasting(deed: Deed): boolean {
  return isChange(deed) && deed.fate === "committed";
}

/** Whether the step is attributed to no request. */
export function isUnnamed({ makers, names }: Deed): boolean {
  return makers.length === 0 && names.length === 0;
}

/** Whether the statement looks up a specific value, unlike a poll. */
export function hasValues({ text, isBackground }: TracedStatement): boolean {
  return !isBackground && /\bwhere\b.*= ?(\$\d|\?)/.test(text);
}

/** Whether the statement only calls a function or procedure, so that its text does not show what it changes. */
export function isFunction({ kind, text, reads, writes }: TracedStatement): boolean {
  return kind === "write" && reads.length + writes.length === 0 && /^(select|call) /.test(text);
}

export function isLock({ step }: Deed): boolean {
  return step.type === "statement" && takesLock(step.text);
}

export function isRemoval({ step }: Deed): boolean {
  return step.type === "statement" && removesData(step.text);
}

/** Whether both steps belong to the same request, or to the background work of the same process. */
export function isSameActor({ step: one, makers }: Deed, { step: other, makers: others }: Deed): boolean {
  if (makers.length === 0 || others.length === 0)
    return makers.length === others.length && one.worker === other.worker && one.replica === other.replica;
  if (makers.length === 1 && others.length === 1) return makers[0] === others[0];
  return "connection" in one && "connection" in other && one.connection === other.connection;
}

/** Whether the requests of both steps have the same key. Related messages do not, because each has its own id. */
export function haveOneKey(one: Deed, other: Deed): boolean {
  return new Set([...one.makers, ...other.makers].map(({ attempt }) => attempt.key)).size <= 1;
}

/** A grouping key for a step: its verb and tables, or its route and dependency. */
export function placeOf({ step }: Deed): string {
  if (step.type !== "statement") return step.type === "call" ? `${step.route} at ${step.dependency}` : "";
  const [verb = step.text.split(" ")[0]] = /\b(insert|update|delete|merge|replace)\b/.exec(step.text) ?? [];
  return `${verb} ${step.writes.join(" ")}`;
}

/** Whether the step is attributed to these requests and no others. */
export function belongsTo({ makers, names }: Deed, requests: readonly Recorded[]): boolean {
  if (makers.length > 0) return makers.every((maker) => requests.includes(maker));
  return requests.some(({ attempt }) => names.includes(attempt.id));
}

/** Whether the step writes one of these tables or calls one of these routes. */
export function isAt(deed: Deed, places: readonly string[]): boolean {
  if (!isStatement(deed)) return places.includes(placeOf(deed));
  return deed.step.writes.some((table) => places.map(baseNameOf).includes(baseNameOf(table)));
}

export function isOnlyBy({ makers }: Deed, request: Recorded): boolean {
  return makers.length === 1 && makers[0] === request;
}
