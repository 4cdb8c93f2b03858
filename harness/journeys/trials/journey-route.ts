/** A recorded request that changes state, with the context that its trials need. */

import { isDeepStrictEqual } from "node:util";
import type { Contract } from "../../model/target/contract.ts";
import { isSecretHeader } from "../../model/text/secret-names.ts";
import type { Start } from "../play/baselines/baselines.ts";
import type { FixedRequest } from "../play/route-requests.ts";
import type { RouteRun } from "../play/route-run.ts";
import type { RouteSetting } from "../play/route-setting.ts";
import { isSealed } from "../record/identity/signers.ts";
import type { FoundJobs } from "../record/jobs/timed-jobs.ts";
import type { JourneyRequest } from "../record/journey-requests.ts";

export interface JourneyRoute extends RouteSetting {
  readonly request: JourneyRequest;
  readonly run: RouteRun;
  /** All requests of the same recording, in order. */
  readonly all: readonly JourneyRequest[];
  /** Like `all`, but for a suite also the requests of its other tests. */
  readonly recorded?: readonly JourneyRequest[];
  /**
   * Whether the service refused every initial attempt to resend the recorded request,
   * for example because a link has expired.
   */
  readonly isRefused: boolean;
  readonly jobs?: FoundJobs["known"];
  readonly jobRuns?: FoundJobs["runs"];
  readonly unwokenJobs?: FoundJobs["unwoken"];
  /** Whether the user has selected the routes of this run with `--route`. */
  readonly isNamed?: boolean;
  /** The idempotency contract that the service promises. Absent if the target file names none. */
  readonly contract?: Contract | undefined;
  readonly keyChecks: { play(route: JourneyRoute, which: { readonly withFaults: boolean }): Promise<void> };
}

/** A part of a phase that needs no result of the other parts, such as one error, or the races with one other request. */
export interface Part {
  readonly id: string;
  play(): Promise<unknown>;
  /** Plays it on a helper's copy of the route. Resolves to false if the owner must play it. */
  help(route: JourneyRoute): Promise<boolean>;
}

/**
 * The state that all routes share during the first round of a run. In that round, each route runs only the trials that
 * are most likely to find a defect.
 */
export interface Opening {
  /** Maps a database column to the id of the first pair of requests that race on it, so other pairs can skip it. */
  readonly pairsByColumn: Map<string, string>;
}

export interface Extent {
  readonly isQuick: boolean;
  /**
   * Whether to test the route's background job too. If several routes start the same job with the same kind of input,
   * `--quick` tests that job on only one of them.
   */
  readonly triesJob: boolean;
  /** If set, the phase plays only the trials that are most likely to find a defect. A later call plays the rest. */
  readonly opening?: Opening | undefined;
  /** Whether the route gets only the `opening` trials, because `--since` has not selected it. */
  readonly isFirstPass?: boolean;
  /**
   * Plays the parts of a phase, and lets idle test environments play some of them in parallel. It skips the parts that
   * an earlier call has finished.
   */
  share(parts: readonly Part[]): Promise<void>;
}

/** Runs one kind of trial on a route. `routes` lists all routes under test. */
export type Phase = (route: JourneyRoute, extent: Extent, routes: readonly JourneyRoute[]) => Promise<void>;

export function laterThan({ request, all }: JourneyRoute): readonly JourneyRequest[] {
  return all.slice(all.indexOf(request) + 1);
}

/** Registers the state after a recorded request, so that the route's trials can start there. */
export function startAfterRequest({ checkpoints }: JourneyRoute, { name, after }: JourneyRequest): Start {
  const initialState = `after ${name}`;
  checkpoints.set(initialState, after);
  return { story: initialState, start: { after: name } };
}

/**
 * Registers a request so that the route's trials can send it, and returns its name.
 * If another request has that name, this one gets a number. Otherwise its trials would send the other one.
 */
export function join({ all, requests }: JourneyRoute, request: FixedRequest): string {
  const name = requests.freeName(request.name, (known) => isDeepStrictEqual(known.request, request.request));
  const named = name === request.name ? request : { ...request, name };
  for (const one of [named, ...all.filter((other) => other.name === request.keyOwner)])
    if (!requests.has(one.name)) requests.set(one.name, one);
  return name;
}

/**
 * Guesses whether a request is an installer or a sign-in: it need not be idempotent, and it is the test's first write
 * or lacks the credentials that other writes have.
 */
export function isInstallerOrSignIn(request: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const hasCredentials = (one: JourneyRequest): boolean => Object.keys(one.request.headers).some(isSecretHeader);
  const writers = all.filter((one) => one.changes.length > 0 && one.request.method !== "GET");
  const isFirst = request === writers[0] && writers.length > 1;
  return !request.onceBy && !request.job && (isFirst || (!hasCredentials(request) && writers.some(hasCredentials)));
}

/**
 * Whether the contract shares idempotency keys across callers, endpoints, or queries,
 * so that a replay across them is allowed.
 */
export function isShared({ contract }: JourneyRoute, dimension: "caller" | "endpoint" | "query"): boolean {
  const promised = contract?.scope[dimension];
  return Array.isArray(promised) && promised.includes("shared");
}

/** Whether the client chooses the idempotency key, and no signature prevents changes to the request. */
export function hasOwnKey({ request }: JourneyRoute): boolean {
  return request.key !== undefined && !isSealed(request) && (request.onceBy === "header" || request.onceBy === "field");
}
