/** Rates the responses that no fault-free baseline explains. The first matching rule decides. */
import { formIn } from "../../model/run/route-identity.ts";
import { differencesBetween } from "../../model/run/state-changes.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import { varyingIn } from "./differences.ts";
import { OF_WHOLE_ROUTE, type Rule, weightOf } from "./policy.ts";
import { isMarkedFailed } from "./roles/failed-tries.ts";
import { isOtherNumber } from "./roles/quantities.ts";
import { promisesOnce } from "./roles/roles.ts";
import { mayBeEndedTry } from "./roles/stranded-status.ts";
import type { Comparison } from "./violation.ts";

interface Case extends Comparison {
  readonly kind: ViolationKind;
  /** The response field whose amount or latest id differs between the first response and a replay. */
  readonly field?: string | undefined;
  /** Whether the stored state is acceptable, which means that none of its differences is a failure. */
  readonly isRight: boolean;
  /** Whether the model of the operation, in client/, has found a response that is not true. */
  readonly isMisled?: true | undefined;
}

export const RESPONSE_POLICY: readonly Rule<Case>[] = [
  {
    id: "key-in-field",
    level: "note",
    when: "A used key succeeds with another payload, but the key was only measured, and may name an object. The run [asks about that route](../../../docs/reference/journeys.md#keys-and-routes)",
    applies: ({ kind, trial, group: { name, facts } }) =>
      kind === "not-refused" &&
      !formIn(trial) &&
      ((facts.onceBy[name] !== "header" && !facts.isPlainKey) ||
        (facts.evidence.isKeyOnlyMeasured === true && trial.end.identity?.family !== "other-user")) &&
      (facts.answer !== "once" || facts.scope !== undefined),
  },
  {
    id: "true-refusal",
    level: "note",
    when: 'After a fault, each retry gets a stored refusal, and no amount has changed and no call was made. This does not excuse a 409, a 5xx, a webhook, or a provider\'s 429. A request that does not promise "once" may keep getting any 4xx, if it has done all of its work or none',
    applies: (context) => !context.isMisled && (isStoredFailure(context) || isKeylessRefusal(context)),
  },
  {
    id: "healed-refusal",
    level: "note",
    when: "After a fault, each retry is refused, and a later webhook or scheduled run completes the work",
    applies: (context) => !context.isMisled && isUndone(context) && context.trial.end.healedBy !== undefined,
  },
  {
    id: "two-deletes",
    level: "note",
    when: "Two requests to one DELETE route both succeed, and the stored data is correct",
    applies: (context) => context.kind === "extra-effect" && context.isRight && hasOnlyOwnDeletes(context),
  },
  {
    id: "server-error",
    level: "note",
    when: 'A request gets a 5xx without a fault, but the stored data is correct. This does not excuse the plain repeat of a request that promises "once"',
    applies: ({ kind, trial, group }) => kind === "server-error" && !(trial.kind === "repeat" && promisesOnce(group)),
  },
  {
    id: "asked-route",
    level: "note",
    when: "The rule `installer` or `copied-session` already asks about the same trial",
    applies: (context) => context.differences.some((one) => OF_WHOLE_ROUTE.includes(weightOf(one, context).rule)),
  },
  {
    id: "other-amount",
    level: "question",
    when: "A retry gets another amount than the first response, or another id such as `last_entry_id` after another request, and you have not marked the route as `once`",
    applies: ({ field, group }) => field !== undefined && group.facts.answer !== "once",
  },
  {
    id: "response",
    level: "failure",
    when: "The responses [mislead the client](../../../docs/reference/journeys.md#what-fails), or differ in any other way",
    applies: () => true,
  },
];

function isKeylessRefusal(context: Case): boolean {
  if (isBroken(context) || promisesOnce(context.group)) return false;
  return context.kind === "refused-despite-effect" || (isUndone(context) && leftBy(context).length === 0);
}

function hasOnlyOwnDeletes({ trial, group: { facts } }: Case): boolean {
  return facts.route.startsWith("DELETE ") && trial.sent.every((one) => one.includes(facts.route));
}

function isUndone({ kind }: Case): boolean {
  return kind === "valid-request-refused" || kind === "refused-after-partial-effect";
}

function isBroken({ trial }: Case): boolean {
  const status = trial.end.responses.at(-1)?.status ?? 0;
  return status === 0 || status >= 500;
}

function isStoredFailure(context: Case): boolean {
  const { group, trial } = context;
  if (!isUndone(context) || trial.fault?.form === "throttle") return false;
  const isFinal = !isBroken(context) && trial.end.responses.at(-1)?.status !== 409;
  const hasEffect = leftBy(context).some((one) => one.change.kind === "call" || isOtherNumber(group, one));
  const storesOnlyFailure =
    (trial.end.changes.some((one) => isMarkedFailed(group, one)) || asksAboutStatus(context)) && !hasEffect;
  return isFinal && group.facts.onceBy[group.name] !== "event" && storesOnlyFailure;
}

/** Whether the run asks if an extra row only records a failed attempt. The answer decides if the refusal is true. */
function asksAboutStatus(context: Case): boolean {
  return context.differences.some(
    (difference) => mayBeEndedTry({ ...context, difference }) && weightOf(difference, context).level === "question",
  );
}

function leftBy({ group, trial }: Case) {
  return differencesBetween(trial.end.changes, [], varyingIn(group, trial));
}
