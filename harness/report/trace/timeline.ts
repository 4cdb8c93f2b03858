/** A trace while it is being made: requests, steps, and faults on one time line. */
import type { FaultWindow, Recorded } from "../../model/run/history.ts";
import type { TracedCall, TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { baseNameOf } from "../../model/run/writes.ts";

/** A step of the service, with what the record proves about it. */
export interface Deed<Step extends TracedStep = TracedStep> {
  readonly step: Step;
  /** The requests that may have made it. Empty: a process made it outside of any request. */
  readonly makers: readonly Recorded[];
  /** The ids of the requests that it, or its transaction, names. */
  readonly names: readonly string[];
  /** What became of its transaction. */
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

/** What a remark can be about. A request stands for its response. */
export type Subject = TracedStep | Recorded;

/** The number of a row is known only when the trace is complete. `stepOf` gives words such as `step 4`. */
export type Words = (stepOf: (subject: Subject) => string) => string;

export interface Remark {
  readonly about: Subject;
  /** It says what is wrong. Other remarks only help to read the trace. */
  readonly isMark: boolean;
  readonly words: Words;
  /** The step whose effect it repeats. */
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

/** False for a command of Redis. */
export function isSql({ step }: Deed): boolean {
  return (
    step.type === "statement" &&
    /^\(?(select|with|insert|update|delete|merge|replace|call|begin|commit|rollback)\b/.test(step.text)
  );
}

export function isCall(deed: Deed): deed is Deed<TracedCall> {
  return deed.step.type === "call";
}

/** Null: the result does not say how many rows the statement found or changed. */
export function rowsOf({ result, text }: Pick<TracedStatement, "result" | "text">): number | null {
  // Redis has no value under the key, or did not set it.
  if (result === "null" || result === "empty") return 0;
  if (result === "0" && /^(h?setnx|h?exists|sadd|sismember|h?del|unlink) /.test(text)) return 0;
  const [, tagged, counted] = /^[A-Z]+(?: \d+)? (\d+)$|^(\d+) rows/.exec(result) ?? [];
  const rows = tagged ?? counted;
  return rows === undefined ? null : Number(rows);
}

/** It asks a store or a dependency to change something. */
export function isWrite({ step }: Deed): boolean {
  return step.type === "call" ? step.noun !== null : step.type === "statement" && step.writes.length > 0;
}

/** It changed something, at least until its transaction ended. */
export function isChange(deed: Deed): boolean {
  const { step } = deed;
  if (step.type !== "statement") return step.type === "call" && step.result === "executed";
  return isWrite(deed) && step.endedAt !== null && !step.hasFailed && rowsOf(step) !== 0;
}

export function isLasting(deed: Deed): boolean {
  return isChange(deed) && deed.fate === "committed";
}

/** The record ties it to no request. */
export function isUnnamed({ makers, names }: Deed): boolean {
  return makers.length === 0 && names.length === 0;
}

/** It looks for something certain, and is no poll. */
export function hasValues({ text, isBackground }: TracedStatement): boolean {
  return !isBackground && /\bwhere\b.*= ?(\$\d|\?)/.test(text);
}

/** It only calls a function or a procedure, so its text does not show what it changes. */
export function isFunction({ kind, text, reads, writes }: TracedStatement): boolean {
  return kind === "write" && reads.length + writes.length === 0 && /^(select|call) /.test(text);
}

/** `clock_timestamp()` and `pg_advisory_unlock()` take none. */
export function takesLock(text: string): boolean {
  return /(?<![a-z]|release_)lock\w*\(| for (no key )?update\b/.test(text);
}

export function isLock({ step }: Deed): boolean {
  return step.type === "statement" && takesLock(step.text);
}

export function isRemoval({ step }: Deed): boolean {
  return step.type === "statement" && /^(delete|del|getdel|hdel|unlink)\b/.test(step.text);
}

/** Does the record give both steps to one request, or to one process outside of requests? */
export function isSameActor({ step: one, makers }: Deed, { step: other, makers: others }: Deed): boolean {
  if (makers.length === 0 || others.length === 0)
    return makers.length === others.length && one.worker === other.worker && one.replica === other.replica;
  if (makers.length === 1 && others.length === 1) return makers[0] === others[0];
  return "connection" in one && "connection" in other && one.connection === other.connection;
}

/** False for the steps of related messages, each of which has its own id. */
export function haveOneKey(one: Deed, other: Deed): boolean {
  return new Set([...one.makers, ...other.makers].map(({ attempt }) => attempt.key)).size <= 1;
}

/** Equal for steps that do the same kind of thing at the same place. */
export function placeOf({ step }: Deed): string {
  if (step.type !== "statement") return step.type === "call" ? `${step.route} at ${step.dependency}` : "";
  const [verb = step.text.split(" ")[0]] = /\b(insert|update|delete|merge|replace)\b/.exec(step.text) ?? [];
  return `${verb} ${step.writes.join(" ")}`;
}

/** Does the record tie the step to these requests, and to no others? */
export function belongsTo({ makers, names }: Deed, requests: readonly Recorded[]): boolean {
  if (makers.length > 0) return makers.every((maker) => requests.includes(maker));
  return requests.some(({ attempt }) => names.includes(attempt.id));
}

/** It writes one of these tables, or calls one of these routes. */
export function isAt(deed: Deed, places: readonly string[]): boolean {
  if (!isStatement(deed)) return places.includes(placeOf(deed));
  return deed.step.writes.some((table) => places.map(baseNameOf).includes(baseNameOf(table)));
}

export function isOnlyBy({ makers }: Deed, request: Recorded): boolean {
  return makers.length === 1 && makers[0] === request;
}
