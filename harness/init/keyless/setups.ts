/** The variants of a `setup` to try for an operation without a key. A run creates a new object for each trial. */

import { isMap } from "../../core/json.ts";
import { namesIn } from "../../core/placeholder.ts";
import { distinct, type Sample, type Written } from "../../http/samples/sample.ts";
import { mapIn } from "../../target-file/file-value.ts";

const FREE_TEXT = /^(reference|description|memo|note|comment|message|title|label|subject)$/i;
/** The placeholder values that `init` gives to unknown fields. */
const MADE_UP = /^(text|string)$/;

/** Moves the caller's setup steps into the request's own setup, and drops the steps that the request does not need. */
export function withOwnSteps({ setup, ownSetup, ...sample }: Sample): Sample {
  const steps = Object.entries({ ...setup, ...ownSetup });
  const needed = new Set(usedBy(sample));
  for (const [name, step] of steps.toReversed()) if (needed.has(name)) for (const one of usedBy(step)) needed.add(one);
  // Also keeps a step without a value, such as a deposit, if it prepares an object that is kept.
  const kept = steps.filter(
    ([name, step]) => needed.has(name) || (!hasValue(step) && usedBy(step).every((one) => needed.has(one))),
  );
  return kept.length === 0 ? sample : { ...sample, ownSetup: Object.fromEntries(kept) };
}

/**
 * The variants of the setup, most likely first: with `${operation}` in its text fields, then unchanged, then both with
 * ids read from the `Location` header.
 */
export function formsOf(given: Sample, keyHeader?: string): readonly Sample[] {
  const changed = (one: Sample, change: (step: Written) => Written): Sample => {
    const steps = Object.keys(one.ownSetup ?? {}).map((name) => [name, change(mapIn(one.ownSetup, [name]))]);
    return { ...one, ownSetup: Object.fromEntries(steps) };
  };
  const sample = keyHeader === undefined ? given : changed(given, (step) => withKey(step, keyHeader));
  const plain = [changed(sample, marked), sample];
  return distinct([...plain, ...plain.map((one) => changed(one, byLocation))]);
}

function usedBy(value: unknown): readonly string[] {
  return namesIn(JSON.stringify(value)).filter((name) => name !== "key" && name !== "operation");
}

function hasValue(step: unknown): boolean {
  return isMap(step) && (step["value"] ?? step["header"]) !== undefined;
}

function withKey(step: Written, header: string): Written {
  const headers = { [header]: "${key}", ...mapIn(step, ["request", "headers"]) };
  return { ...step, request: { ...mapIn(step, ["request"]), headers } };
}

/**
 * Puts `${operation}` into free-text fields. This makes each object unique, and links its rows and calls to its trial.
 */
function marked(step: Written): Written {
  const request = mapIn(step, ["request"]);
  const holder = "form" in request ? "form" : "body";
  if (!isMap(request[holder])) return step;
  const fields = Object.entries(request[holder]).map(([name, value]) => {
    const isFree = typeof value === "string" && !value.includes("${") && (FREE_TEXT.test(name) || MADE_UP.test(value));
    return [name, isFree ? "${operation}" : value];
  });
  return { ...step, request: { ...request, [holder]: Object.fromEntries(fields) } };
}

function byLocation({ value, ...step }: Written): Written {
  return value === undefined ? step : { ...step, header: "location" };
}
