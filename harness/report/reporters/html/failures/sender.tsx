/** Who sent a request, and what it asked for. */
import type { VNode } from "preact";
import type { Story, StoryRequest } from "../../../failures/story.ts";
import { capitalized } from "../../capitalized.ts";

export function nameOf({ method, path }: StoryRequest): VNode {
  return <code>{`${method} ${path}`}</code>;
}

/** Names the sender of a request. Uses a generic word if the service has no users, as for a webhook receiver. */
export function senderOf({ caller }: StoryRequest, { isMessage }: Story): string {
  return isMessage ? "The sender’s" : caller === "anyone" ? "The client’s" : `${capitalized(caller)}’s`;
}
