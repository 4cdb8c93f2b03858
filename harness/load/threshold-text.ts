/** The parts of `--threshold` that `bench` and `load` read in the same way. `text` is always the whole threshold. */
import { Failure } from "../core/fail.ts";
import { nearestName } from "../core/nearest-name.ts";

/** The length of each time unit in microseconds. */
const UNITS: Readonly<Record<string, number>> = { us: 1, µs: 1, ms: 1_000, s: 1_000_000 };

/** Returns the length of `unit` in microseconds. Throws for an unknown unit. */
export function microsIn(text: string, unit: string): number {
  const scale = Object.hasOwn(UNITS, unit) ? UNITS[unit] : undefined;
  if (scale === undefined)
    throw mistake(text, `found ${unit === "" ? "no unit" : `the unit ${unit}`}, expected us, ms or s`);
  return scale;
}

export function oneOf<Name extends string>(text: string, what: string, name: string, known: readonly Name[]): Name {
  const found = known.find((one) => one === name);
  if (found !== undefined) return found;
  const near = nearestName(name, known);
  const question = near === undefined ? "" : `; did you mean ${near}?`;
  const words = name === "" ? `found no ${what}` : `found the unknown ${what} ${name}`;
  throw mistake(text, `${words}, expected one of ${known.join(", ")}${question}`);
}

export function mistake(text: string, words: string): Failure {
  return new Failure("usage", `--threshold ${JSON.stringify(text)}: ${words}`);
}
