/**
 * What a response means under a contract, by its status and its body. Publishers use one status for several things (409
 * is "still at work" at one and "another payload" at the next), so a response can have several meanings.
 */

import { parseJson } from "../../core/json.ts";
import {
  type Contract,
  isStillProcessing,
  matchesAny,
  matchesByCode,
  matchesPromise,
  type ResponsePattern,
  type Statuses,
} from "./contract.ts";
import type { Responded } from "./operation.ts";

export interface Meaning {
  /** The operation is done, now or before. */
  readonly success: boolean;
  /** A duplicate is in flight, in the words of the contract. */
  readonly conflict: boolean;
  /** The key belongs to another request, in the words of the contract. */
  readonly mismatch: boolean;
  /** The request itself is invalid. */
  readonly refused: boolean;
  /** The caller, or all callers together, sent too much; the response says nothing about the key. */
  readonly throttled: boolean;
  /** The credentials are missing, wrong, expired, or not enough. */
  readonly unauthenticated: boolean;
  /** The service failed. */
  readonly error: boolean;
}

/** What the target file says about the responses of one operation. */
export interface ResponseRules {
  readonly success: readonly number[];
  readonly invalidStatus: Statuses;
  /** Responses that refuse the request although their status is one of `success`. */
  readonly refused?: readonly ResponsePattern[] | undefined;
}

interface Known {
  readonly contract: Contract;
  readonly rules: ResponseRules;
  readonly meaning: Meaning;
}

/** Equal responses of a long history are one object, so each is read once. */
const known = new WeakMap<Responded, Known>();

export function meaningOf(contract: Contract, rules: ResponseRules, response: Responded): Meaning {
  const before = known.get(response);
  if (before?.contract === contract && before.rules === rules) return before.meaning;
  const meaning = readMeaning(contract, rules, response);
  known.set(response, { contract, rules, meaning });
  return meaning;
}

/** For a response that is read only once, as under load. Remembering it would cost more than reading it. */
export function readMeaning(contract: Contract, rules: ResponseRules, response: Responded): Meaning {
  const { status } = response;
  const conflict = matchesPromise(contract, contract.inFlight.answers, response);
  const mismatch = matchesPromise(contract, contract.mismatch, response);
  const hasStatusOfSuccess = rules.success.includes(status) || matchesAny(contract.replay.statuses, response);
  const isRefusedByBody = refusesByBody(rules, response) && !matchesByCode(contract.replay.statuses, response);
  const isPromised = conflict || mismatch;
  return {
    success:
      hasStatusOfSuccess &&
      !isRefusedByBody &&
      !namesByBody(contract, response) &&
      !isStillProcessing(contract, response),
    conflict,
    mismatch,
    refused: matchesAny(rules.invalidStatus, response) || (isRefusedByBody && !isPromised),
    throttled: status === 429 && !isPromised,
    unauthenticated: (status === 401 || status === 403) && !isPromised,
    error: status >= 500,
  };
}

/** Some publishers respond to a conflict or a mismatch with the status of a success; only the body tells them apart. */
function namesByBody({ inFlight, mismatch, key }: Contract, response: Responded): boolean {
  return [inFlight.answers, mismatch, key.missing, key.malformed].some((patterns) => matchesByCode(patterns, response));
}

function refusesByBody({ refused = [] }: ResponseRules, response: Responded): boolean {
  return matchesAny(refused, response) || hasOnlyErrors(response);
}

/**
 * GraphQL responds to a request that failed with status 200, a list of errors, and no data (its specification, section
 * 7.1).
 */
function hasOnlyErrors({ status, body }: Responded): boolean {
  if (status < 200 || status > 299 || !body.text.includes('"errors"')) return false;
  const document = parseJson(body.text);
  if (!isObject(document)) return false;
  const { errors, data = null, extensions: _, ...others } = document;
  if (!Array.isArray(errors) || errors.length === 0 || Object.keys(others).length > 0) return false;
  return data === null || (isObject(data) && Object.values(data).every((value) => value === null));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
