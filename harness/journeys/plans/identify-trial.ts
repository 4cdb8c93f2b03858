/**
 * Gives each trial the name that identifies it in a known-failures file.
 * Unlike a trial's description, this name never changes between releases.
 */

import { BATCH_TRIALS } from "../../model/run/batch.ts";
import { BOUND_NAMES } from "../../model/run/effect-bound.ts";
import { FAULT_FORMS } from "../../model/run/fault-form.ts";
import {
  crossedIn,
  factsInName,
  hasNewKey,
  hasSecondCredential,
  type KeyUse,
  keyUseIn,
} from "../../model/run/key-use.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import { FORMS, formIn } from "../../model/run/route-identity.ts";
import {
  AFTER_RATE_LIMIT,
  JOB_AFTER_ITS_END,
  RACE_AT_LIMIT,
  RACE_IN_ROUTE,
  RETRY_AFTER_429,
  RETRY_AT_LIMIT,
  raceWith,
  type TrialIdentity,
} from "../../model/run/trial-identity.ts";
import {
  type HandlerFault,
  type HandlerPoint,
  isRaceForLimit,
  type ObjectStep,
  type TrialPlan,
} from "../../model/run/trial-plan.ts";
import { membersIn } from "../../model/run/trial-steps.ts";

const POINTS = {
  write: "a write to",
  read: "a read of",
  commit: "a commit of",
  call: "a call to",
  lookup: "a call to",
  response: "the response to",
};

export function identityOf(plan: TrialPlan, facts: Pick<RouteFacts, "route" | "requests">): TrialIdentity {
  const { kind, start, steps } = plan;
  const [step, next] = steps;
  const sent = steps.flatMap(membersIn);
  const routeOf = (member: string): string => (facts.requests[member] ?? factsInName(member)).route;
  const partner = sent.map(routeOf).find((route) => route !== facts.route);
  if (plan.isOfRules) return { family: "late-repeat", name: "a clean sequence" };
  if (plan.story === AFTER_RATE_LIMIT) return RETRY_AFTER_429;
  if (step && crossedIn(kind, plan)) return ofCrossing(keyUseIn({ facts }, { kind, sent }), step);
  if (plan.cleanup) {
    const hasDuplicate = sent.filter((one) => one !== plan.cleanup).length > 1;
    const when = kind === "repeat" ? "after the request" : hasDuplicate ? "during the request" : "before the response";
    return { family: "retention", name: `a cleanup of keys ${when}` };
  }
  if (plan.flow) return { family: "route-race", name: BOUND_NAMES.staleRead };
  if (plan.bound)
    return {
      family: plan.bound.kind === "lostWebhook" ? "order" : "late-repeat",
      name: BOUND_NAMES[plan.bound.kind],
    };
  if (plan.walk && kind === "repeat")
    return { family: "late-repeat", name: `a repeat after ${plan.walk.after.at(-1)}` };
  if (plan.batch) return { family: "late-repeat", name: BATCH_TRIALS[plan.batch] };
  const form = formIn({ sent });
  if (form && kind === "repeat") return { family: "late-repeat", name: `a repeat ${FORMS[form]}` };
  if (form) return { family: "other-request", name: `a second request ${FORMS[form]}` };
  if (hasNewKey({ kind, sent }) && new Set(sent).size < sent.length)
    return { family: "late-repeat", name: "a repeat after a request with another key" };
  if (start && "hasEvicted" in start)
    return {
      family: "database-crash",
      name: `${kind === "repeat" ? "a repeat" : "another payload"} after an eviction`,
    };
  if (kind === "variation") return ofKeyUse(keyUseIn({ facts }, { kind, sent }), sent.at(-1) ?? "", facts.route);
  if (step?.do === "fail" && next?.do === "fail" && next.agedMs !== undefined)
    return { family: "fault", name: `${faultName(step.fault)}, and then ${faultName(next.fault)}` };
  if (step?.do === "deliver" && next?.do === "fail")
    return { family: "fault", name: `a retry with ${faultName(next.fault)}`, ...nthOf(next.fault.at) };
  if (step?.do === "overtake" && step.timesOutWithinMs !== undefined)
    return { family: "lease", name: `the service's timeout before ${pointName(step.at)}`, ...nthOf(step.at) };
  if (step?.do === "overtake" && step.otherFails) return { family: "lease", name: "a retry after a failed takeover" };
  if (step?.do === "overtake" && step.failsFirstAt)
    return { family: "lease", name: "a retry during a stalled recovery" };
  if (step?.do === "overtake" && sent.length > 2)
    return { family: "duplicate-race", name: "a race with two duplicates" };
  if (plan.patienceMs !== undefined) return { family: "lease", name: "a retry after the promised lease" };
  if (next?.do === "deliver" && next.agedMs !== undefined) return JOB_AFTER_ITS_END;
  if (plan.crossesReplicas) return { family: "late-repeat", name: "a repeat on another replica" };
  if (start && "agedMs" in start) return { family: "retention", name: "a repeat with an old key" };
  if (start && "otherKeys" in start) return { family: "retention", name: "a repeat after many other keys" };
  if (start && "hasCrashed" in start)
    return { family: "database-crash", name: "a repeat after a crash of the database" };
  if (step?.do === "fail") {
    const beside = step.hasDuplicate ? ", after its duplicate" : steps.length > 1 ? ", and two retries at once" : "";
    const name = faultName(step.fault) + beside;
    return { family: "fault", name, ...nthOf(step.fault.at), ...(step.hasDuplicate && { hasDuplicate: true }) };
  }
  if (step?.do === "overtake" && step.otherWaitsAt)
    return { family: "lease", name: "a takeover after its owner has finished" };
  if (step?.do === "overtake" && step.pauseMs !== undefined)
    return {
      family: "lease",
      name: `an expired lease ${step.thenFails ? "and an error at" : "before"} ${pointName(step.at)}`,
      ...nthOf(step.at),
    };
  if (hasSecondCredential({ sent })) return { family: "late-repeat", name: "a repeat with a second credential" };
  if (kind === "order") return { family: "order", name: `coming after ${partner ?? facts.route}` };
  if (kind === "early") return { family: "order", name: `an early ${partner ?? facts.route}` };
  if (plan.isRetryAtLimit) return RETRY_AT_LIMIT;
  if (isRaceForLimit(plan))
    return kind === "repeat" ? { family: "limit", name: "a request beyond the limit" } : RACE_AT_LIMIT;
  if (kind === "repeat")
    return start && "after" in start
      ? { family: "late-repeat", name: `a repeat after ${routeOf(start.after)}` }
      : { family: "repeat", name: "a repeat" };
  if (partner !== undefined) return raceWith(partner);
  if (start && "repeats" in start)
    return { family: "route-race", name: start.objects ? "a race on two objects" : "a race after a first request" };
  if (sent.length === 1) return { family: "job-race", name: "a race with the next run of its job" };
  return new Set(sent).size === 1 ? { family: "duplicate-race", name: "a race with its duplicate" } : RACE_IN_ROUTE;
}

function ofKeyUse(use: KeyUse | undefined, member: string, route: string): TrialIdentity {
  switch (use?.by) {
    case "payload":
      return { family: "other-payload", name: `its key with another ${use.field}` };
    case "user":
      return { family: "other-user", name: "the key of another user" };
    case "object":
      return { family: "other-object", name: "the key of another object" };
    case "route":
      return { family: "other-route", name: `the key of ${use.route}` };
    case undefined:
      return { family: "other-request", name: `a request${member.split(route).at(-1)?.replace(/ #\d+/g, "")}` };
  }
}

function ofCrossing(use: KeyUse | undefined, step: ObjectStep): TrialIdentity {
  const { family, name } =
    use?.by === "route" ? { family: "other-route" as const, name: `its key at ${use.route}` } : ofKeyUse(use, "", "");
  if (step.do === "fail") return { family, name: `${name} after ${faultName(step.fault)}`, ...nthOf(step.fault.at) };
  if (step.do !== "overtake" || step.pauseMs === undefined) return { family, name: `${name} while it runs` };
  return { family: "lease", name: `${name} after an expired lease before ${pointName(step.at)}`, ...nthOf(step.at) };
}

function faultName({ id, form, at, isAfter, thenKills }: HandlerFault): string {
  if (form !== undefined) return `${FAULT_FORMS[form].name} ${pointName(at)}`;
  switch (id) {
    case "response-lost":
      return "a lost response";
    case "reply-lost":
      return `a lost reply to ${pointName(at)}`;
    case "kill":
      return `a kill ${isAfter ? "after" : "before"} ${pointName(at)}`;
    case "call-failed":
    case "write-refused":
      return `an error ${thenKills ? "and a kill " : ""}at ${pointName(at)}`;
  }
}

function pointName({ kind, place, isLate }: HandlerPoint): string {
  return `${POINTS[kind]} ${place}${isLate ? " in its job" : ""}`;
}

function nthOf({ nth = 1 }: HandlerPoint): Pick<TrialIdentity, "nth"> {
  return nth > 1 ? { nth } : {};
}
