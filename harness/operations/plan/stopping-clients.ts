/**
 * Decides which clients stop at their first success. A further attempt could repair a lost effect and hide the loss,
 * but only a further attempt reveals a wrong replay or a forgotten key. Each fault therefore needs clients of both
 * kinds.
 */
import { grouped } from "../../core/grouped.ts";
import { allSteps, hasFault } from "../../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { victimOf } from "./recipe-edit.ts";

/** The fields of a plan that name an operation. */
const NAMES: readonly string[] = ["operation", "reference", "resourceOf", "keyOwner"];

/**
 * In a plan with a fault, makes every second operation of each equivalent set stop at its first success, starting with
 * the first. If all operations then stop, as for a target that takes one request at a time, the plan is repeated with
 * twin operations that continue. A plan can override this with `stopsAtSuccess`.
 */
export function withStoppingClients(steps: readonly Step[]): readonly Step[] {
  if (!hasFault(steps)) return steps;
  const all = allSteps(steps);
  // Ignore steps for unanswered operations, because they never run after a success.
  const attempts = all.flatMap((step) => ("attempts" in step && !isForUnanswered(step) ? step.attempts : []));
  const undecided = [...grouped(attempts, ({ operation }) => operation)]
    .filter(([, own]) => own.length > 1 && own.every(isUndecided))
    .map(([operation]) => operation);
  if (undecided.length === 0) return steps;
  const equals = [...grouped(undecided, (operation) => treatmentOf(operation, all)).values()];
  const stopping = new Set(equals.flatMap((operations) => operations.filter((_, index) => index % 2 === 0)));
  const someContinue = stopping.size < undecided.length || attempts.some((one) => one.stopsAtSuccess === false);
  return [...steps.map((step) => marked(step, stopping)), ...(someContinue ? [] : forTwins(steps))];
}

/** Marks the attempt so that its client keeps sending the planned retries after a success. */
export function continuing(attempt: AttemptPlan): AttemptPlan {
  return { ...attempt, stopsAtSuccess: false };
}

/** Returns a copy of the operation under a new name (its twin), whose client keeps retrying after a success. */
export function twinOf(attempt: AttemptPlan): AttemptPlan {
  return continuing({ ...attempt, operation: twinName(attempt.operation) });
}

export function withTwin(attempt: AttemptPlan): readonly AttemptPlan[] {
  return [attempt, twinOf(attempt)];
}

function twinName(operation: string): string {
  return `${operation}, twin`;
}

function isForUnanswered(step: Step): boolean {
  return "only" in step && step.only === "unanswered";
}

/**
 * Whether the plan leaves `stopsAtSuccess` open. Invalid requests are excluded, because they have no effect to lose.
 */
function isUndecided({ stopsAtSuccess, payload }: AttemptPlan): boolean {
  return stopsAtSuccess === undefined && payload?.kind !== "invalid";
}

/** A grouping key made of an operation's steps and faults, without its name. */
function treatmentOf(operation: string, all: readonly Step[]): string {
  const parts = all.flatMap((step, index): readonly unknown[] => {
    if (step.do === "during") return victimOf(step.fault) === operation ? [step.fault] : [];
    const own = "attempts" in step ? step.attempts.filter((attempt) => attempt.operation === operation) : [];
    return own.length === 0 ? [] : [index, own];
  });
  return JSON.stringify(parts, (_, value) => (value === operation ? "" : value));
}

function marked<One extends Step>(step: One, stopping: ReadonlySet<string>): One {
  const inner = <Inner extends Step>(steps: readonly Inner[] = []) => steps.map((one) => marked(one, stopping));
  if (step.do === "together") return { ...step, lanes: step.lanes.map(inner) };
  if (step.do === "while-fired") return { ...step, injections: inner(step.injections), inTime: inner(step.inTime) };
  if (step.do === "during")
    return { ...step, steps: inner(step.steps), ...(step.meanwhile && { meanwhile: inner(step.meanwhile) }) };
  if (!("attempts" in step)) return step;
  const attempts = step.attempts.map((one) => (stopping.has(one.operation) ? { ...one, stopsAtSuccess: true } : one));
  return { ...step, attempts };
}

/** Copies the steps, and renames each operation to its twin. */
function forTwins(steps: readonly Step[]): readonly Step[] {
  return JSON.parse(JSON.stringify(steps), (field, value) => {
    if (typeof value !== "string") return value;
    if (field === "key") return value.replace(/(?<=\$\{uuid:)[^}]+/g, twinName);
    return NAMES.includes(field) ? twinName(value) : value;
  });
}
