/**
 * Checks a rule from the target file such as `once per user, code`.
 * Requests with the same user and code must take effect once. Other requests must run or be refused.
 */

import { grouped } from "../../../../core/grouped.ts";
import { suggestion } from "../../../../core/nearest-name.ts";
import type { EffectBound, EffectPattern } from "../../../../model/run/effect-bound.ts";
import { breachOf, EFFECT } from "../../../../model/run/effect-bound.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import { agree, hasPart, isStrict, partNamesOf } from "../../experiments/bounds/answers.ts";
import type { BoundPlan } from "../../experiments/bounds/bound-plan.ts";
import { boundPlan } from "../../experiments/bounds/bound-plan.ts";
import { tryBound } from "../../experiments/bounds/bound-trials.ts";
import type { Move } from "../../experiments/bounds/step-effects.ts";
import { effectsOf, isSameCell } from "../../experiments/bounds/step-effects.ts";
import { haveOneDirection, totalOf } from "../../experiments/limits/step-limits.ts";
import { otherFieldsOf } from "../../experiments/requests/other-fields.ts";
import { asOtherUsers, UNUSED_KEY, withNewKey } from "../../experiments/requests/variants.ts";
import type { Explored } from "../../experiments/states/explore.ts";
import type { Explorer, Transition } from "../../experiments/states/explorer.ts";
import { numbersAt } from "../../experiments/states/position.ts";
import { reverses } from "../../experiments/states/saved-guards.ts";
import { excessInWords, isRequested, runOf, senderOf } from "../../experiments/states/second-bookings.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { join, laterThan } from "../../journey-route.ts";

const ANSWER = { situation: "retry", id: "the answer in the target file" } as const;

export function withoutBooking(moves: readonly Move[], words: string): EffectBound {
  return { kind: "secondUse", effects: moves.map(({ pattern }) => pattern), most: 0, words };
}

/**
 * Checks a rule from the target file, such as `once per code`, on a request that was sent to explore an object's
 * states. If the request had an effect that the rule forbids, returns a limit of zero such effects.
 * Repeating an effect is allowed if a request in between has undone it, as a refund undoes a payment.
 */
export function forbiddenBooking(
  route: JourneyRoute,
  explorer: Explorer,
  transition: Transition,
): EffectBound | undefined {
  const { upTo, parts } = route.request.scope ?? {};
  const { step, from, sent, moves } = transition;
  const limit = explorer.limits.get(step.action);
  for (const move of moves.filter((one) => upTo && (!limit || isRequested(transition, one, limit))).slice(0, 1)) {
    const run = runOf(transition, move);
    const [total, whole] = [
      totalOf(run, move),
      numbersAt(route, (run[0] ?? transition).from, step.action).get(upTo ?? ""),
    ];
    if (whole !== undefined && total > whole) return withoutBooking([move], excessInWords(total, upTo ?? "", whole));
  }
  const earlier = from.path.findLast(
    (one) => one.step.action === step.action && one.outcome === "books" && (!parts || agree(parts, one.sent, sent)),
  );
  if (!earlier || from.path.slice(earlier.to.path.length).some((one) => reverses(one, earlier))) return undefined;
  const isUndone =
    earlier !== from.path.at(-1) &&
    earlier.cellChanges.some((old) =>
      transition.cellChanges.some((now) => isSameCell(old, now) && old.from === now.from),
    );
  const isOnce = parts
    ? !parts.includes("job")
    : isStrict(route, "secondUse") &&
      earlier === from.path.at(-1) &&
      step.name === earlier.step.name &&
      step.way !== "other" &&
      transition.cellChanges.length === 0;
  const again = moves.filter((move) => earlier.moves.some((one) => haveOneDirection(one, move)));
  if (!isOnce || isUndone || again.length === 0) return undefined;
  return withoutBooking(
    again,
    `${senderOf(transition, earlier)} has the same effect on ${EFFECT} again${parts ? `, for the same ${parts.join(" and ")}` : ""}`,
  );
}

export async function tryAnswer(route: JourneyRoute, explored: readonly Explored[]): Promise<void> {
  const { request, run } = route;
  const { parts = [], upTo } = request.scope ?? {};
  const numbers = explored.flatMap(({ own }) =>
    (upTo ? own : []).flatMap(({ from, step }) => [...numbersAt(route, from, step.action).keys()]),
  );
  const same = route.all.filter((one) => one.route === request.route);
  const unknown =
    upTo && !numbers.includes(upTo) ? upTo : parts.find((part) => same.every((one) => !hasPart(one, part, parts)));
  if (unknown !== undefined) {
    const known = [...new Set(upTo ? numbers : same.flatMap(partNamesOf))];
    const reason = `found \`${unknown}\` in the answer for ${request.route}, expected one of: ${known.join(", ")}${suggestion(unknown, known)}`;
    return run.candidates.leaveOpen(ANSWER, reason, { blocksPass: true });
  }
  if (request.scope && isSealed(request))
    return run.candidates.leaveOpen(ANSWER, `its answer was not checked: ${NO_SIGNER}`);
  for (const plan of await answerPlans(route)) if (await tryBound(route, plan)) return;
}

/**
 * Plans to send variants of the request, such as a copy from another user, after the recorded request.
 * A variant is used only if, when sent alone, it has the same kind of effect as the recorded request.
 */
export async function answerPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, run, all, baselines } = route;
  const { parts } = request.scope ?? {};
  if (!parts || parts.includes("job") || run.facts.repeat?.effect === "runs-again" || !agree(parts, request, request))
    return [];
  const { moves, changes } = effectsOf(route, request);
  const { holdsKey = [] } = run.facts.evidence ?? {};
  const rows = changes.filter(
    ({ kind, place }) => kind === "insert" && (changes.length === 1 || !holdsKey.includes(place)),
  );
  const effects = (moves.length > 0 ? moves.map(({ pattern }) => pattern) : rows).map(
    ({ place, column }: EffectPattern) => ({ place, column }),
  );
  // Later recorded requests of the same kind are also variants with which to test the target file's rule.
  const later = laterThan(route).filter(({ shape }) => shape === request.shape);
  const variants = [
    ...(request.key === undefined ? [] : [request]),
    ...(request.onceBy === "event" ? [] : asOtherUsers(request, all)),
    ...[...grouped(later, (one) => String(parts.map((part) => agree([part], request, one)))).values()].map(
      ([one]) => one,
    ),
    ...(await otherFieldsOf(route)).requests,
  ];
  const named = parts.join(" and ");
  const plans: BoundPlan[] = [];
  for (const variant of variants) {
    const other = withNewKey({ ...request, ...variant }, UNUSED_KEY);
    const words = `a request with another ${parts.join(" or ")} gets a success, but has no effect on ${EFFECT}`;
    const runs: EffectBound = { kind: "otherOperation", effects, least: 1, words };
    const once: EffectBound = {
      kind: "secondUse",
      effects,
      most: 0,
      words: `a second request with the same ${named} has an effect on ${EFFECT}`,
    };
    const isSame = agree(parts, request, other);
    // Under a rule such as `once per key`, skip a variant that the rule treats as a new operation. Its trial would
    // require a second effect, but a request with a new idempotency key may rightly find nothing left to do.
    if (!isSame && parts.includes("key")) continue;
    const { play, trial } = await baselines.of([join(route, other)], {}, { isPatient: true });
    if (play.open.length === 0 && breachOf(runs, trial.end.changes) === undefined)
      plans.push({ ...boundPlan(route, other, isSame ? once : runs, request), byDefault: "failure" });
  }
  return plans;
}
