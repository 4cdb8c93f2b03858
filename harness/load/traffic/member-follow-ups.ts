/** Builds the follow-ups for one object of a group: all members except the leader. */

import { lowerCased } from "../../http/headers.ts";
import type { Headers } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";
import { membersOf } from "../../operations/groups/related/file-members.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { FollowUp } from "./follow-up.ts";
import type { LoadGroup } from "./load-groups.ts";

export interface GroupObject {
  readonly marker: string;
  /** The values from the object's setup. */
  readonly values: Values;
  readonly caller: string;
  callerHeaders(): Headers;
}

/**
 * Call this before the group's leader is sent, so that the Stripe mock already knows the object in the leader's
 * message.
 */
export function memberFollowUps(stage: Stage, group: LoadGroup, object: GroupObject): readonly FollowUp[] {
  // Creates new members for every operation, because members keep state for each object that they have seen.
  const members = membersOf({ ...stage, target: group.target }, group.members, group.kind);
  members.find(({ name }) => name === group.leader)?.message(object, "plain");
  return members.flatMap((member): FollowUp | [] => {
    if (member.name === group.leader) return [];
    const ids: string[] = [];
    const request = () => {
      const message = member.message(object, "plain");
      if (message === null) throw new Error(`the member ${member.name} has no plain message`);
      if (message.id !== null) ids[0] = message.id;
      const ofCaller = member.caller === undefined ? {} : lowerCased(object.callerHeaders());
      return { ...message.request, headers: { ...ofCaller, ...message.request.headers } };
    };
    return { name: member.name, ids, caller: member.way === "request" ? object.caller : null, request };
  });
}
