/** How a message shows a plain request that failed, and its response. */
import { type Attempt, excerpt } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Stage } from "../stage.ts";

export function responseWords({ secrets }: Stage, status: number, body: string): string {
  return `${status} with ${excerpt(redacted(body, secrets)) || "an empty body"}`;
}

export function requestLine({ request: { method, path, body } }: Attempt): string {
  return `\n  the request was: ${method} ${path} ${excerpt(body) || "without a body"}`;
}
