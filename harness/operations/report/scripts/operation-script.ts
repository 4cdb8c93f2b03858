/** Builds the reproduction script for a failed operation, as in a `--url` run, from the requests in the history. */

import { grouped } from "../../../core/grouped.ts";
import { onceFor } from "../../../core/once-for.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import type { RecordedResponse } from "../../../model/run/responses.ts";
import { hasBaselines } from "../../../model/run/run-kind.ts";
import { type NoScript, responseFields } from "../../../model/run/script-plan.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import type { ViolationKind } from "../../../model/run/violation-kind.ts";
import type { ReportedViolation } from "../../../report/report.ts";
import { NEEDS_DELAY, NEEDS_FAULT } from "../../../report/reported-script.ts";
import {
  foreignResult,
  listedTwice,
  missingHeader,
  severalResults,
  wrongStatus,
} from "../../../report/scripts/checks.ts";
import type { ScriptDraft } from "../../../report/scripts/draft.ts";
import type { Check, ScriptPlan } from "../../../report/scripts/runtime.ts";
import { idsIn } from "../../judge/evidence/responses/result-ids.ts";
import { operationRequests } from "./operation-requests.ts";
import { TRAFFIC_MAX, withOtherTraffic, withWholeBurst } from "./script-traffic.ts";

/** Limits that make a script send few requests, slowly, because the service may belong to a third party. */
const BOUNDS = { atOnce: 4, steps: 5, writes: 20, pauseMs: 500 };
/** A longer gap between requests counts as a deliberate wait, such as for key expiry. Such failures get no script. */
const GAP_MICROS_MAX = 10_000_000;

const OF_STATUS: readonly (ViolationKind | undefined)[] = [
  "refused-after-success",
  "valid-request-refused",
  "new-key-refused",
  "not-refused",
  "other-status",
  "unpromised-response",
  "conflict-for-mismatch",
  "conflict-without-duplicate",
  "server-error",
];

type Steps = readonly (readonly Recorded[])[];

/** Drafts a script for each of a cause's violations with its harm, or says why HTTP requests alone cannot show it. */
export function* operationDrafts(
  violations: readonly ReportedViolation[],
  histories: ReadonlyMap<string, History>,
): Generator<ScriptDraft | NoScript> {
  const others = violations[0]?.otherRequests ?? 0;
  if (others > TRAFFIC_MAX) return yield { whyNot: "this failure needs more traffic than a script sends" };
  for (const violation of violations.filter(({ harm }) => harm === violations[0]?.harm)) {
    const history = histories.get(violation.scenario);
    const draft = history && draftFor(violation, history);
    if (draft) yield "plan" in draft && others > 0 ? withOtherTraffic(draft, others, histories.values()) : draft;
  }
}

function draftFor(violation: ReportedViolation, history: History): ScriptDraft | NoScript {
  if (isUnderLoad(history.scenario)) return { whyNot: "only `run` writes one, and this failure came under load" };
  if (hasBaselines(history.run)) return { whyNot: "a script cannot repeat the setup of this request" };
  if (history.faults.length > 0) return NEEDS_FAULT;
  if (violation.order) return NEEDS_DELAY;
  const named = history.attempts.filter(({ attempt }) => violation.attempts.includes(attempt.id));
  const keys = new Set(named.flatMap(({ attempt }) => attempt.key ?? []));
  const until = violation.harm === "twice" ? Infinity : Math.max(...named.map(({ invokedAt }) => invokedAt));
  const own = history.attempts.filter(
    (one) => named.includes(one) || (keys.has(one.attempt.key ?? "") && one.invokedAt <= until),
  );
  if (own.some(({ outcome }) => outcome.kind !== "responded")) return { whyNot: "this failure needs a lost response" };
  const steps = stepsOf(own, named);
  const sent = steps.flat();
  if (sent.some((one, at) => one.invokedAt - (sent[at - 1]?.completedAt ?? Infinity) > GAP_MICROS_MAX))
    return { whyNot: "this failure needs time to pass" };
  if (sent.length === 0 || named.some((one) => violation.harm !== "twice" && !isCovered(one, steps)))
    return { whyNot: "this failure needs more requests than a script sends" };
  const requests = operationRequests(steps, history.run, violation.harm === "twice");
  if ("whyNot" in requests) return requests;
  const { checks, ...compared } = checksOf(history, violation, steps, own as RecordedResponse[]);
  if (checks.length === 0 && !violation.harm) return { whyNot: "a script cannot check this promise" };
  if (checks.length + requests.reads.length === 0) return { whyNot: "no response shows this harm" };
  const rounds = sent.length > steps.length ? Math.floor(BOUNDS.writes / sent.length) : 1;
  const plan = {
    ...requests,
    ...compared,
    ...(sent.length > 1 && compared.wrong?.step !== 0 && { cleanSteps: [[0]] }),
    rounds,
    requestsMax: rounds * (sent.length + 2 * requests.reads.length),
    pauseMs: BOUNDS.pauseMs,
    urls: violation.advice?.id === "share-keys" ? 2 : 1,
    once: [],
  };
  const draft = {
    failure: violation.message,
    plan,
    checks: [...checks, ...(requests.reads.length > 0 ? [listedTwice] : [])],
  };
  // The script sends only a few duplicates. With `--url`, Idemproof cannot run it to check that these reproduce the
  // failure. So give the script a `--burst` option, which sends as many concurrent duplicates as the run did.
  return history.run.outlivesRun ? withWholeBurst(draft, own) : draft;
}

function isCovered({ invokedAt }: Recorded, steps: Steps): boolean {
  return steps.flat().some(({ completedAt }) => completedAt > invokedAt);
}

/** Puts overlapping requests into one step, and prefers those that the violation names. */
function stepsOf(attempts: readonly Recorded[], named: readonly Recorded[]): Steps {
  const steps: Recorded[][] = [];
  for (const one of attempts) {
    if (steps.at(-1)?.some(({ completedAt }) => completedAt > one.invokedAt)) steps.at(-1)?.push(one);
    else steps.push([one]);
  }
  const byRelevance = (one: Recorded, other: Recorded) => Number(named.includes(other)) - Number(named.includes(one));
  return steps
    .filter((step, at) => at < 2 || step.some((one) => named.includes(one)))
    .slice(0, BOUNDS.steps)
    .map((step) => step.sort(byRelevance).slice(0, BOUNDS.atOnce));
}

function checksOf(
  history: History,
  { kind, harm, attempts, message, header = history.contract.replay.marker?.header }: ReportedViolation,
  steps: Steps,
  responses: readonly RecordedResponse[],
): Pick<ScriptPlan, "fields" | "wrong"> & { readonly checks: readonly Check[] } {
  const successes = responses.filter(({ outcome }) => outcome.status < 400);
  const last = responses.find(({ attempt }) => attempt.id === attempts.at(-1));
  const step = steps.findIndex((some) => some.some((one) => one === last));
  if (last && step >= 0 && header && (kind === "missing-header" || kind === "missing-replay-marker"))
    return { fields: [], wrong: { step, status: last.outcome.status, header }, checks: [missingHeader] };
  // Checks the status, except for a success among concurrent requests: a correct service also accepts one of them.
  if (last && step >= 0 && OF_STATUS.includes(kind) && (steps[step]?.length === 1 || !successes.includes(last)))
    return { fields: [], wrong: { step, status: last.outcome.status }, checks: [wrongStatus] };
  const ids = [...new Set(successes.flatMap((one) => [...idsIn(one, history.contract).keys()]))];
  const bodyOf = onceFor(({ outcome }: RecordedResponse) => responseFields(outcome.body.text));
  const varies = (field: string, some: readonly RecordedResponse[]): boolean =>
    new Set(some.flatMap((one) => bodyOf(one).get(field) ?? [])).size > 1;
  const byRequest = [...grouped(successes, ({ attempt }) => JSON.stringify(attempt.request)).values()];
  if (harm !== "twice" && byRequest.length === 2 && steps[0]?.length === 1) {
    const shared = ids.filter((field) => !varies(field, successes));
    const isForeign = kind === "foreign-response" || kind === "missing-effect";
    if (isForeign && shared.length > 0) return { fields: shared, checks: [foreignResult] };
  }
  const inMessage = successes
    .slice(0, 1)
    .flatMap((one) => [...bodyOf(one).keys()].filter((at) => message.includes(at)));
  const differing = [...inMessage, ...ids].filter((field) => byRequest.some((same) => varies(field, same)));
  // Compares only one field, preferably the id, because others may differ even in the replays of a correct service.
  const fields = [differing.find((field) => field.endsWith("/id")) ?? differing[0] ?? []].flat();
  return { fields, checks: fields.length > 0 ? [severalResults] : [] };
}
