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
   * Pairs whose second request is refused before the first has run.
   * The second request may still be accepted between two commits of the first, or while the job of the first runs.
   */
  readonly between: Rivals[];
  /** Whether the two requests can never both work in one state, so that they cannot race. */
  isApart: boolean;
  /** Says which request failed in the most complete setup. */
  problem?: string | undefined;
  /**
   * Says why a second customer could not use a shared row, such as a product's stock.
   * This is reported even if one customer could race two requests, because that race may miss a defect.
   */
  problemOfCustomer?: string | undefined;
}

export async function meetingOn(route: JourneyRoute, conflict: Conflict): Promise<Meeting> {
  const recording = recordingOf(route);
  const meeting: Meeting = { between: [], isApart: false };
  const settled = new Set<string>();
  /** Why a new customer's competing request was refused. This is reported only if the recorded customer's works. */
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
    // Stop trying similar setups, with one exception. If the row is shared, and the second request worked only after
    // the first, a longer setup may still make it work alone.
    if (found.is === "apart" && (!isShared || !found.between)) settled.add(`${setup.anchor} ${owns}`);
  }
  return meeting;
}
