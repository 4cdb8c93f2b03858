/** Creates `CallerSessions` for tests in which users need no login, because the target file has their headers. */

import type { Target } from "../../model/target/target.ts";
import { CallerSessions } from "../../operations/run/sending/caller-sessions.ts";

export function sessionsFor(target: Target): CallerSessions {
  return new CallerSessions({
    target,
    url: undefined,
    secrets: [],
    timeoutMs: 1_000,
    signal: new AbortController().signal,
  });
}
