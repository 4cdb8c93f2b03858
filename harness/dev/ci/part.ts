/** Draws the part of the slow checks that the default run of CI has. `.ci/run` takes the seed from the day of the commit. */
import { randomOf } from "../../core/random.ts";
import { FILES_IN_TURNS, NIGHTLY_FILES, NIGHTLY_TESTS } from "./nightly-tests.ts";

const given = process.env["IDEMPROOF_CI_SEED"];

/** Null: everything runs, as in `.ci/run all` and outside of CI. */
export const CI_SEED = given ? Number(given) : null;

/** What a run of one suite leaves out. Paths are those of the built files. */
export interface LeftOut {
  readonly files: readonly string[];
  /** Texts in the names of tests, by path. */
  readonly texts: ReadonlyMap<string, readonly string[]>;
}

/** So many of the members, in their order. */
export function drawn(members: readonly string[], count: number, seed: number): readonly string[] {
  const random = randomOf(seed).fork(members.join());
  const left = [...members];
  while (left.length > count) left.splice(random.below(left.length), 1);
  return left;
}

export function leftOutOf(suite: string, seed: number | null): LeftOut {
  if (seed === null) return { files: [], texts: new Map() };
  const isInSuite = (path: string): boolean => path.endsWith(`.${suite}`);
  const built = (path: string): string => `dist/${path}.test.js`;
  const undrawn = (entry: string | readonly string[]): readonly string[] =>
    typeof entry === "string" ? [entry] : drawn(entry, entry.length - 1, seed);
  const listed = Object.entries(NIGHTLY_TESTS).filter(([path]) => isInSuite(path));
  return {
    files: [...NIGHTLY_FILES, ...FILES_IN_TURNS].flatMap(undrawn).filter(isInSuite).map(built),
    texts: new Map(listed.map(([path, entries]) => [built(path), entries.flatMap(undrawn)])),
  };
}

/** Matches the names of the tests that run. */
export function namesThatRun({ texts }: LeftOut): RegExp {
  const literals = [...texts.values()].flat().map((text) => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&"));
  return new RegExp(`^${literals.map((literal) => `(?!.*${literal})`).join("")}`, "s");
}
