/**
 * Removes suites from a load. A suite's request works only on the rows of its own test, so many users cannot send it.
 */
import { Failure } from "../../core/fail.ts";
import type { Target } from "../../model/target/target.ts";

/**
 * Returns the target without its suite journeys, for `load` and `bench`. Throws if no journey is left, or if `named`
 * includes a suite.
 */
export function withoutSuites<Whole extends Target>(target: Whole, named: Iterable<string> = []): Whole {
  const all = Object.entries(target.file.journeys ?? {});
  const others = all.filter(([, { suite }]) => suite === undefined);
  const wanted = others.length === 0 ? all.map(([name]) => name) : [...named];
  const suite = wanted.find((name) => target.file.journeys?.[name]?.suite !== undefined);
  if (suite !== undefined)
    throw new Failure(
      "usage",
      `journeys.${suite}: found a suite, expected a smoke test, because each request of a suite needs the rows of its own test. Write a test that sends its requests to $IDEMPROOF_URL, and add it as a journey: smoke: { command: node smoke.mjs }`,
    );
  return { ...target, file: { ...target.file, journeys: Object.fromEntries(others) } };
}
