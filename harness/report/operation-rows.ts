/** The rows of the table of routes for the operations that a target file describes. */

import { isSuccess } from "../judge/evidence/responses/responses.ts";
import type { Judgement } from "../judge/judge.ts";
import type { History, Recorded } from "../model/run/history.ts";
import { hasDefaultContract } from "../model/run/replay-settings.ts";
import { isCommand } from "../model/target/command.ts";
import { HARMS } from "../model/target/harm.ts";
import { sameBody } from "../model/target/operation.ts";
import { foundIn } from "./failures/found.ts";
import type { Report } from "./report.ts";
import type { ReportedRoute } from "./reported-route.ts";

/** So many requests show which parts of a path are ids, and what a repeat does. */
const SAMPLES_MAX = 50;

type Repeat = Pick<ReportedRoute, "repeat" | "status">;

interface Use {
  readonly requests: Recorded["attempt"]["request"][];
  repeat: Repeat | undefined;
  /** One of its scenarios is inconclusive. */
  isOpen: boolean;
  failure?: string;
}

export function operationRows(judgement: Judgement, report: Report): readonly ReportedRoute[] {
  const { verdict, summary, weakEvidence = [], watched, reasons } = report;
  const questions = weakEvidence.flatMap((one) => one.joins ?? one).filter(({ name, harms }) => name && harms);
  const writersOf = (place = "") =>
    watched?.footprints?.filter(({ name }) => name === place).map(({ operation }) => operation) ?? [];
  const uses = usesIn(judgement);
  // A rule of the owner may fail without a request to blame.
  const isUnexplained = verdict !== "pass" && ![...uses.values()].some(({ failure, isOpen }) => failure || isOpen);
  return [...uses].map(([name, { requests, repeat, isOpen, failure }]): ReportedRoute => {
    const row = { route: routeOf(requests), operations: [name] };
    // An equal response would suggest that a repeat is safe.
    if (failure) return { ...row, result: verdict === "fail" ? "fail" : "inconclusive", reason: failure };
    const isAsked = questions
      .map((one) => writersOf(one.name))
      .some((writers) => writers.includes(name) || !writers.some((one) => uses.has(one)));
    if (isAsked || isOpen || isUnexplained || reasons.length > 0)
      return { ...row, ...repeat, result: "inconclusive", reason: isAsked ? "a question is open" : "not decided" };
    const state = summary?.twice.state;
    const reason =
      state === "unchecked" || state === "inconclusive"
        ? "its effects were not checked"
        : report.limits && "apart from documented limits";
    return { ...row, ...repeat, result: "pass", ...(reason && { reason }) };
  });
}

function usesIn(judgement: Judgement): ReadonlyMap<string, Use> {
  const uses = new Map<string, Use>();
  const broken = foundIn(judgement).filter(({ state }) => state === "broken");
  for (const { history, result } of judgement.scenarios.filter((one) => one.result !== "skip")) {
    for (const [index, operation] of history.operations.entries()) {
      for (const { endpoint, request } of operation.kinds) {
        const use = uses.get(endpoint) ?? { requests: [], repeat: undefined, isOpen: false };
        uses.set(endpoint, use);
        if (use.requests.length < SAMPLES_MAX) use.requests.push(request);
        use.isOpen ||= result === "inconclusive";
        if (index < SAMPLES_MAX && (history.faults.length === 0 || history.related))
          use.repeat ??= repeatIn(history, operation.attempts);
      }
    }
    const own = broken.filter(({ scenario }) => scenario === history.scenario.id);
    const endpoints = new Map(
      own.length === 0 ? [] : history.attempts.map(({ attempt }) => [attempt.id, attempt.endpoint]),
    );
    for (const {
      violation: { attempts, harm },
    } of own)
      for (const use of attempts.flatMap((id) => uses.get(endpoints.get(id) ?? "") ?? []))
        if (use.failure !== HARMS.twice) use.failure = harm ? HARMS[harm] : (use.failure ?? withoutHarm(history));
    history.putAway();
  }
  return uses;
}

/** The service may never have made the promises of a contract that its user did not name. */
function withoutHarm({ run, contract }: History): string {
  return hasDefaultContract(run.recipe) ? `no harm proved, but it differs from ${contract.id}` : "a promise is broken";
}

/** From an equal request that was sent after all earlier ones had their responses. */
function repeatIn(history: History, attempts: readonly Recorded[]): Repeat | undefined {
  const first = attempts.find((one) => isSuccess(history, one));
  const again = attempts.at(-1);
  if (first?.outcome.kind !== "responded" || again?.outcome.kind !== "responded" || first === again) return undefined;
  const sentOf = ({ attempt: { key, caller, request } }: Recorded): string =>
    JSON.stringify([key, caller, request.path, request.body]);
  const isPlain = attempts.every(
    (one) =>
      sentOf(one) === sentOf(first) &&
      !one.attempt.forged &&
      !one.attempt.malformed &&
      (one === again || one.completedAt <= again.invokedAt),
  );
  const { status, body } = again.outcome;
  const mayBeNew =
    /retention|signature|expir/.test(history.scenario.id) || (first.attempt.key === null && !history.related);
  if (!isPlain || mayBeNew || status >= 500) return undefined;
  return {
    status,
    repeat: status >= 400 ? "refused" : sameBody(first.outcome.body, body) ? "same-response" : "other-response",
  };
}

function routeOf(requests: Use["requests"]): string {
  const [first] = requests;
  if (first && isCommand(first)) return `${first.method} ${first.path}`;
  const [parts = [], ...others] = requests.map(({ path }) => path.replace(/\?.*/s, "").split("/"));
  const isId = (part: string, at: number): boolean =>
    /^\d+$|^(?=.*\d).{12,}$/.test(part) || others.some((other) => other[at] !== part);
  return `${first?.method} ${parts.map((part, at) => (at > 0 && isId(part, at) ? ":id" : part)).join("/")}`;
}
