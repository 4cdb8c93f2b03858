/** Chooses the trial of a cause that plain requests show best, and the checks by which its script sees the harm. */
import { type NoScript, responseFields, type TrialScript } from "../../model/run/script-plan.ts";
import { routeHeadline } from "../../report/reported-route.ts";
import { NEEDS_DELAY, NEEDS_FAULT, type ReportedScript } from "../../report/reported-script.ts";
import {
  changedRetry,
  foreignResult,
  lostUpdate,
  otherRead,
  severalResults,
  twoWinners,
} from "../../report/scripts/checks.ts";
import type { Check, ScriptPlan } from "../../report/scripts/runtime.ts";
import { scriptOf } from "../../report/scripts/script-text.ts";
import { assessmentsOf } from "../judge/route-tallies.ts";
import type { FailedTrial } from "./failed-trial.ts";
import { queryFor } from "./harm-query.ts";

/** A race may miss. A read needs two rounds, because it is compared with two control runs. */
const ROUNDS = { race: 12, inTurn: 2 };
/** Each round may need four control runs. */
const PLAYS_PER_ROUND = 5;
const PAUSES_MS = { plain: 100, withJobs: 1000 };

type Comparison = Partial<Pick<ScriptPlan, "fields" | "steps">> & { readonly check?: Check };

export function routeScript(failures: readonly [FailedTrial, ...FailedTrial[]]): ReportedScript | undefined {
  const scripts = failures.flatMap((failed) => {
    const { script } = failed.trial;
    return script && "steps" in script && !obstacleOf(failed) ? scriptFor(failed, script) : [];
  });
  const [lead] = failures;
  const ofLead = scripts.filter(({ harm }) => harm === lead.violation.harm);
  const best = [...ofLead, ...scripts].find(({ canSee }) => canSee) ?? scripts[0];
  const { script } = lead.trial;
  return best?.script ?? obstacleOf(lead) ?? (script && "whyNot" in script ? script : undefined);
}

/** A service that needs a restart for each play gets no bursts, so only its script shows whether a race needs a delay. */
function isUntriedRace({ plan, end }: FailedTrial["trial"]): boolean {
  const [step, ...others] = plan?.steps ?? [];
  const isRace = step?.do === "overtake" && step.members.length > 1 && step.pauseMs === undefined;
  return isRace && others.length === 0 && !end.expects && !end.isInJob && !end.withoutHolding;
}

function obstacleOf({ trial, violation }: FailedTrial): NoScript | undefined {
  const { fault, plan, end } = trial;
  const [start = {}, steps = []] = [plan?.start, plan?.steps];
  if (end.bound?.kind === "savedState") return { whyNot: "send the requests of the trigger in turn" };
  if (end.bound || plan?.batch || violation.rule) return { whyNot: "the responses do not show this failure" };
  if (fault || "hasCrashed" in start || steps.some((step) => step.do === "fail")) return NEEDS_FAULT;
  if (steps.some((step) => step.do !== "deliver") && !end.withoutHolding?.failed && !isUntriedRace(trial))
    return NEEDS_DELAY;
  return [start, ...steps].some((one) => "agedMs" in one) ? { whyNot: "this failure needs time to pass" } : undefined;
}

function scriptFor(failed: FailedTrial, script: TrialScript) {
  const { group, trial, route, wrong, violation } = failed;
  const { members, readTables, secrets, keys, names, setup, requests } = script;
  const { check, fields = [], steps = withFinalRetry(failed, script) } = comparisonOf(failed, script);
  const showsHarm = (tables: readonly string[] = []): boolean =>
    wrong.some(
      ({ change }) =>
        change.kind !== "call" && (tables.length === 0 || tables.some((one) => change.place.endsWith(one))),
    );
  const isOneOperation = trial.kind === "repeat" && !trial.plan?.start && `${trial.end.expects}` === members[0];
  const isSequence = !isOneOperation && steps.length > 1 && members.length > 1;
  // A control run of different requests in turn would be the trial itself.
  const reads =
    isSequence && steps.flat().length === members.length
      ? []
      : script.reads.filter((_read, at) => showsHarm(readTables[at]));
  const checks = [...(check ? [check] : []), ...(reads.length > 0 ? [otherRead] : [])];
  const isRace = steps.some(({ length }) => length > 1);
  const rounds = isRace ? ROUNDS.race : reads.length > 0 ? ROUNDS.inTurn : 1;
  const isRepeat = route.disturbance === "repeat";
  const plan: ScriptPlan = {
    secrets,
    keys,
    names,
    setup,
    requests,
    steps,
    reads,
    fields,
    once: members.flatMap((name, at) => (name in group.facts.onceBy || isRepeat ? at : [])),
    ...(isOneOperation && { isOneOperation }),
    rounds,
    requestsMax: rounds * PLAYS_PER_ROUND * (script.setup.length + steps.flat().length + 2 * reads.length),
    pauseMs:
      group.hasBackgroundWork || group.trials.some(({ end }) => end.isInJob || end.beforeJobs)
        ? PAUSES_MS.withJobs
        : PAUSES_MS.plain,
    urls: trial.end.needsTwoReplicas || trial.plan?.crossesReplicas ? 2 : 1,
    query: [
      ...(isRace ? ["A race can miss, or need two replicas: give one URL for each."] : []),
      ...(isUntriedRace(trial) ? ["Idemproof saw this race with an injected delay, and did not try it without."] : []),
      ...queryFor(failed),
    ],
  };
  return { harm: violation.harm, canSee: checks.length > 0, script: scriptOf(routeHeadline(route), plan, checks) };
}

/** Adds the retry that ends each trial with a key, if only that retry has shown the harm. */
function withFinalRetry({ trial, route }: FailedTrial, { steps }: TrialScript): TrialScript["steps"] {
  return route.trial === trial.words && trial.end.repeat?.reading !== "refusal" ? steps : [...steps, [0]];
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
  const columns = new Set(failed.wrong.flatMap(({ change }) => Object.keys(change.was ?? {})));
  const isPair = script.members.length === 2 && script.steps.length === 1 && script.steps.flat().length === 2;
  if (isPair && script.reads.length === 0 && columns.size > 0)
    return { check: lostUpdate, fields: [...columns], steps: script.steps };
  const last = script.members[steps.at(-1)?.[0] ?? 0];
  const own = all.filter(({ member }) => member === last);
  if (steps.some(({ length }) => length > 1) || own.at(-1)?.reading !== "refusal") return {};
  if (own[0]?.reading === "success" || trial.end.earlier?.length) return { check: changedRetry };
  // A refusal that leaves its key behind shows in the response to its retry.
  const leavesKey = route.places.every((place) => group.facts.evidence?.holdsKey.includes(place));
  return leavesKey ? { check: changedRetry, steps: [...steps, ...steps.slice(-1)] } : {};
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
