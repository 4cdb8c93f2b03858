/** Chooses the slow checks for the default CI run at random. `.ci/run` derives the seed from the day of the commit. */
import { randomOf } from "../../core/random.ts";

const given = process.env["IDEMPROOF_CI_SEED"];

/** If the seed is null, all checks run, as in `.ci/run all` and outside CI. */
export const CI_SEED = given ? Number(given) : null;

/** Chooses `count` members at random, and keeps their order. */
export function drawn(members: readonly string[], count: number, seed: number): readonly string[] {
  const random = randomOf(seed).fork(members.join());
  const left = [...members];
  while (left.length > count) left.splice(random.below(left.length), 1);
  return left;
}
