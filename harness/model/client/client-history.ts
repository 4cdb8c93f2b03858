/**
 * The events in `history.ndjson` for a test of a client. They store keys, operation markers, and digests, but no
 * headers or bodies.
 */

import { grouped } from "../../core/grouped.ts";
import type { Contract } from "../target/contract.ts";
import type { Micros } from "../target/operation.ts";
import type { ClientFile, Place, Told } from "./client.ts";
import type { ResponseFault, ResponseKind } from "./response-fault.ts";

/** The scenario that every run executes first. It shows what the client does when nothing fails. */
export const UNDISTURBED = "undisturbed";

/** Limits the routes that get faults, because each adds the client's waits to every round. */
export const ROUTES_MAX = 5;

/**
 * A fault that is injected into one request. `kill-*` kills the client while it waits for the response. `copy-*`
 * duplicates the request, and only the command `stutter` uses it.
 */
export type PlacedFault = ResponseFault | "kill-before-effect" | "kill-after-effect" | "copy-later" | "copy-at-once";

export interface ClientScenarioFacts {
  readonly id: string;
  readonly title: string;
  readonly requirement: string;
  /** Why the scenario was skipped. */
  readonly skipped?: string;
}

export interface ClientFacts {
  /** The command of Idemproof that made the history. */
  readonly mode: "client" | "stutter";
  readonly name: string;
  /** The start of the run as a Unix time. All other times are relative to it. */
  readonly startedAtMs: number;
  readonly version: string;
  /** The command line that repeats this run, split in two at the position where more options can be inserted. */
  readonly command: readonly [string, string];
  readonly contract: Contract;
  readonly key: Place;
  readonly namesOperations: boolean;
  readonly namesOutcomes: boolean;
  readonly levels: ClientFile["levels"];
  readonly scenarios: readonly ClientScenarioFacts[];
}

/** A response of the real API, to which the `stutter` proxy forwards requests. */
export interface ApiResponse {
  /** Null if the API did not respond. */
  readonly status: number | null;
  readonly kind: ResponseKind;
  readonly digest: string;
  /** The digest of the field `id`, if there is one. */
  readonly id?: string;
}

export interface ClientRequest {
  readonly id: string;
  /** Which start of the client sent the request: 0, or 1 after a kill and a restart. */
  readonly life: number;
  readonly arrivedAt: Micros;
  /** The time right before the response is written, so that the client's next wait is never underestimated. */
  readonly answeredAt: Micros;
  /** Method and path, with `*` for each id. */
  readonly route: string;
  readonly key: string | null;
  /** The API would not accept this key. */
  readonly isMalformed?: true;
  /** If the request has no key in the expected location: where else it has a value that looks like a key. */
  readonly keyElsewhere?: Place;
  readonly reference: string | null;
  /** A digest that is equal for requests with the same meaning. */
  readonly fingerprint: string;
  /** Digests of the first fields of the body, by their pointers. */
  readonly fields: Readonly<Record<string, string>>;
  readonly disturbance: PlacedFault | null;
  readonly answer: ResponseKind;
  readonly status: number | null;
  readonly retryAfterMs: number | null;
  readonly hasEffect: boolean;
  /** The responses of the real API to this request and to its duplicates. */
  readonly apiAnswers?: readonly ApiResponse[];
}

export interface RoundEnd {
  /**
   * How the client ended. Idemproof stops a client that sends nothing more (`hung`), keeps sending (`endless`), or
   * sends too much (`flooded`).
   */
  readonly how: "exited" | "hung" | "endless" | "flooded" | "interrupted";
  /** Describes the end for messages, such as `ended with exit code 1`. */
  readonly words: string;
  /** The result that the client reported, or null. `error` is a failure that says nothing about the effect. */
  readonly told: Told | "error" | null;
  /** The file with the client's output, relative to the folder of the history. */
  readonly log: string;
  /** The result of the client's last GET after a request that took effect without a final response. */
  readonly lookUp?: "found" | "not-found";
  /** The factor by which the machine was slower than an idle one at that time. */
  readonly slowdown?: number;
}

/** One start of the client, with its restart if it was killed. */
export interface Round {
  readonly scenario: string;
  readonly startedAt: Micros;
  readonly endedAt: Micros;
  /** In order of arrival. */
  readonly requests: readonly ClientRequest[];
  /** Null if the history ends before the round does. */
  readonly end: RoundEnd | null;
}

export const CLIENT_HISTORY_FORMAT = 1;

export type ClientEvent = { readonly at: Micros } & (
  | { readonly type: "client-run"; readonly format: typeof CLIENT_HISTORY_FORMAT; readonly run: ClientFacts }
  | { readonly type: "round"; readonly scenario: string }
  | { readonly type: "request"; readonly request: ClientRequest }
  | { readonly type: "round-ended"; readonly end: RoundEnd; readonly requests: number }
  /** `reason`: why the run ended early, or null. */
  | { readonly type: "client-run-ended"; readonly reason: string | null }
);

export interface ClientHistory {
  readonly run: ClientFacts;
  readonly rounds: readonly Round[];
  readonly durationMs: number;
  /** The reasons why the history is incomplete. */
  readonly reasons: readonly string[];
  /** Events are missing in the middle of the history. They might have explained a violation. */
  readonly hasGaps: boolean;
}

/** An id that is equal for requests with the same key and body. Each request without a key gets a unique id. */
export function identityOf({ id, key, fingerprint }: ClientRequest): string {
  return `${key || id} ${fingerprint}`;
}

/** The maximum number of operations per route in one fault-free run of the client. */
export function usualCounts(rounds: readonly Round[]): ReadonlyMap<string, number> {
  const faultFree = rounds.filter(({ scenario }) => scenario === UNDISTURBED);
  const counts = new Map<string, number>();
  // Skips the first round, in which the client may also finish work from an earlier run.
  for (const { requests } of faultFree.length > 1 ? faultFree.slice(1) : faultFree) {
    for (const [route, sent] of grouped(requests, (request) => request.route)) {
      const different = new Set(sent.map(identityOf));
      counts.set(route, Math.max(different.size, counts.get(route) ?? 0));
    }
  }
  return counts;
}
