/** Upgrades a route of a journey with its trials. What cannot be filled in is listed in `notRecorded`. */
import { firstCallsIn } from "../../model/run/first-calls.ts";
import { keyUseIn } from "../../model/run/key-use.ts";
import { siteOf } from "../../model/run/outbound.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import { NO_EVIDENCE, type RoleEvidence } from "../../model/run/role-evidence.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type CellGap, SITUATION_IDS } from "../../model/run/scorecard.ts";
import type { TrialFamily } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { missedGap, situationOfFamily } from "../../model/run/trial-situation.ts";
import type { UnrecordedFact } from "../../model/run/unrecorded.ts";
import { missedSituationIn } from "../../model/run/upgrade/sentences.ts";
import type { Lacking } from "./lacking.ts";
import { upgradedPlan, upgradedScript } from "./plans.ts";

/** The fields that some release has added. */
type Added =
  | "requests"
  | "situations"
  | "differentRequest"
  | "results"
  | "callRules"
  | "mayRace"
  | "firstCalls"
  | "keylessCalls";

type Later = "rateLimiters" | "messages";

export interface StoredFacts extends Lacking<Omit<RouteFacts, "evidence" | "gaps">, Added> {
  readonly evidence?: (Omit<RoleEvidence, Later> & Partial<Pick<RoleEvidence, Later>>) | undefined;
  /** `partial` is a former name of `limit`. */
  readonly gaps?: readonly (Omit<CellGap, "kind"> & { readonly kind: CellGap["kind"] | "partial" })[];
  readonly formerRoute?: string;
  readonly unreached?: readonly string[];
}

export interface StoredTrial extends Omit<ConfirmedTrial, "plan"> {
  readonly plan?: Lacking<TrialPlan, "phrases">;
}

export interface StoredRoute extends Omit<RouteGroup, "facts" | "trials"> {
  readonly facts: StoredFacts;
  readonly trials: readonly StoredTrial[];
}

export function upgradedRoute(stored: StoredRoute): RouteGroup {
  const route = { ...stored, facts: upgradedFacts(stored) };
  // The first release with journeys took differences in bookkeeping for notes, so it played no such trial again.
  const isUnconfirmed = ({ words }: RouteTrial): boolean =>
    stored.facts.evidence === undefined && !stored.trials.some((one) => one.end.isSecondPlay && one.words === words);
  return { ...route, trials: stored.trials.map((trial) => upgradedTrial(route, trial, isUnconfirmed(trial))) };
}

function upgradedFacts(stored: StoredRoute): RouteFacts {
  const { formerRoute, unreached: _, ...facts } = stored.facts;
  const { evidence } = facts;
  const notRecorded = unrecordedIn(facts);
  return {
    ...facts,
    ...(formerRoute !== undefined && { alias: formerRoute }),
    ...(notRecorded.length > 0 && { notRecorded }),
    // The first release with journeys sent a second sign-up with the session of the first.
    ...(evidence === undefined && { hasCopiedSessions: true }),
    requests: facts.requests ?? {},
    gaps: gapsOf(facts),
    situations: facts.situations ?? (facts.gaps ? SITUATION_IDS : []),
    differentRequest: facts.differentRequest ?? "runs",
    evidence: { ...NO_EVIDENCE, ...evidence },
    results: facts.results ?? [],
    callRules: facts.callRules ?? { optional: [], required: [] },
    mayRace: facts.mayRace ?? false,
    firstCalls: facts.firstCalls ?? firstCallsOf(stored),
    keylessCalls: facts.keylessCalls ?? {},
  };
}

function unrecordedIn({ evidence, results, gaps, mayRace }: StoredFacts): readonly UnrecordedFact[] {
  const recordedBy: readonly (readonly [UnrecordedFact, unknown])[] = [
    ["roles", evidence],
    ["final-retries", evidence],
    ["messages", evidence?.messages],
    ["response-order", results],
    ["early-ends", gaps],
    ["rivals", mayRace],
  ];
  return recordedBy.flatMap(([fact, field]) => (field === undefined ? fact : []));
}

/** Before the scorecard, a missed trial had only its description. */
function gapsOf({ gaps = [], missedTrials = [], notTested }: StoredFacts): readonly CellGap[] {
  const listed = gaps.map((gap): CellGap => ({ ...gap, kind: gap.kind === "partial" ? "limit" : gap.kind }));
  const missed = missedTrials.filter((words) => gaps.every(({ trial }) => trial !== words));
  if (missed.length === 0) return listed;
  // `notTested` holds for all cells only if no gap is undecided, and the missed trials must not change that.
  const isAllOpen = notTested !== undefined && gaps.every(({ kind }) => kind !== "undecided");
  return [
    ...(isAllOpen
      ? SITUATION_IDS.map((situation): CellGap => ({ situation, kind: "undecided", reason: notTested }))
      : []),
    ...listed,
    ...missed.map((words) => missedGap(missedSituationIn(words), words)),
  ];
}

/** Derives the first calls from the trace of a failed trial. */
function firstCallsOf({ name, trials }: StoredRoute): readonly string[] {
  const [trace] = trials.flatMap(({ sent, trace }) => (sent[0] === name && trace) || []);
  const steps = (trace?.steps ?? []).map((step) => {
    if (step.type === "call") return { call: siteOf(step) };
    return { tables: step.type === "statement" ? [...step.reads, ...step.writes] : [] };
  });
  const once = trials.find(
    ({ kind, story, sent }) => kind === "clean" && story === undefined && sent.length === 1 && sent[0] === name,
  );
  return firstCallsIn(steps, once?.end.changes ?? []);
}

function upgradedTrial(route: RouteGroup, { plan, ...trial }: StoredTrial, isUnconfirmed: boolean): ConfirmedTrial {
  if (trial.kind === "clean") return trial;
  const { script, end, fault } = trial;
  const situation =
    end.situation ?? situationOfFamily(end.identity?.family ?? familyOf(route, trial), fault?.id === "kill");
  return {
    ...trial,
    ...(plan && { plan: upgradedPlan(plan) }),
    ...(script && "requests" in script && { script: upgradedScript(script) }),
    end: { ...end, situation, ...(isUnconfirmed && { lacksConfirmation: true }) },
  };
}

function familyOf(route: RouteGroup, trial: RouteTrial): TrialFamily {
  if (trial.fault) return "fault";
  if (trial.end.hasExpired) return "lease";
  if (trial.kind === "variation") return keyUseIn(route, trial)?.by === "user" ? "other-user" : "other-payload";
  if (trial.sent.some((member) => member !== route.name)) return "pair-race";
  return trial.kind === "repeat" ? "repeat" : "duplicate-race";
}
