/** Tries ways to prepare a race, until both requests work from one checkpoint and use the same row. */

import type { JourneyRoute } from "../../journey-route.ts";
import type { BuiltRival } from "./build-rival.ts";
import type { Conflict } from "./conflicts.ts";
import type { Rivals } from "./join-rival.ts";
import { Probe } from "./probe.ts";
import { recordingOf } from "./recording.ts";
import { type Candidate, candidatesFor } from "./setups.ts";

export interface Meeting {
  /** Both requests work from this checkpoint. */
  ready?: { readonly rivals: Rivals; readonly built: BuiltRival; readonly candidate: Candidate };
  /**
   * Pairs of requests in which the service refuses the second one if the first has not run yet.
   * It may still accept the second one halfway through the first: between two commits, or during a background job.
   */
  readonly between: Rivals[];
  /** Whether the two requests can never both work in one state, so that they cannot race. */
  isApart: boolean;
  /** Says which request failed in the last attempt to prepare the race. That attempt is usually the most thorough. */
  problem?: string | undefined;
  /**
   * Says why a second customer could not use a shared row, such as a product's stock. This is reported even if the race
   * could be run with one customer sending both requests. A lock on that customer's data may serialise the two
   * requests, and so hide a bug on the shared row.
   */
  problemOfCustomer?: string | undefined;
}

export async function meetingOn(route: JourneyRoute, conflict: Conflict): Promise<Meeting> {
  const recording = recordingOf(route);
  const meeting: Meeting = { between: [], isApart: false };
  const settled = new Set<string>();
  /**
   * Why the service refused the second request of the race when a new customer sent it.
   * This is reported only if the service accepts the same request from the recorded customer.
   */
  let refusal: string | undefined;
  for (const candidate of candidatesFor(recording, conflict)) {
    const { setup, anchor, owns } = candidate;
    if (settled.has(`${setup.anchor} ${owns}`)) continue;
    const probe = new Probe(route, conflict, candidate);
    const built = await probe.build();
    if (built === undefined) continue;
    const found = await probe.examine(built);
    const [isStranger, isShared] = [owns === "customer", anchor.row && !recording.owns(anchor.request, anchor.row)];
    if (found.is === "ready") {
      const problemOfCustomer = isStranger ? undefined : (meeting.problemOfCustomer ?? refusal);
      return { ...meeting, problemOfCustomer, between: [], ready: { rivals: found.rivals, built, candidate } };
    }
    if (isShared && setup.isNewCustomer && conflict.kind === "column") {
      if (built.rival && setup.action !== setup.anchor) refusal ??= built.problem;
      else meeting.problemOfCustomer ??= built.problem;
    }
    if (found.between) meeting.between.push(found.between);
    if (found.is === "unready" && (!isStranger || isShared)) meeting.problem = found.problem;
    meeting.isApart ||= found.is === "apart";
    // The two requests cannot both work from this state, so skip the similar ways to prepare their race. There is one
    // exception: all customers share the row, and the second request did work after the first. More preparation may
    // then let the second request work without the first.
    if (found.is === "apart" && (!isShared || !found.between)) settled.add(`${setup.anchor} ${owns}`);
  }
  return meeting;
}
