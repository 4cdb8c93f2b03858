/** Limits the nesting depth of a JSON request body, because the code that edits bodies is recursive. */

import { isDeeperThan } from "../../core/depth.ts";
import { Failure } from "../../core/fail.ts";
import { parseJson } from "../../core/json.ts";

/** A target file may be nested 64 levels deep, and the body of a step begins at the seventh level. */
export const BODY_DEPTH_MAX = 56;
export const TOO_DEEP = `JSON with more than ${BODY_DEPTH_MAX} levels`;

export function isTooDeep(body: string): boolean {
  return isDeeperThan(parseJson(body), BODY_DEPTH_MAX);
}

/** Throws a `usage` failure if the body is nested too deeply. The message begins with `place`. */
export function checkDepth(body: string, place: string): void {
  if (isTooDeep(body)) throw new Failure("usage", `${place}: found ${TOO_DEEP}, expected fewer: remove the deep field`);
}
