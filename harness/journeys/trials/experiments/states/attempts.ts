/**
 * Lists the ways to try one request in a state. The first try normally uses the test data as it is. Later tries edit a
 * stock or a balance, so that the outcome does not depend on the test data. The first try with an effect counts.
 */

import type { Edit } from "../limits/resource-edits.ts";
import { PLENTY, withHeadroom, withMoreHeadroom } from "../limits/resource-edits.ts";
import type { Level, Resource } from "../limits/resources.ts";
import type { Step } from "./steps.ts";

/** A stock or a balance that a request uses, with how much is left before that request. */
export interface Reserve {
  readonly resource: Resource;
  readonly level: Level;
  readonly isSure: boolean;
  /** Whether an earlier request of the search has lowered this stock or balance on purpose, to test its limit. */
  readonly isUnderTest: boolean;
}

export interface Situation {
  readonly step: Pick<Step, "way" | "site" | "headroom">;
  readonly reserves: readonly Reserve[];
  /**
   * The amount to send. Undefined keeps the recorded amount. Null means that no suitable amount exists in this state.
   */
  readonly amount: number | undefined | null;
  /** The amount field of the recorded request, such as a quantity. Undefined if the client sends no amount. */
  readonly field: { readonly recorded: number; readonly unit: number; readonly site: string | undefined } | undefined;
  /** Whether another limit, such as "at most 10 in one order", prevents one request from taking the whole stock. */
  readonly isCapped: boolean;
}

export interface Attempt {
  readonly amount: number | undefined;
  readonly edits: readonly Edit[];
  /** The columns that this attempt refills, such as `products.stock`. */
  readonly raised: readonly string[];
  /** True if this attempt is only a fallback, for when a store rejects the edits of the previous attempt. */
  readonly isSpare?: boolean;
}

/** When the search lowers a stock or a balance on purpose, it leaves enough for this many requests. */
const LITTLE = 3;

export function attemptsIn(situation: Situation): readonly Attempt[] {
  const { step, reserves, amount, field, isCapped } = situation;
  const sure = reserves.filter(({ isSure }) => isSure);
  const named = sure.find(({ resource }) => resource.site === step.site);
  if (step.headroom) {
    const edits = sure.map(({ resource, level }) =>
      withHeadroom(resource, level, resource.need * (step.headroom === "last" ? 1 : LITTLE)),
    );
    return [{ amount: undefined, edits, raised: [] }];
  }
  const natural = amount === null ? [] : withFallback(situation, amount, []);
  if (named === undefined) return step.way === "short" ? [] : natural;
  const { resource, level } = named;
  const tooLittle = field?.recorded === resource.need ? resource.need - field.unit : 0;
  const leaving = (headroom: number) => withFallback(situation, undefined, [withHeadroom(resource, level, headroom)]);
  if (step.way === "short") return leaving(tooLittle);
  // Here the request should ask for the whole stock, or for more. If it cannot send so large an amount, lower the stock
  // instead, so that the recorded amount takes all of it or exceeds it.
  const used = level.value - level.headroom;
  if (step.way === "above") return isCapped || amount === null ? leaving(Math.max(0, tooLittle - used)) : natural;
  return named.isUnderTest ? natural : [...natural, ...leaving(Math.max(0, resource.need - used))];
}

function withFallback({ step, reserves, field }: Situation, amount: number | undefined, edits: readonly Edit[]) {
  const free = reserves.filter(
    ({ resource, level, isSure, isUnderTest }) =>
      resource.site !== step.site && !isUnderTest && (isSure || level.headroom < resource.need),
  );
  // `amount` may be a fraction of the current balance. After a refill of that balance, such an amount may be too large
  // or too small to work. So the attempts with a refill send the recorded amount instead.
  const isShare = step.site === "" && free.some(({ resource }) => resource.site === field?.site);
  const usual = isShare && step.way !== "huge" && step.way !== "large" ? undefined : amount;
  const size = Math.max(1, usual && field ? usual / field.recorded : 1);
  const refilled = PLENTY.map(
    (requests, at): Attempt => ({
      amount: usual,
      edits: [...edits, ...free.map(({ resource, level }) => withMoreHeadroom(resource, level, requests + size - 1))],
      raised: [...new Set(free.map(({ resource }) => resource.site))],
      isSpare: at > 0,
    }),
  );
  return [{ amount, edits, raised: [] }, ...(free.length > 0 ? refilled : [])];
}
