/** All requests that the trials of one route can send, by name, including the request under test. */

import type { MemberFacts, OnceBy } from "../../model/run/route-facts.ts";
import type { TimedJob } from "../../model/run/timed-job.ts";
import type { Attempt, HttpRequest, Responded } from "../../model/target/operation.ts";
import type { Caller } from "./responses/doubts.ts";
import type { Rename } from "./service/renaming.ts";

/** A request that is sent in the same way in each trial. */
export interface FixedRequest extends MemberFacts, Caller {
  readonly name: string;
  readonly request: HttpRequest;
  /** The response that the request got during the recording. */
  readonly response: Responded;
  readonly tookMs: number;
  readonly onceBy: OnceBy | undefined;
  readonly key: string | undefined;
  /** The response fields with amounts, which a replayed response must repeat. */
  readonly amountFields?: readonly string[];
  /** The response fields that hold the ids of the rows that the request created. */
  readonly idFields?: readonly string[];
  /** From the target file: the response fields that may differ in a replay. */
  readonly volatile?: readonly string[] | undefined;
  /** For a copy that reuses the key of an earlier request: the name of that request. */
  readonly keyOwner?: string | undefined;
  /** Replaces the short hash of an earlier request's key by that of this key. A trial does that to the stored rows. */
  readonly collision?: Rename;
  /** Signs a changed copy of the request. Absent if it has no signature, or if the secret is unknown. */
  readonly sign?: (copy: HttpRequest) => HttpRequest;
  /** For a request about an object that another member creates: makes it from that member's response in this play. */
  readonly follows?: { readonly member: string; after(response: Responded): HttpRequest };
  /** Set if this is one run of a timed job, and not an HTTP request. */
  readonly job?: TimedJob;
  /**
   * Other timed jobs that use this job's tables, but have no work after this job has succeeded. If this job fails, they
   * may repair its unfinished work. So they run whenever a trial simulates elapsed time.
   */
  readonly rescuers?: readonly TimedJob[];
  /** Extra fields to store in the history with each attempt. Used only by the checks of an idempotency contract. */
  readonly attempt?: Partial<Attempt>;
}

export class RouteRequests extends Map<string, FixedRequest> {
  /** The request under test, as it was recorded. */
  readonly main: FixedRequest;

  constructor(main: FixedRequest) {
    super([[main.name, main]]);
    this.main = main;
  }

  named(member: string): FixedRequest {
    const request = this.get(member);
    if (request === undefined) throw new Error(`${this.main.name} has no member ${member}`);
    return request;
  }

  otherRoutesIn(members: readonly string[]): readonly string[] {
    const routes = new Set(members.map((member) => this.named(member).route));
    return [...routes].filter((route) => route !== this.main.route);
  }

  /** Returns `wanted`, or `wanted (2)` and so on if that name is taken. A name is reused if its request `fits`. */
  freeName(wanted: string, fits?: (known: FixedRequest) => boolean): string {
    for (let number = 1; ; number += 1) {
      const name = number === 1 ? wanted : `${wanted} (${number})`;
      const known = this.get(name);
      if (known === undefined || fits?.(known)) return name;
    }
  }
}
