/**
 * Finds outgoing calls for which a mock has no response, and adds their routes to the target file. At first, a mock
 * that `init` guessed handles only `POST /*`.
 */

import { Failure, gotServerError, withGuess } from "../../core/fail.ts";
import { siteOf } from "../../model/run/outbound.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { GUESSED_BODY } from "../../model/target/target-dependencies.ts";
import { likelyEmptyList } from "../../service/mocks/lookups/likely-shapes.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { FailedTest } from "../journeys/test-run.ts";
import type { Given } from "../proposal/proposal.ts";
import { documentedResponse } from "./documented-responses.ts";
import { causesOf, type Lead } from "./lead.ts";

type Call = Pick<SeenCall, "dependency" | "route" | "result" | "noun">;

class Unanswered extends Failure {
  readonly calls: readonly Call[];
  readonly hasWorked: boolean;

  constructor(calls: readonly Call[], cause?: Failure) {
    const advice = adviceOn(calls);
    const advised = cause && withAdvice(cause, advice);
    super(cause?.code ?? "not-ready", advised?.wording ?? advice, { cause: advised });
    this.calls = calls;
    this.hasWorked = cause === undefined;
  }
}

/**
 * Awaits `trial`, and throws if a mock lacked a route that `init` can add. `log` grows during the trial. `isWhole`
 * tells whether every operation worked.
 */
export async function withAnsweredCalls<Result>(
  given: Given,
  log: readonly Call[],
  trial: Promise<Result>,
  isWhole: (result: Result) => boolean,
): Promise<Result> {
  const result = await trial.catch((error: unknown) => {
    throw error instanceof Failure ? explained(error, given, log) : error;
  });
  const open = unansweredIn(log).filter((call) => !isNoted(given, call));
  // Leave a read unanswered if everything worked and the service also wrote to that mock. The service may create an
  // object only if its lookup finds none.
  const mayPrecedeWrite = ({ dependency }: Call) =>
    isWhole(result) &&
    log.some((one) => one.dependency === dependency && one.noun !== null && one.result === "executed");
  const missing = open.filter((call) => isGuessed(given, call) && !(call.noun === null && mayPrecedeWrite(call)));
  if (missing.length > 0) throw new Unanswered(missing);
  if (open.length > 0) process.stderr.write(`${withoutEnvironment(adviceOn(open))}\n`);
  return result;
}

/**
 * Proposes mock responses for unanswered calls. They are dropped again if the service worked without them and fails
 * with them.
 */
export function callLeads(failure: Failure, given: Given, files: ProjectFiles): readonly Lead[] {
  const found = unansweredOf(failure);
  const calls = found?.calls.filter((call) => isGuessed(given, call) && !isNoted(given, call)) ?? [];
  if (calls.length === 0) return [];
  const subject = calls.map(siteOf).join(", ");
  const answer = {
    title: withoutEnvironment(`a response to ${subject}`),
    given: calls.reduce((one, call) => withRoute(one, call, files), given),
  };
  const lead = { subject, why: "a mock lacks a route", changes: [answer] };
  if (!found?.hasWorked) return [lead];
  const without = calls.reduce((one, call) => noted(one, call, "unanswered", adviceOn([call])), given);
  return [
    { ...lead, isUnsolved: (next) => !unansweredOf(next)?.hasWorked },
    { subject, changes: [{ title: "without that response", given: without }] },
  ];
}

export function withResponse(given: Given, call: Call, body: unknown): Given {
  const all = mapIn(given.place, ["dependencies"]);
  const route = withoutEnvironment(call.route).replaceAll("[redacted]", "*");
  const respond = { ...mapIn(all, [call.dependency, "respond"]), [route]: { body } };
  const dependencies = { ...all, [call.dependency]: { ...mapIn(all, [call.dependency]), respond } };
  return { ...given, place: { ...given.place, dependencies } };
}

function explained(failure: Failure, given: Given, log: readonly Call[]): Failure {
  const calls = unansweredIn(log);
  if (calls.length > 0) return new Unanswered(calls, failure);
  if (failure instanceof FailedTest && failure.hasAdvice) return failure;
  const guessed = log.find((call) => given.calls?.[siteOf(call)] === "guessed");
  return guessed !== undefined && gotServerError(failure) ? withAdvice(failure, guessNote(guessed)) : failure;
}

function withRoute(given: Given, call: Call, files: ProjectFiles): Given {
  const documented = documentedResponse(files, call.route);
  const note = documented ? `the service calls ${siteOf(call)}, which responds as the README says` : guessNote(call);
  return noted(
    withResponse(given, call, documented ?? likelyEmptyList(files.texts, call.route) ?? GUESSED_BODY),
    call,
    documented ? "documented" : "guessed",
    note,
  );
}

function noted(given: Given, call: Call, how: NonNullable<Given["calls"]>[string], note: string): Given {
  return { ...given, calls: { ...given.calls, [siteOf(call)]: how }, notes: [...(given.notes ?? []), note] };
}

function unansweredIn(log: readonly Call[]): readonly Call[] {
  const calls = log.filter(({ result }) => result === "undeclared");
  return [...new Map(calls.map((call) => [siteOf(call), call])).values()];
}

export function unansweredOf(failure: Failure): Unanswered | undefined {
  return causesOf(failure).find((one) => one instanceof Unanswered);
}

/** Whether `init` guessed this mock. Dependencies that the user wrote are never changed. */
function isGuessed({ place, own }: Given, { dependency }: Call): boolean {
  const path = ["dependencies", dependency];
  return valueIn(own, path) === undefined && "respond" in mapIn(place, path);
}

function isNoted({ calls = {} }: Given, call: Call): boolean {
  return siteOf(call) in calls;
}

function adviceOn(calls: readonly Call[]): string {
  const places = [...new Set(calls.map(({ dependency }) => `dependencies.${dependency}.respond`))].join(" and ");
  return `the service calls ${calls.map(siteOf).join(" and ")}, and the mock has no such route: write its response into ${places}`;
}

function guessNote(call: Call): string {
  return `the service calls ${siteOf(call)}, whose response is a guess: write the real one into dependencies.${call.dependency}.respond`;
}

/**
 * After a server error, the advice replaces the guessed cause in the first line, because the call is the more likely
 * cause.
 */
function withAdvice(cause: Failure, advice: string): Failure {
  if (cause.guess && gotServerError(cause)) return withGuess(cause, `: ${advice}`);
  return new Failure(cause.code, (guess) => `${cause.wording(guess)}\n  ${advice}`, { cause });
}
