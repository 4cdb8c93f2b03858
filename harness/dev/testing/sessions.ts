/** Sessions of callers whose headers are in the target file. */

import type { Target } from "../../model/target/target.ts";
import { CallerSessions } from "../../runner/sending/caller-sessions.ts";

export function sessionsFor(target: Target): CallerSessions {
  return new CallerSessions({
    target,
    url: undefined,
    secrets: [],
    timeoutMs: 1_000,
    signal: new AbortController().signal,
  });
}
