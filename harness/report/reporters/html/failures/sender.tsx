/** Who sent a request, and what it asked for. */
import type { VNode } from "preact";
import type { Excerpt, ExcerptRequest } from "../../../failures/excerpt.ts";
import { capitalized } from "../../capitalized.ts";

export function nameOf({ method, path }: ExcerptRequest): VNode {
  return <code>{`${method} ${path}`}</code>;
}

/** Names the sender of a request. Uses a generic word if the service has no users, as for a webhook receiver. */
export function senderOf({ caller }: ExcerptRequest, { isMessage }: Excerpt): string {
  return isMessage ? "The sender’s" : caller === "anyone" ? "The client’s" : `${capitalized(caller)}’s`;
}
