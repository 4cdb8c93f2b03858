/**
 * Splits plan steps that send more than `limit` requests at once. A `start` step is not split if later steps need its
 * requests in flight, so its scenario must limit it with `keysAtOnce`.
 */
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { keyOf } from "./keys.ts";
import { wavesOf } from "./sizes.ts";

export function withinLimit(steps: readonly Step[], limit: number): readonly Step[] {
  return steps.flatMap((step, index): readonly Step[] => {
    switch (step.do) {
      case "burst":
        return step.attempts.length <= limit
          ? [step]
          : burstsOf(step.attempts, limit).map((attempts) => ({ ...step, attempts }));
      case "persist":
        return wavesOf(step.attempts, limit).map((attempts) => ({ ...step, attempts }));
      case "start":
        if (steps[index + 1]?.do !== "join") return [step];
        return wavesOf(step.attempts, limit)
          .flatMap((attempts): readonly Step[] => [{ do: "join" }, { ...step, attempts }])
          .slice(1);
      case "during":
        return [{ ...step, steps: withinLimit(step.steps, limit) }];
      case "while-fired": {
        const injections = step.injections.map((injection) => ({
          ...injection,
          steps: withinLimit(injection.steps, limit),
        }));
        return [{ ...step, injections, inTime: withinLimit(step.inTime ?? [], limit) }];
      }
      default:
        return [step];
    }
  });
}

/** Splits a burst into smaller ones. Requests with the same key stay together, so that they still race. */
function burstsOf(attempts: readonly AttemptPlan[], limit: number): readonly (readonly AttemptPlan[])[] {
  const keyIn = ({ key, operation }: AttemptPlan): string => key ?? keyOf(operation);
  const races = [...new Set(attempts.map(keyIn))].map((key) => attempts.filter((one) => keyIn(one) === key));
  const bursts: AttemptPlan[][] = [];
  for (const race of races.flatMap((one) => wavesOf(withFewerDuplicates(one, limit), limit))) {
    const last = bursts.at(-1);
    if (last !== undefined && last.length + race.length <= limit) last.push(...race);
    else bursts.push([...race]);
  }
  return bursts;
}

/** Drops duplicate requests until the race fits `limit`. Keeps one of each distinct request, even beyond the limit. */
function withFewerDuplicates(race: readonly AttemptPlan[], limit: number): readonly AttemptPlan[] {
  const texts = race.map((attempt) => JSON.stringify(attempt));
  const isFirst = texts.map((text, index) => texts.indexOf(text) === index);
  const different = race.filter((_, index) => isFirst[index]);
  return [...different, ...race.filter((_, index) => !isFirst[index])].slice(0, Math.max(limit, different.length));
}
