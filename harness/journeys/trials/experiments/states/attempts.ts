/**
 * Lists the attempts to take one step. The first one uses the test data as it is. The later ones change a supply, so
 * that the outcome is the same with any stock or funds. The walker stops at the first attempt that has an effect.
 */

import type { Level, Supply } from "../limits/supplies.ts";
import type { Edit } from "../limits/supply-edits.ts";
import { PLENTY, withMoreRoom, withRoom } from "../limits/supply-edits.ts";
import type { Step } from "./steps.ts";

/** A supply of the step, in the state in which the step begins. */
export interface Reserve {
  readonly supply: Supply;
  readonly level: Level;
  readonly isSure: boolean;
  /** An earlier step has lowered it on purpose, to test its limit. */
  readonly isUnderTest: boolean;
}

export interface Situation {
  readonly step: Pick<Step, "way" | "site" | "room">;
  readonly reserves: readonly Reserve[];
  /** Undefined keeps the recorded amount. Null means that the step has no amount in this state. */
  readonly amount: number | undefined | null;
  /** The amount of the recorded request, if the client chooses one. */
  readonly field: { readonly recorded: number; readonly unit: number; readonly site: string | undefined } | undefined;
  /** Another limit, such as "at most 10 in one order", refuses all of the number that the step names. */
  readonly isCapped: boolean;
}

export interface Attempt {
  readonly amount: number | undefined;
  readonly edits: readonly Edit[];
  /** The supplies that get more room. */
  readonly raised: readonly string[];
  /** It stands in for the attempt before it, if a store refuses those edits. */
  readonly isSpare?: boolean;
}

/** Little room lasts for so many requests. */
const LITTLE = 3;

export function attemptsIn(situation: Situation): readonly Attempt[] {
  const { step, reserves, amount, field, isCapped } = situation;
  const sure = reserves.filter(({ isSure }) => isSure);
  const named = sure.find(({ supply }) => supply.site === step.site);
  if (step.room) {
    const edits = sure.map(({ supply, level }) =>
      withRoom(supply, level, supply.need * (step.room === "last" ? 1 : LITTLE)),
    );
    return [{ amount: undefined, edits, raised: [] }];
  }
  const natural = amount === null ? [] : withFallback(situation, amount, []);
  if (named === undefined) return step.way === "short" ? [] : natural;
  const { supply, level } = named;
  const tooLittle = field?.recorded === supply.need ? supply.need - field.unit : 0;
  const leaving = (room: number) => withFallback(situation, undefined, [withRoom(supply, level, room)]);
  if (step.way === "short") return leaving(tooLittle);
  // The recorded amount stands for all of a number, once that number is as small.
  const used = level.value - level.room;
  if (step.way === "above") return isCapped || amount === null ? leaving(Math.max(0, tooLittle - used)) : natural;
  return named.isUnderTest ? natural : [...natural, ...leaving(Math.max(0, supply.need - used))];
}

function withFallback({ step, reserves, field }: Situation, amount: number | undefined, edits: readonly Edit[]) {
  const free = reserves.filter(
    ({ supply, level, isSure, isUnderTest }) =>
      supply.site !== step.site && !isUnderTest && (isSure || level.room < supply.need),
  );
  // A share of a large supply may be too much for another limit, and a share of a small one too little.
  const isShare = step.site === "" && free.some(({ supply }) => supply.site === field?.site);
  const usual = isShare && step.way !== "huge" && step.way !== "large" ? undefined : amount;
  const size = Math.max(1, usual && field ? usual / field.recorded : 1);
  const roomy = PLENTY.map(
    (requests, at): Attempt => ({
      amount: usual,
      edits: [...edits, ...free.map(({ supply, level }) => withMoreRoom(supply, level, requests + size - 1))],
      raised: [...new Set(free.map(({ supply }) => supply.site))],
      isSpare: at > 0,
    }),
  );
  return [{ amount, edits, raised: [] }, ...(free.length > 0 ? roomy : [])];
}
