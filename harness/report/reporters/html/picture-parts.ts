/** What a picture shows of a story: the requests with their marks. Both drawings are made of it. */
import type { ReportedViolation } from "../../report.ts";
import type { Story, StoryEffect, StoryRequest } from "../../story.ts";
import { decisivePairOf } from "./decisive-pair.ts";
import { deedOf, deedText, resultText } from "./statement.ts";
import { durationText, letterOf } from "./words.ts";

export interface Mark {
  /** `excess`: one effect too many. `missing`: the response promised it, and the database does not have it. */
  readonly kind: "statement" | "effect" | "excess" | "missing";
  /** Null: only its place before the response is known. */
  readonly at: number | null;
  readonly verb: string;
  readonly name: string;
}

export interface Part {
  readonly request: StoryRequest;
  readonly letter: string;
  /** In their order in time. */
  readonly marks: readonly Mark[];
}

export function partsOf(violation: ReportedViolation, story: Story): readonly Part[] {
  const isInLane = /downstream|reexecution/.test(violation.invariant) && violation.harm !== "twice";
  const all = isInLane ? [] : countedIn(violation, story);
  // Effects that no response names belong to no bar, unless a request without a response explains them.
  const effects = all.some(({ request }) => request !== null) ? all : [];
  const left = effects.filter(({ request }) => request === null);
  const verb = nounOf(violation, story) === "charge" ? "makes" : "creates";
  const owned = story.requests.map((request) => {
    const isOpen = (request.answer.status ?? 500) >= 500 && all.filter((one) => one.request !== null).length < 2;
    // An effect that no response names belongs to a request that got no response.
    return effects.find((effect) => effect.request === request.id) ?? (isOpen ? left.shift() : undefined);
  });
  const times = story.requests.map((request) => commitOf(request, story));
  // Without statements, the earlier response shows which effect came first.
  const first = firstOf(
    owned,
    times.map((at, index) => at ?? story.requests[index]?.completedAt ?? null),
  );
  return story.requests.map((request, index): Part => {
    const own = owned[index];
    const at = times[index] ?? null;
    const isExcess = violation.harm === "twice" && index !== first;
    const mark = own
      ? { kind: isExcess ? ("excess" as const) : ("effect" as const), at, verb, name: own.name }
      : isLost(violation, request)
        ? { kind: "missing" as const, at: null, verb: "not in the database:", name: `the ${story.thing}` }
        : null;
    return {
      request,
      letter: letterOf(index),
      marks: [...statementsOf(request, story), ...(mark === null ? [] : [mark])],
    };
  });
}

/** The request whose effect came first. The other effects are duplicates. */
function firstOf(owned: readonly (StoryEffect | undefined)[], times: readonly (number | null)[]): number {
  const indexes = owned.flatMap((effect, index) => (effect === undefined ? [] : [index]));
  return indexes.sort((one, other) => (times[one] ?? Infinity) - (times[other] ?? Infinity) || one - other)[0] ?? -1;
}

/** An effect becomes real with the last commit of its request. Null: the statements were not recorded. */
function commitOf({ id }: StoryRequest, { steps }: Story): number | null {
  const own = steps.filter(({ request }) => request === id);
  return own.findLast((step) => ["end", "write"].includes(deedOf(step).kind))?.at ?? null;
}

/** Only the statements of the decisive pair, and the same ones of the other request. The list below has them all. */
function statementsOf({ id }: StoryRequest, story: Story): readonly Mark[] {
  const pair = decisivePairOf(story);
  if (pair === null) return [];
  const { table } = deedOf(pair.read);
  const own = story.steps.filter((step) => step.request === id && deedOf(step).table === table);
  const read = own.find((step) => step === pair.read) ?? own.find((step) => deedOf(step).kind === "read");
  const write = own.find((step) => step === pair.write) ?? own.find((step) => deedOf(step).kind === "write");
  return [read, write].flatMap((step) =>
    step === undefined ? [] : [{ kind: "statement", at: step.at, verb: deedText(step), name: resultText(step) }],
  );
}

/** The effects that this violation is about: those at the processor, or those in the service's database. */
export function countedIn({ invariant }: ReportedViolation, { charges, effects }: Story): readonly StoryEffect[] {
  const isCharged = /downstream|reexecution/.test(invariant) && charges !== null;
  return (isCharged ? charges : effects) ?? [];
}

/** What one of these effects is called. */
export function nounOf(violation: ReportedViolation, story: Story): string {
  return story.route?.noun ?? (countedIn(violation, story) === story.charges ? "charge" : story.thing);
}

function isLost({ kind, attempts }: ReportedViolation, { id, answer: { status } }: StoryRequest): boolean {
  return kind === "missing-effect" && attempts.includes(id) && status !== null && status < 300;
}

/** A broken promise without a mark of its own shows in the last response. */
export function isWrong({ invariant, harm }: ReportedViolation, { requests }: Story, request: StoryRequest): boolean {
  const isMarked = harm === "twice" || harm === "lost" || /downstream|reexecution|atomic/.test(invariant);
  const last = requests.at(-1);
  const isError = (last?.answer.status ?? 0) >= 500 && request.answer.status === last?.answer.status;
  return !isMarked && (request === last || isError);
}

/** For how long two of the requests were in flight together, in words. Null: they were not. */
export function overlapOf({ requests, faults }: Story): { from: number; to: number; words: string } | null {
  const [first, ...others] = requests;
  const second = others.find((one) => first !== undefined && one.invokedAt < (first.completedAt ?? Infinity));
  if (first === undefined || second === undefined) return null;
  // A paused process does not count as in flight.
  if (faults.some(({ fault }) => fault === "pause-replica")) return null;
  const to = Math.min(first.completedAt ?? Infinity, second.completedAt ?? Infinity);
  if (!Number.isFinite(to)) return null;
  return { from: second.invokedAt, to, words: `both in flight for ${durationText(to - second.invokedAt)}` };
}
