/** Drafts the scripts for a cause: the trials that plain requests may show, each with the checks that see its harm. */

import { grouped } from "../../core/grouped.ts";
import { formIn } from "../../model/run/route-identity.ts";
import { type NoScript, responseFields, type TrialScript } from "../../model/run/script-plan.ts";
import { isJobName } from "../../model/run/timed-job.ts";
import { AFTER_RATE_LIMIT } from "../../model/run/trial-identity.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import { routeHeadline } from "../../report/reported-route.ts";
import { NEEDS_DELAY, NEEDS_FAULT } from "../../report/reported-script.ts";
import {
  changedRetry,
  foreignResult,
  lostUpdate,
  otherRead,
  refusedDuplicate,
  severalResults,
  twoWinners,
} from "../../report/scripts/checks.ts";
import { DATABASE } from "../../report/scripts/database-client.ts";
import { isRace, type ScriptDraft } from "../../report/scripts/draft.ts";
import type { Check, ScriptPlan } from "../../report/scripts/runtime.ts";
import { assessmentsOf } from "../judge/counted-trials.ts";
import type { FailedTrial } from "./failed-trial.ts";
import { queriesFor } from "./harm-query.ts";

/** A race may miss. Its rounds are slow if each waits for jobs. */
const ROUNDS = { race: 30, raceWithJobs: 12, inTurn: 1 };
/** A round may need two control runs for each of four orders. */
const PLAYS = { ofRound: 3, ofControls: 8 };
const PAUSES_MS = { plain: 100, withJobs: 1000 };
/** Each draft may cost the run a try. This many use only responses, and as many use the database. */
const DRAFTS_MAX = 2;

type Comparison = Partial<Pick<ScriptPlan, "fields" | "steps" | "wrong">> & { readonly check?: Check };

/** The best draft comes first. Without any, the list has the reason. */
export function routeDrafts(failures: readonly [FailedTrial, ...FailedTrial[]]): readonly (ScriptDraft | NoScript)[] {
  const [lead] = failures;
  const rankOf = (failed: FailedTrial, { plan }: ScriptDraft): number =>
    2 * Number(failed.violation.harm !== lead.violation.harm) + Number(isRace(plan));
  const ranked = failures
    .flatMap((failed) => {
      const { script } = failed.trial;
      const drafts = script && "steps" in script && !obstacleOf(failed) ? draftsFor(failed, script) : [];
      return drafts.map((draft) => ({
        draft,
        rank: rankOf(failed, draft),
        members: [failed.group.name, script && "members" in script && script.members],
      }));
    })
    .sort((one, other) => one.rank - other.rank);
  const alike = grouped(ranked, ({ members, draft: { plan, checks } }) =>
    JSON.stringify([members, plan.steps, plan.queries, checks.map(({ name }) => name)]),
  );
  const distinct = [...alike.values()].map(([{ draft }]) => draft);
  const best = [false, true].flatMap((usesDatabase) =>
    distinct.filter(({ plan }) => "queries" in plan === usesDatabase).slice(0, DRAFTS_MAX),
  );
  const [first] = best;
  if (first === undefined) return [whyNoneFor(lead)];
  // A lock or a key in the memory of a process hides the harm at one URL.
  return first.plan.urls > 1 ? best : best.toSpliced(1, 0, { ...first, plan: { ...first.plan, urls: 2 } });
}

function whyNoneFor(failed: FailedTrial): NoScript {
  const { script } = failed.trial;
  const [worst] = failed.wrong;
  const reason = obstacleOf(failed) ?? (script && "whyNot" in script ? script : undefined);
  if (reason) return reason;
  if (script === undefined) return { whyNot: "the history lacks the requests of this failure" };
  return worst?.change.kind === "call"
    ? { whyNot: `only the provider sees this harm: count the calls of ${worst.change.place}` }
    : { whyNot: "a script can compare responses, counts, and sums, and Idemproof found none that shows this harm" };
}

/** A service that needs a restart for each play gets no bursts, so only its script shows whether a race needs a delay. */
function isUntriedRace({ plan, end }: FailedTrial["trial"]): boolean {
  const [step, ...others] = plan?.steps ?? [];
  const isHeld = step?.do === "overtake" && step.members.length > 1 && step.pauseMs === undefined;
  return isHeld && others.length === 0 && !end.expects && !end.isInJob && !end.withoutHolding;
}

function obstacleOf({ trial, violation }: FailedTrial): NoScript | undefined {
  const { fault, plan, end } = trial;
  const [start = {}, steps = []] = [plan?.start, plan?.steps];
  if (end.bound?.kind === "savedState" || plan?.walk)
    return { whyNot: "a script cannot lead an object through its states. Send the requests of the trigger by hand" };
  if (trial.sent.some(isJobName)) return { whyNot: "this failure needs time to pass" };
  if (plan?.flow) return { whyNot: "a script cannot interleave two flows. Send the requests of the trigger by hand" };
  if (plan?.story === AFTER_RATE_LIMIT) return { whyNot: "this failure needs enough requests to reach the rate limit" };
  if ("otherKeys" in start) return { whyNot: "this failure needs enough requests to fill the store of keys" };
  if (formIn(trial) === "sameHash") return { whyNot: "this failure needs two keys with the same hash" };
  if (end.bound || plan?.batch || violation.rule)
    return { whyNot: "a script cannot check a rule, a batch, or a bound on effects" };
  if (fault || end.identity?.family === "database-crash" || steps.some((step) => step.do === "fail"))
    return NEEDS_FAULT;
  if (steps.some((step) => step.do !== "deliver") && !end.withoutHolding?.failed && !isUntriedRace(trial))
    return NEEDS_DELAY;
  return [start, ...steps].some((one) => "agedMs" in one) ? { whyNot: "this failure needs time to pass" } : undefined;
}

/** A draft for each way to see the harm: in the responses, in reads, and in the database. */
function draftsFor(failed: FailedTrial, script: TrialScript): readonly ScriptDraft[] {
  const { group, trial, route, wrong } = failed;
  const { members, readTables, secrets, keys, names, setup, requests, envelope } = script;
  const { check, fields = [], steps = withFinalRetry(failed, script), ...expected } = comparisonOf(failed, script);
  const showsHarm = (tables: readonly string[] = []): boolean =>
    wrong.some(
      ({ change }) =>
        change.kind !== "call" && (tables.length === 0 || tables.some((one) => change.place.endsWith(one))),
    );
  const isOneOperation = trial.kind === "repeat" && !trial.plan?.start && `${trial.end.expects}` === members[0];
  const isSequence = !isOneOperation && steps.length > 1 && members.length > 1;
  // A control run of different requests in turn would be the trial itself.
  const hasControl = !isSequence || steps.flat().length > members.length;
  const reads = script.reads.filter((_read, at) => hasControl && showsHarm(readTables[at]));
  const draftOf = (sees: Check, waitsForJobs: boolean, more: Partial<ScriptPlan> = {}): ScriptDraft => {
    const rounds = isRace({ steps }) ? ROUNDS[waitsForJobs ? "raceWithJobs" : "race"] : ROUNDS.inTurn;
    const [warmUp] = isRace({ steps }) ? script.reads : [];
    const requestsOfPlay = setup.length + steps.flat().length + 2 * (more.reads?.length ?? 0);
    const plan: ScriptPlan = {
      secrets,
      keys,
      names,
      setup,
      requests,
      steps,
      cleanSteps: cleanStepsOf(failed, script, steps),
      reads: [],
      ...(warmUp && { warmUp }),
      ...(envelope && { envelope }),
      fields,
      once: members.flatMap((name, at) => (name in group.facts.onceBy || route.disturbance === "repeat" ? at : [])),
      ...(isOneOperation && { isOneOperation }),
      rounds,
      requestsMax: (rounds * PLAYS.ofRound + PLAYS.ofControls) * requestsOfPlay,
      pauseMs: PAUSES_MS[waitsForJobs ? "withJobs" : "plain"],
      urls: trial.end.needsTwoReplicas || trial.plan?.crossesReplicas ? 2 : 1,
      ...more,
    };
    return { failure: routeHeadline(route), trial: trial.reference, plan, checks: [sees] };
  };
  const hasJobs = group.trials.some(({ end }) => end.isInJob || end.beforeJobs);
  const isLate = hasJobs && mayBeOfJob(failed);
  const queries = hasControl ? queriesFor(failed) : [];
  return [
    ...(check ? [draftOf(check, hasJobs && steps.length > 1, expected)] : []),
    ...(reads.length > 0 ? [draftOf(otherRead, isLate, { reads })] : []),
    ...(queries.length > 0 ? [draftOf(otherRead, isLate, { secrets: [...secrets, DATABASE], queries })] : []),
  ];
}

/** Whether a background job may write a harmed table. False if the baseline's jobs changed none of those tables. */
function mayBeOfJob({ group, trial, wrong }: FailedTrial): boolean {
  const { changes, beforeJobs } = assessmentsOf(group).get(trial)?.clean.end ?? {};
  const ofHarm = (all: typeof changes) =>
    JSON.stringify(
      all?.filter(({ place, kind }) => kind !== "call" && wrong.some(({ change }) => change.place === place)),
    );
  return ofHarm(changes) !== ofHarm(beforeJobs);
}

/**
 * The steps of the script's baseline. For a race, it sends the same requests in turn, which is how a repaired service
 * behaves. If a plain repeat also runs again, it sends each request once. It omits a request that reuses a key.
 */
function cleanStepsOf(
  failed: FailedTrial,
  { members }: TrialScript,
  steps: TrialScript["steps"],
): TrialScript["steps"] {
  const { group, trial, route } = failed;
  const all = steps.flat();
  if (route.disturbance === "race" && group.facts.repeat?.effect !== "runs-again") return all.map((one) => [one]);
  const isOnlyFirst =
    failed.keyUse !== undefined || trial.kind === "variation" || `${trial.end.expects}` === members[0];
  return [...new Set(isOnlyFirst ? all.slice(0, 1) : all)].map((one) => [one]);
}

/** Adds the retry that ends each trial with a key, if that retry was refused, or did the work again. */
function withFinalRetry({ trial: { end, words }, route }: FailedTrial, { steps }: TrialScript): TrialScript["steps"] {
  const { repeat, responses } = end;
  const successes = responses.filter(({ member, reading }) => member === repeat?.member && reading === "success");
  const hasNewResult =
    repeat?.ids !== undefined && successes.every(({ ids }) => JSON.stringify(ids) !== JSON.stringify(repeat.ids));
  return repeat?.reading === "refusal" || route.trial !== words || hasNewResult ? [...steps, [0]] : steps;
}

function comparisonOf(failed: FailedTrial, script: TrialScript): Comparison {
  const { group, trial, violation, route } = failed;
  const { responses, repeat } = trial.end;
  if (violation.kind === "not-refused") return foreignComparison(failed, script);
  const all = [...responses, ...(repeat ? [repeat] : [])];
  const steps = withFinalRetry(failed, script);
  const field = differingField(failed);
  if (field !== undefined) return { check: severalResults, fields: [field] };
  if (route.disturbance === "race" && assessmentsOf(group).get(trial)?.response?.kind === "extra-effect")
    return { check: twoWinners };
  const isDuplicate = script.members.length === 1 && script.steps.some(({ length }) => length > 1);
  const successes = responses.filter(({ reading }) => reading === "success");
  if (isDuplicate && successes.length > 1 && group.facts.repeat?.effect === "refused") return { check: twoWinners };
  const refusal = isDuplicate && successes.length > 0 ? refusalIn(failed) : undefined;
  if (refusal) return { check: refusedDuplicate, wrong: refusal };
  const columns = new Set(failed.wrong.flatMap(({ change }) => Object.keys(change.was ?? {})));
  const isPair = script.members.length === 2 && script.steps.length === 1 && script.steps.flat().length === 2;
  if (isPair && script.reads.length === 0 && columns.size > 0)
    return { check: lostUpdate, fields: [...columns], steps: script.steps };
  const last = script.members[steps.at(-1)?.[0] ?? 0];
  const own = all.filter(({ member }) => member === last);
  if (steps.some(({ length }) => length > 1) || own.at(-1)?.reading !== "refusal") return {};
  if (own[0]?.reading === "success" || trial.end.earlier?.length) return { check: changedRetry };
  // A refusal that leaves its key behind shows in the response to its retry.
  const leavesKey = route.places.every((place) => group.facts.evidence.holdsKey.includes(place));
  return leavesKey ? { check: changedRetry, steps: [...steps, ...steps.slice(-1)] } : {};
}

/** The final refusal that made the trial fail. A correct service may use a 409 or a 200 too, so those need their wording. */
function refusalIn({ group, trial, history }: FailedTrial): ScriptPlan["wrong"] {
  const refused = trial.end.responses.find(({ reading }) => reading === "refusal");
  if (!refused || assessmentsOf(group).get(trial)?.response?.level !== "failure") return undefined;
  const outcomes = history.attempts.flatMap(({ outcome }) => (outcome.kind === "responded" ? outcome : []));
  const { status, body } = outcomes.find((one) => meantStatus(one) === refused.status) ?? {};
  if (status === undefined || body === undefined) return undefined;
  return status === 409 || status < 400 ? { status, text: body.text } : { status };
}

/** An id that the successes of one request must share, and that differed in the trial. */
function differingField({ group: { facts }, trial: { end } }: FailedTrial): string | undefined {
  const all = [...end.responses, ...(end.repeat ? [end.repeat] : [])];
  const once = all.filter(({ member }) => member in facts.onceBy || facts.repeat?.effect === "same-response");
  const fields = once.flatMap(({ member, ids = {} }) =>
    Object.keys(ids).filter((field) =>
      once.some((one) => one.member === member && (one.ids?.[field] ?? ids[field]) !== ids[field]),
    ),
  );
  const steady = fields.filter((field) => !facts.volatile?.includes(field));
  return steady.find((field) => field.endsWith("/id")) ?? steady[0];
}

/** Equal responses prove a replay only if the second request would get another response by itself. */
function foreignComparison({ history, trial, keyUse }: FailedTrial, script: TrialScript): Comparison {
  const [first, other] = [script.members[0], script.members.at(-1)].map((name) => {
    const outcome = history.attempts.find(({ attempt }) => attempt.endpoint === name)?.outcome;
    return responseFields(outcome?.kind === "responded" ? outcome.body.text : script.firstBody);
  });
  const fields = [...(first ?? [])].flatMap(([field, value]) => (value && other?.get(field) === value ? field : []));
  const telling =
    keyUse?.by === "route"
      ? script.distinctFields
      : [...script.distinctFields, ...Object.keys(trial.end.responses[0]?.ids ?? {})];
  const canTell = keyUse?.by === "payload" || fields.some((field) => telling.includes(field));
  return canTell && script.members.length > 1 ? { check: foreignResult, fields } : {};
}
