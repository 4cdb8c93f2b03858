/**
 * The outgoing calls that each operation makes without faults. They are learned in a run's first environment, and
 * shared with the others.
 */
import type { Compensation } from "../../model/run/compensation.ts";
import { type CallPoint, type CallSite, type MainCall, siteOf } from "../../model/run/outbound.ts";
import type { Payload } from "../../model/target/operation.ts";

export interface CallPlan {
  /** The routes at which faults can be injected, in the order in which the operation calls them. */
  readonly sites: readonly CallSite[];
  readonly points?: readonly CallPoint[];
  /**
   * The route into which the payment processor scenarios inject faults. Absent if the operation calls the
   * `${processor}` mock.
   */
  readonly usual?: string;
  /** The fault phases around the `usual` call, except those that the operation declares as failpoints. */
  readonly phases: readonly string[];
  readonly main?: MainCall;
  readonly compensation?: Compensation;
  /** A payload with which a second operation on the same resource makes its own outgoing call. */
  readonly secondOperation?: Payload;
}

/** What is known about the calls that follow a response. */
export interface LateTraits {
  /** The longest observed wait for such a call. */
  delayMs: number;
  /** The routes whose calls contain no id that identifies an operation. */
  readonly unnamed: Set<string>;
  /** The routes that are not called once per operation, such as a heartbeat or a periodic summary. */
  readonly background: Set<string>;
}

export interface Lesson {
  /** Null if no call followed a response. */
  readonly late: LateTraits | null;
  /** The `performance.now` time at which learning ended. Earlier calls are not judged. */
  readonly endedAt: number;
  /** The expected calls of each endpoint. Background jobs may add to them during the run. */
  footprints(): Readonly<Record<string, readonly CallSite[]>>;
}

export class CallPlans {
  /** Null if this run does not judge calls. */
  lesson: Lesson | null = null;
  /** Null if no call is known to follow a response. */
  late: LateTraits | null = null;
  /** For each route of a dependency: whether the service waits for that call before it responds. */
  readonly awaited = new Map<string, boolean>();
  readonly #byEndpoint = new Map<string, CallPlan>();

  of(endpoint: string): CallPlan | undefined {
    return this.#byEndpoint.get(endpoint);
  }

  set(endpoint: string, plan: CallPlan): void {
    this.#byEndpoint.set(endpoint, plan);
  }

  noteSites(sites: readonly (CallSite | CallPoint)[]): void {
    for (const site of sites) this.awaited.set(siteOf(site), site.isAwaited && !this.isLate(siteOf(site)));
  }

  isLate(site: string): boolean {
    return this.awaited.get(site) === false;
  }

  /** Whether calls to `site` follow the response. Without `site`, it checks the usual call of every endpoint. */
  mayComeLate(site: string | undefined): boolean {
    const sites = site === undefined ? [...this.#byEndpoint.values()].flatMap(({ usual }) => usual ?? []) : [site];
    return sites.some((one) => this.isLate(one));
  }
}
