/**
 * Turns an operation into the `setup` of another one. It gets a fresh key, because a constant key would give all trials
 * the same object.
 */
import { isMap, parseJson } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import type { KeyPlace } from "../../http/samples/key-place.ts";
import { type Candidate, type Sample, type Written, writtenRequest } from "../../http/samples/sample.ts";
import type { TriedOperation } from "../proposal/tried-operation.ts";
import { withOwnSteps } from "./setups.ts";

export interface Maker {
  readonly sample: Sample;
  /** Undefined if the operation takes no key. */
  readonly key: KeyPlace | undefined;
  /** The body of a successful response. */
  readonly response?: string | undefined;
}

type Tried = Pick<TriedOperation, "line" | "sample"> & Partial<Pick<TriedOperation, "sent" | "key">>;

/**
 * The requests that create objects, each in the variant that worked. An additional request that did not work is left
 * out.
 */
export function makersAmong(candidates: readonly Candidate[], tried: readonly Tried[]): readonly Maker[] {
  return candidates.flatMap(({ line, samples: [sample], key, isKeyAssumed, isFurther }): readonly Maker[] => {
    if (!/^(POST|PUT)$/.test(sample.method)) return [];
    const seen = tried.find((one) => one.line === line);
    if (seen === undefined) return isFurther ? [] : [{ sample, key: isKeyAssumed ? undefined : key }];
    return [{ sample: seen.sample, key: seen.key?.placement ?? key, response: seen.sent?.answer.body.text }];
  });
}

/** The setup steps that create a new object. The last step is called `name`, and also gets the properties of `more`. */
export function stepsOf({ sample: given, key }: Maker, name: string, more: Written = {}): Written {
  const { ownSetup, ...sample } = withOwnSteps(given);
  // Replace the fixed id in a PUT's path with `${operation}`, because a PUT creates a new item only for a new id.
  const isNamed = sample.method === "PUT" && !sample.path.includes("${");
  const path = isNamed ? sample.path.replace(/[^/]+(?=\/?$)/, () => "${operation}") : sample.path;
  return { ...ownSetup, [name]: { request: writtenRequest(withNewKey({ ...sample, path }, key)), ...more } };
}

/**
 * Gives the request a fresh key. A key in the body is often the object's name, so `${operation}` there links its rows
 * and calls to the trial.
 */
export function withNewKey(sample: Sample, key: KeyPlace | undefined, inBody = "${operation}"): Sample {
  if (key === undefined || "path" in key) return sample;
  if ("header" in key)
    return { ...sample, headers: { ...sample.headers, [key.header]: key.quoted ? '"${key}"' : "${key}" } };
  return isMap(parseJson(sample.body)) ? { ...sample, body: withValue(sample.body, key.body, inBody) } : sample;
}
