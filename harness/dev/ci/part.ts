/** Draws the part of the slow checks that the default run of CI has. `.ci/run` takes the seed from the commit. */
import { randomOf } from "../../core/random.ts";

const given = process.env["IDEMPROOF_CI_SEED"];

/** Null: everything runs, as in `.ci/run all` and outside of CI. */
export const CI_SEED = given ? Number(given) : null;

/** Tests with this tag run only if there is no seed. */
export const NIGHTLY = "nightly";

/** So many of the members, in their order. */
export function drawn<Member>(members: readonly Member[], count: number, seed: number): readonly Member[] {
  const random = randomOf(seed).fork(JSON.stringify(members));
  const left = [...members];
  while (left.length > count) left.splice(random.below(left.length), 1);
  return left;
}

/** The tags for the test of one name. The default run has one of the `candidates`, and no other name. */
export function nightlyUnlessDrawn(name: string, candidates: readonly string[]): string[] {
  return CI_SEED === null || drawn(candidates, 1, CI_SEED).includes(name) ? [] : [NIGHTLY];
}
