/** Compares a service's observed behaviour with each promise of a contract. */
import { isDeepStrictEqual } from "node:util";
import { isMap, valueAt } from "../../../core/json.ts";
import { ranked } from "../../../http/samples/sample.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { Observation } from "./observation.ts";
import { byPromise } from "./observe.ts";

export interface ComparedPromise {
  /** The name of the contract setting, such as `key.missing`. */
  readonly promise: string;
  readonly claimed: unknown;
  /** The observed value, or `undocumented` if no observation decides it. */
  readonly observed: unknown;
  /** True if no observation contradicts the contract. */
  readonly agrees: boolean;
  /** Describes the observed behaviour for the user. */
  readonly seen: string;
}

/** If operations behave differently, the result shows one that contradicts the contract. */
export function compared(contract: Contract, observations: readonly Observation[]): readonly ComparedPromise[] {
  return byPromise(observations).map((all) => {
    const claimed = valueAt(contract, `/${all[0].promise.replace(".", "/")}`);
    const against = all.find((one) => !agrees(claimed, one) && !takesMoreKeys(contract, one));
    const { promise, value, actual, isOpen, seen } = against ?? all.find((one) => !one.isOpen) ?? all[0];
    return {
      promise,
      claimed: plain(claimed),
      observed: isOpen ? "undocumented" : (actual ?? value),
      agrees: against === undefined,
      seen,
    };
  });
}

export interface Nearness {
  readonly id: string;
  readonly agreeing: number;
  readonly of: number;
}

const NEAREST = 3;
/**
 * One contradiction outweighs this many agreements, so a contract that promises a little less ranks above one that is
 * contradicted.
 */
const DIFFERENCE_WEIGHT = 3;

/** Returns the contracts that best match the observations. */
export function nearest(contracts: readonly Contract[], observations: readonly Observation[]): readonly Nearness[] {
  const all = contracts.map((contract) => {
    const promises = compared(contract, observations).filter(
      (one) => !one.agrees || ![one.claimed, one.observed].includes("undocumented"),
    );
    return { id: contract.id, agreeing: promises.filter((one) => one.agrees).length, of: promises.length };
  });
  return ranked(all, ({ agreeing, of }) => DIFFERENCE_WEIGHT * (of - agreeing) - agreeing).slice(0, NEAREST);
}

/**
 * Whether an observation fits the contract's value `claimed`. A list allows any of its values. `undocumented` allows
 * everything except harmful responses to concurrent duplicates.
 */
function agrees(claimed: unknown, { promise, value, actual, isOpen, fits }: Observation): boolean {
  if (claimed === "undocumented") return promise !== "inFlight.answers" || actual === undefined;
  if (fits !== undefined) return fits(claimed);
  if (isOpen) return true;
  const observed = actual ?? value;
  if (Array.isArray(claimed) && Array.isArray(observed)) return observed.every((one) => claimed.includes(one));
  return isDeepStrictEqual(claimed, observed);
}

/** Accepting keys other than UUIDs does not contradict a contract, unless the contract says that they are refused. */
function takesMoreKeys({ key }: Contract, { promise, value }: Observation): boolean {
  return promise === "key.format" && value === "visible-ascii" && key.malformed === "undocumented";
}

/** Shortens `[{ status: 409 }]` to `[409]`. */
function plain(value: unknown): unknown {
  if (!Array.isArray(value)) return value;
  return value.map((one: unknown) => (isMap(one) && Object.keys(one).join() === "status" ? one["status"] : one));
}
