/** Builds the report's route table rows for the `operations` of a target file. */

import { grouped } from "../../../core/grouped.ts";
import { foundIn } from "../../../model/judging/found.ts";
import type { Judgement } from "../../../model/judging/judgement.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { hasDefaultContract } from "../../../model/run/replay-settings.ts";
import { saySame } from "../../../model/run/response-values.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { isCommand } from "../../../model/target/command.ts";
import { HARMS } from "../../../model/target/harm.ts";
import { OTHER_RESOURCE } from "../../../model/target/operation.ts";
import type { Report } from "../../../report/report.ts";
import type { ReportedRoute } from "../../../report/reported-route.ts";
import { undecidedReasons } from "../../judge/ledger/questions.ts";
import { cellsOf, QUESTION_IS_OPEN } from "./operation-cells.ts";
import { type OperationTrial, trialsOf } from "./operation-trials.ts";

/** The number of requests to sample to find the ids in a path, and the effect of a repeat. */
const SAMPLES_MAX = 50;

type Repeat = Pick<ReportedRoute, "repeat" | "status">;

interface Use {
  readonly requests: Recorded["attempt"]["request"][];
  repeat: Repeat | undefined;
  readonly trials: OperationTrial[];
  failure?: string;
}

export function operationRows(judgement: Judgement, report: Report): readonly ReportedRoute[] {
  const { weakEvidence = [], watched } = report;
  const questions = weakEvidence.flatMap((one) => one.joins ?? one).filter(({ name, harms }) => name && harms);
  const writersOf = (place = "") =>
    watched?.footprints?.filter(({ name }) => name === place).map(({ operation }) => operation) ?? [];
  const uses = usesIn(judgement);
  const isRunOpen = concernsEachRoute(judgement);
  return [...uses].map(([name, use]): ReportedRoute => {
    const isAsked = questions
      .map((one) => writersOf(one.name))
      .some((writers) => writers.includes(name) || !writers.some((one) => uses.has(one)));
    const cells = cellsOf(use.trials, { report, run: judgement.history.run, isAsked, isRunOpen });
    const row = { route: routeOf(use.requests), operations: [name], cells };
    const { repeat, failure } = use;
    // Omits `repeat` for a failure, because "same response" would suggest that a repeat is safe.
    if (failure) return { ...row, result: report.verdict === "fail" ? "fail" : "inconclusive", reason: failure };
    const open = cells.find(({ state }) => state === "undecided");
    if (isAsked || isRunOpen || open)
      return {
        ...row,
        ...repeat,
        result: "inconclusive",
        reason: isAsked ? QUESTION_IS_OPEN : (open?.reason ?? report.reasons[0]),
      };
    if (use.trials.length === 0) return { ...row, result: "skip", reason: "not tested: no trial sent it" };
    if (hasUncheckedEffects(report))
      return { ...row, ...repeat, result: "skip", reason: "not proved: its effects were not checked" };
    return { ...row, ...repeat, result: "pass", ...(report.limits && { reason: "apart from documented limits" }) };
  });
}

function hasUncheckedEffects({ summary, verdict }: Report): boolean {
  const state = summary?.twice.state;
  // Ignores an `inconclusive` state if the whole run is inconclusive, because another route may have caused it.
  return state === "unchecked" || (state === "inconclusive" && verdict !== "inconclusive");
}

/** Whether the run would stay inconclusive even if the user answered all its questions about tables. */
function concernsEachRoute({ history, reasons }: Judgement): boolean {
  const { watchedTables } = history;
  if (reasons.length === 0 || !watchedTables?.warnings.length) return reasons.length > 0;
  const lasting = undecidedReasons({ ...history, watchedTables: { ...watchedTables, warnings: [] } });
  const ofQuestions = undecidedReasons(history).filter((one) => !lasting.includes(one));
  return reasons.some((one) => !ofQuestions.includes(one));
}

function usesIn(judgement: Judgement): ReadonlyMap<string, Use> {
  const uses = new Map<string, Use>();
  const found = grouped(foundIn(judgement), ({ scenario }) => scenario);
  for (const scenario of judgement.scenarios.filter((one) => one.result !== "skip")) {
    const { history, result } = scenario;
    for (const [index, operation] of history.operations.entries()) {
      for (const { endpoint, request, query } of operation.kinds) {
        const use = uses.get(endpoint) ?? { requests: [], repeat: undefined, trials: [] };
        uses.set(endpoint, use);
        // The path of `--other-request` is no part of this route.
        const isOwn = query !== OTHER_RESOURCE || use.requests.length === 0;
        if (isOwn && use.requests.length < SAMPLES_MAX) use.requests.push(request);
        if (index < SAMPLES_MAX && (history.faults.length === 0 || history.related))
          use.repeat ??= repeatIn(history, operation.attempts);
      }
    }
    const own = found.get(history.scenario.id) ?? [];
    // Skips a failed `fuzz` batch whose failure is reported with a shorter sequence.
    const isSuperseded = result === "fail" && own.length === 0;
    for (const trial of isSuperseded ? [] : trialsOf(scenario, own)) {
      const use = uses.get(trial.endpoint);
      use?.trials.push(trial);
      for (const {
        violation: { harm },
      } of trial.found.filter(({ state }) => state === "broken"))
        if (use && use.failure !== HARMS.twice)
          use.failure = harm ? HARMS[harm] : (use.failure ?? withoutHarm(history));
    }
    history.putAway();
  }
  return uses;
}

/**
 * Describes a failure without harm. If the run has only assumed its contract, that is just a difference, because the
 * service may never have made those promises.
 */
function withoutHarm({ run, contract }: History): string {
  return hasDefaultContract(run.recipe) && !run.lacksContract
    ? `no harm proved, but it differs from ${contract.id}`
    : "a promise is broken";
}

/** What a repeat does, judged by an identical request that was sent after all earlier ones had finished. */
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
  if (!isPlain || mayBeNew || status >= 500 || status === 429) return undefined;
  return {
    status,
    repeat: status >= 400 ? "refused" : saySame(first.outcome.body, body) ? "same-response" : "other-response",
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
