/** Builds the excerpt of each cause: the requests that show it, and their effects. */

import type { Judgement } from "../../../model/judging/judgement.ts";
import { mainCallsOf } from "../../../model/run/calls-of.ts";
import type { GroundTruth, History, Recorded } from "../../../model/run/history.ts";
import { movesMoney } from "../../../model/run/outbound.ts";
import { describe } from "../../../model/target/operation.ts";
import type { Excerpt, ExcerptRequest } from "../../../report/failures/excerpt.ts";
import { resourceNameOf } from "../../../report/failures/resource-name.ts";
import { shownAttempt } from "../../../report/failures/shown-attempt.ts";
import type { Report, ReportedViolation } from "../../../report/report.ts";
import { historyNamed } from "../../judge/trials/minimised.ts";
import { hasOtherCredential, isInvalid } from "../advice/attempts.ts";
import { subjectOf } from "../advice/incident.ts";
import { callExcerptOf } from "./excerpt-calls.ts";
import { callsOf, chargesOf, effectsOf } from "./excerpt-effects.ts";
import { shownEffects } from "./shown-effects.ts";

/** The maximum number of causes that get an excerpt. Further ones are only listed. */
const EXCERPTS_MAX = 12;

/** Builds one excerpt for each cause, in report order. */
export function excerptsOf({ history }: Judgement, { causes = [], invariants }: Report): readonly Excerpt[] {
  const violations = new Map(invariants.flatMap((one) => one.violations).map((one) => [one.id, one]));
  const leads = causes.length > 0 ? causes.map((cause) => cause.violation) : firstOfEach(invariants);
  return leads.slice(0, EXCERPTS_MAX).flatMap((id) => {
    const violation = causes.find((cause) => cause.violation === id)?.recipe?.failure ?? violations.get(id);
    const scenario = violation && historyNamed(history, violation.scenario);
    return violation && scenario ? (excerptOf(violation, scenario) ?? []) : [];
  });
}

/** Returns the id of each invariant's first violation. This is the fallback for reports without causes. */
function firstOfEach(invariants: Report["invariants"]): readonly string[] {
  return invariants.flatMap(({ violations: [first] }) => (first === undefined ? [] : [first.id]));
}

function excerptOf(violation: ReportedViolation, history: History): Excerpt | null {
  const shown = violation.witnesses.flatMap(
    ({ id }) => history.attempts.find(({ attempt }) => attempt.id === id) ?? [],
  );
  const [first, second] = shown;
  const last = shown.at(-1);
  if (last === undefined) return null;
  const { reference, key, request } = last.attempt;
  const thing = resourceNameOf(request.path);
  const requests = shown.map((one) =>
    requestOf(one, history, violation.trace?.labels[one.attempt.id] ?? one.attempt.id),
  );
  const references = shown.map(({ attempt }) => attempt.reference);
  return {
    violation: violation.id,
    thing,
    ...otherTableOf(history, last, thing),
    isMessage: history.run.isReceiver === true,
    requests,
    hasOtherCredential: first !== undefined && second !== undefined && hasOtherCredential(first, second),
    more: history.attempts.filter((one) => subjectOf(one) === subjectOf(last) && !shown.includes(one)).length,
    effects: effectsOf(shownEffects(history, references), thing, shown),
    effectCount: shownEffects(history, references)?.length ?? 0,
    charges: chargesOf(mainCallsOf(history, reference).filter(movesMoney), shown),
    calls: callsOf(mainCallsOf(history, reference)),
    ...callExcerptOf(history, violation, shown),
    records: key === null ? null : (known(history.records)?.get(key) ?? null),
  };
}

function otherTableOf({ run, footprints }: History, { attempt }: Recorded, thing: string): Pick<Excerpt, "otherTable"> {
  const queried = run.endpoints[attempt.endpoint]?.writes?.find(({ isEffect }) => isEffect)?.text ?? "";
  const watched = footprints?.tallies
    .get(attempt.reference)
    ?.find(({ isMain, source }) => isMain && source === "table");
  const table = /\b(?:into|update|from) ([\w$.]+)/.exec(queried)?.[1] ?? watched?.site;
  if (table === undefined) return {};
  // Requires the name to end with the resource, because `order_items` and `orders.total` do not hold one row per order.
  const name = table.replaceAll("_", "").toLowerCase();
  const stem = thing.replaceAll(" ", "").replace(/y$/, "");
  return ["", "s", "es", "y", "ies"].some((end) => name.endsWith(stem + end)) ? {} : { otherTable: table };
}

function known<Value>(truth: GroundTruth<Value>): Value | null {
  return truth.known ? truth.value : null;
}

function requestOf(recorded: Recorded, history: History, label: string): ExcerptRequest {
  const { attempt, invokedAt, completedAt, outcome } = recorded;
  const { caller, replica, request, key } = shownAttempt(attempt, history);
  const hasResponse = outcome.kind === "responded";
  return {
    id: attempt.id,
    label,
    key,
    caller,
    replica,
    method: request.method,
    path: request.path,
    headers: request.headers,
    body: request.body,
    fingerprint: attempt.fingerprint,
    isInvalid: isInvalid(recorded),
    invokedAt,
    completedAt: Number.isFinite(completedAt) ? completedAt : null,
    answer: {
      status: hasResponse ? outcome.status : null,
      words: describe(outcome),
      ...(!hasResponse && { failure: outcome }),
      headers: hasResponse ? outcome.headers : {},
      body: hasResponse ? outcome.body.text : "",
      bytes: hasResponse ? outcome.body.bytes : 0,
    },
  };
}
