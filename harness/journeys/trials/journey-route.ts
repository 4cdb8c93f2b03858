/** One writing request of a journey, as the trials with its other requests see it. */
import type { Contract } from "../../model/target/contract.ts";
import { isSecretHeader } from "../../model/target/secret-names.ts";
import type { FixedRequest } from "../play/play.ts";
import type { RouteRun } from "../play/route-run.ts";
import type { JourneyRequest } from "../record/journey-requests.ts";
import type { Extent } from "./own-trials.ts";

export interface JourneyRoute {
  readonly request: JourneyRequest;
  readonly run: RouteRun;
  /** All requests of its recording, in order. */
  readonly all: readonly JourneyRequest[];
  /** None of its first clean plays had a success, as with a link that has expired. */
  readonly isRefused: boolean;
  /** Left out if the target file names none. */
  readonly contract?: Contract | undefined;
  readonly keyChecks: { play(route: JourneyRoute, which: { readonly withFaults: boolean }): Promise<void> };
}

/** `routes`: all that are tested. */
export type Phase = (route: JourneyRoute, extent: Extent, routes: readonly JourneyRoute[]) => Promise<void>;

export function laterThan({ request, all }: JourneyRoute): readonly JourneyRequest[] {
  return all.slice(all.indexOf(request) + 1);
}

/** Lets the trials of the route send this request, and returns its name. */
export function join({ run }: JourneyRoute, request: FixedRequest): string {
  if (!run.plays.requests.has(request.name)) run.plays.requests.set(request.name, request);
  return request.name;
}

/** It opens the service to the rest of the test, as an installer or a sign-in does, and promises no "once". */
export function isInstallerOrSignIn(request: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const hasCredentials = (one: JourneyRequest): boolean => Object.keys(one.request.headers).some(isSecretHeader);
  const writers = all.filter((one) => one.changes.length > 0 && one.request.method !== "GET");
  const isFirst = request === writers[0] && writers.length > 1;
  return !request.onceBy && (isFirst || (!hasCredentials(request) && writers.some(hasCredentials)));
}

/** The contract lets such a request get the first response. */
export function isShared({ contract }: JourneyRoute, dimension: "caller" | "endpoint" | "query"): boolean {
  const promised = contract?.scope[dimension];
  return Array.isArray(promised) && promised.includes("shared");
}

/** Its client chooses the key, and may change the request. */
export function hasOwnKey({ request }: JourneyRoute): boolean {
  return request.key !== undefined && !request.isSigned && (request.onceBy === "header" || request.onceBy === "field");
}
