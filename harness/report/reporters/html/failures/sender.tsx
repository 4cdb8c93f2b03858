/** Who sent a request, and what it asked for. */
import type { VNode } from "preact";
import type { Story, StoryRequest } from "../../../failures/story.ts";
import { capitalized } from "../words.ts";

export function nameOf({ method, path }: StoryRequest): VNode {
  return <code>{`${method} ${path}`}</code>;
}

/** Targets without callers, such as receivers of webhooks, get a general name for the sender. */
export function senderOf({ caller }: StoryRequest, { isMessage }: Story): string {
  return isMessage ? "The sender’s" : caller === "anyone" ? "The client’s" : `${capitalized(caller)}’s`;
}
