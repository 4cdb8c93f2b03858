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
  /** Says which request failed in the last attempt to prepare the race. Later attempts send more requests. */
  problem?: string | undefined;
  /**
   * Says why a second customer could not use a shared row, such as a product's stock. It is reported even if one
   * customer could send both requests, because a lock on that customer's data may hide a race for the shared row.
   */
  problemOfCustomer?: string | undefined;
}

export async function meetingOn(route: JourneyRoute, conflict: Conflict): Promise<Meeting> {
  const recording = recordingOf(route);
  const meeting: Meeting = { between: [], isApart: false };
  const settled = new Set<string>();
  /**
   * Why the service refused the second request from a new customer.
   * It is reported only if the service accepts that request from the recorded customer.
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
    // The two requests cannot both work from this state, so skip the similar ways to prepare them. But keep trying if
    // customers share the row and the second request worked after the first: more preparation may make it work alone.
    if (found.is === "apart" && (!isShared || !found.between)) settled.add(`${setup.anchor} ${owns}`);
  }
  return meeting;
}
