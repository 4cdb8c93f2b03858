/**
 * The report may ask the user whether a repeated request may take effect again. This file adds a table row to each such
 * question. For a likely defect, it also adds a trace and a suggested fix.
 */

import { extended } from "../../model/run/extended.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { plainPlaces } from "../../model/run/plain-places.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference, valueInWords } from "../../model/run/state-changes.ts";
import { witnessOf } from "../../report/failures/witness.ts";
import type { ReportedViolation } from "../../report/report.ts";
import type { Warning } from "../../report/reporters/questions.ts";
import { caseOf } from "../../report/trace/case.ts";
import { deedsOf } from "../../report/trace/deeds.ts";
import { traceOf } from "../../report/trace/make-trace.ts";
import { questionedRepeat, repeatedEffect, routeQuestions } from "../judge/repeat-question.ts";
import { ignoredMarkOf, type Mark } from "../judge/roles/ignored-mark.ts";
import { withOwnStatements } from "./own-statements.ts";
import { markRepair } from "./repairs/marks.ts";

export function withAskedRepeats(history: RunHistory, warnings: readonly Warning[]): readonly Warning[] {
  const all = history.scenarios.flatMap((one) => routeGroupsIn([one]).flatMap((group) => askedRepeats(group, one)));
  return warnings.map((warning) => {
    // All recorded requests of a route share one question. If any of them shows a likely defect, report that one.
    const own = all.filter(({ name }) => name === warning.name);
    const same = own.find(({ message }) => message === warning.message);
    const shown = same && (own.find(({ repeat }) => repeat?.likely) ?? same);
    return shown ? { ...withOtherEffects(shown, own), harms: warning.harms } : warning;
  });
}

/** Adds what the route's other requests do on a repeat, because the user's one answer applies to all of them. */
function withOtherEffects(shown: Warning, all: readonly Warning[]): Warning {
  const { message, repeat } = shown;
  const others = new Set(all.flatMap((one) => (one.repeat?.effect === repeat?.effect ? [] : one.repeat?.effect)));
  const more = [...others].map((effect) => `; for another request, ${effect}`).join("");
  const added = [...others].map((effect) => ` For another request, ${effect}.`).join("");
  return repeat ? { ...shown, message: message + added, repeat: { ...repeat, effect: repeat.effect + more } } : shown;
}

function askedRepeats(group: RouteGroup, history: History): readonly Warning[] {
  const [again, mark, { source, wasSafe }] = [questionedRepeat(group), ignoredMarkOf(group), group.facts];
  if (again === undefined || wasSafe) return [];
  return routeQuestions(group).map((question) => ({
    ...question,
    message: plainPlaces(question.message),
    choices: [...question.choices],
    repeat: {
      effect: plainPlaces(repeatedEffect(group, again)),
      ...(source && { source: [...source] }),
      ...(mark && { likely: likelyDefect(group, tracedRepeatIn(group, history), mark, again) }),
    },
  }));
}

/**
 * When a repeat shows a likely defect, Idemproof sends both requests again to trace their statements for the report.
 * Returns a copy of the history with only these two requests and their trace. If they were not traced, it has neither.
 */
function tracedRepeatIn({ trials }: RouteGroup, history: History): History {
  const trial: ConfirmedTrial | undefined = trials.find(({ kind, end }) => kind === "clean" && end.isSecondPlay);
  const attempts = history.attempts.filter(({ attempt }) => attempt.reference === trial?.reference);
  return extended(history, { attempts, faults: [], trace: trial?.trace && withOwnStatements(trial.trace, attempts) });
}

function likelyDefect(group: RouteGroup, history: History, mark: Mark, again: StateDifference) {
  const deeds = deedsOf(history, history.trace?.steps ?? [], history.attempts);
  const { title, text, notes = [] } = markRepair(deeds, history.attempts, mark, again);
  const places = [again.change.place, mark.change.place];
  const trace = traceOf(caseOf(history, asViolation(group, history, places)), () => ({ remarks: notes }));
  const value = mark.actual?.startsWith("<") ? "" : ` to ${valueInWords(mark.actual)}`;
  return {
    sign: plainPlaces(`the first request sets ${siteOfDifference(mark)}${value}, and that does not stop the repeat`),
    repair: { title: plainPlaces(title), text: plainPlaces(text) },
    ...(trace && { trace }),
  };
}

/** Builds a placeholder violation for a trace. Its texts are empty, because a trace does not read them. */
function asViolation({ facts }: RouteGroup, history: History, places: string[]): ReportedViolation {
  return {
    id: "",
    invariant: "",
    message: "",
    scenario: history.scenario.id,
    requirement: history.scenario.requirement,
    expected: "",
    actual: "",
    key: null,
    harm: "twice",
    route: {
      name: facts.route,
      partners: [],
      disturbance: "repeat",
      places,
      problem: "",
      trial: "",
      got: "",
      expected: "",
      details: [],
    },
    attempts: history.attempts.map(({ attempt }) => attempt.id),
    witnesses: history.attempts.map((one) => witnessOf(one, history)),
    repeat: "",
    replay: "",
  };
}
