/** An operation as the `setup` of another one. A constant key there would give all trials one object. */
import { isMap, parseJson } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import type { KeyPlace } from "../../detect/key-place.ts";
import { type Candidate, type Sample, type Written, writtenRequest } from "../../detect/sample.ts";
import type { TriedOperation } from "../proposal/tried-operation.ts";
import { withOwnSteps } from "./setups.ts";

export interface Maker {
  readonly sample: Sample;
  /** Undefined: it takes no key. */
  readonly key: KeyPlace | undefined;
  /** The body of a success. */
  readonly response?: string | undefined;
}

type Tried = Pick<TriedOperation, "line" | "sample"> & Partial<Pick<TriedOperation, "sent" | "key">>;

/** Each in the form in which it worked. A further request that did not work makes nothing. */
export function makersAmong(candidates: readonly Candidate[], tried: readonly Tried[]): readonly Maker[] {
  return candidates.flatMap(({ line, samples: [sample], key, isKeyAssumed, isFurther }): readonly Maker[] => {
    if (!/^(POST|PUT)$/.test(sample.method)) return [];
    const seen = tried.find((one) => one.line === line);
    if (seen === undefined) return isFurther ? [] : [{ sample, key: isKeyAssumed ? undefined : key }];
    return [{ sample: seen.sample, key: seen.key?.placement ?? key, response: seen.sent?.answer.body.text }];
  });
}

/** The steps that make a new object. The last one is `name`, and has the keys of `more`. */
export function stepsOf({ sample: given, key }: Maker, name: string, more: Written = {}): Written {
  const { ownSetup, ...sample } = withOwnSteps(given);
  // A PUT makes a new item only under a new name.
  const isNamed = sample.method === "PUT" && !sample.path.includes("${");
  const path = isNamed ? sample.path.replace(/[^/]+(?=\/?$)/, () => "${operation}") : sample.path;
  return { ...ownSetup, [name]: { request: writtenRequest(withNewKey({ ...sample, path }, key)), ...more } };
}

/** A key in the body is often the name of the object, so the marker there ties its rows and calls to the trial. */
export function withNewKey(sample: Sample, key: KeyPlace | undefined, inBody = "${operation}"): Sample {
  if (key === undefined || "path" in key) return sample;
  if ("header" in key)
    return { ...sample, headers: { ...sample.headers, [key.header]: key.quoted ? '"${key}"' : "${key}" } };
  return isMap(parseJson(sample.body)) ? { ...sample, body: withValue(sample.body, key.body, inBody) } : sample;
}
