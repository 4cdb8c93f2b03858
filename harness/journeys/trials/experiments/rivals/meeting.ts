/** Tries the setups of a conflict until both requests are ready at one checkpoint, and can meet on their row. */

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
  /** These rivals are refused before their anchors, but may get in between two of its commits, or beside its job. */
  readonly between: Rivals[];
  /** Whether plays have shown that the rival is ready only when the anchor no longer is. */
  isApart: boolean;
  /** The step that failed in the most complete setup. */
  problem?: string | undefined;
  /** The step that kept a second customer from a row that all customers share. A closer rival does not replace that race. */
  problemOfCustomer?: string | undefined;
}

export async function meetingOn(route: JourneyRoute, conflict: Conflict): Promise<Meeting> {
  const recording = recordingOf(route);
  const meeting: Meeting = { between: [], isApart: false };
  const settled = new Set<string>();
  /** Why a new customer could not send the rival itself. It counts if the recorded customer can. */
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
    // On a shared row, prerequisites of its own may still make a rival ready that has only followed the anchor.
    if (found.is === "apart" && (!isShared || !found.between)) settled.add(`${setup.anchor} ${owns}`);
  }
  return meeting;
}
