/**
 * Interprets a response under a contract, by its status and body. A response can have several meanings, because APIs
 * reuse statuses: 409 means "in progress" in one API and "payload mismatch" in another.
 */

import {
  type Contract,
  isStillProcessing,
  matchesAny,
  matchesByCode,
  matchesPromise,
  type ResponsePattern,
  type Statuses,
} from "./contract.ts";
import { innerErrorOf } from "./inner-error.ts";
import type { Responded } from "./operation.ts";

export interface Meaning {
  /** The operation succeeded, in this attempt or an earlier one. */
  readonly success: boolean;
  /** The response is the one that the contract defines for a concurrent duplicate. */
  readonly conflict: boolean;
  /** The response is the one that the contract defines for a key that belongs to another request. */
  readonly mismatch: boolean;
  /** The request itself is invalid. */
  readonly refused: boolean;
  /** A rate limit rejected the request, so the response says nothing about the key. */
  readonly throttled: boolean;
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

/** Caches the meaning of each response. Equal responses in a long history share one object. */
const known = new WeakMap<Responded, Known>();

export function meaningOf(contract: Contract, rules: ResponseRules, response: Responded): Meaning {
  const before = known.get(response);
  if (before?.contract === contract && before.rules === rules) return before.meaning;
  const meaning = readMeaning(contract, rules, response);
  known.set(response, { contract, rules, meaning });
  return meaning;
}

/** The uncached form of `meaningOf`. It is faster for responses that are read only once, as in a load test. */
export function readMeaning(contract: Contract, rules: ResponseRules, response: Responded): Meaning {
  const inner = innerErrorOf(response);
  const { status } = inner ?? response;
  const conflict = matchesPromise(contract, contract.inFlight.answers, response);
  const mismatch = matchesPromise(contract, contract.mismatch, response);
  const hasStatusOfSuccess = rules.success.includes(response.status) || matchesAny(contract.replay.statuses, response);
  const isDeclared = matchesAny(rules.refused ?? [], response);
  const failsByBody = (isDeclared || inner !== null) && !matchesByCode(contract.replay.statuses, response);
  const mayBeRefusal = inner === null || isAboutContent(status);
  const isPromised = conflict || mismatch;
  return {
    success:
      hasStatusOfSuccess && !failsByBody && !namesByBody(contract, response) && !isStillProcessing(contract, response),
    conflict,
    mismatch,
    refused: mayBeRefusal && (matchesAny(rules.invalidStatus, response) || (failsByBody && !isPromised)),
    throttled: status === 429 && !isPromised,
    error: status >= 500,
  };
}

/**
 * Whether the body has one of the contract's error codes. Some APIs report a conflict or a mismatch with a success
 * status, so only the body reveals it.
 */
function namesByBody({ inFlight, mismatch, key }: Contract, response: Responded): boolean {
  return [inFlight.answers, mismatch, key.missing, key.malformed].some((patterns) => matchesByCode(patterns, response));
}

/** Whether the status can mean that the request itself is invalid. */
function isAboutContent(status: number): boolean {
  return status < 500 && ![401, 409, 429].includes(status);
}
