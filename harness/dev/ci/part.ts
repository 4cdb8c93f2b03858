/** Draws the part of the slow checks that the default run of CI has. `.ci/run` takes the seed from the day of the commit. */
import { randomOf } from "../../core/random.ts";

const given = process.env["IDEMPROOF_CI_SEED"];

/** Null: everything runs, as in `.ci/run all` and outside of CI. */
export const CI_SEED = given ? Number(given) : null;

/** So many of the members, in their order. */
export function drawn(members: readonly string[], count: number, seed: number): readonly string[] {
  const random = randomOf(seed).fork(members.join());
  const left = [...members];
  while (left.length > count) left.splice(random.below(left.length), 1);
  return left;
}
