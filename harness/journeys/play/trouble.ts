/** Keeps a run going after an error of Idemproof in one trial. That trial stays undecided, and the service restarts. */

import { bugText } from "../../core/bug.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { redacted } from "../../model/target/secrets.ts";
import { END_IT, isLockTimeout } from "../../service/stores/open-transaction.ts";
import { ControlLost } from "./baselines/control.ts";
import type { RestorableTarget } from "./service/restorable-target.ts";
import { SignedOut } from "./service/sign-ins.ts";
import { TurnOver } from "./turn.ts";

/** So many errors in one environment show that a restart does not help. A lock does not count, because a restart ends it. */
const ERRORS_MAX = 10;

const errorCounts = new WeakMap<RestorableTarget, number>();

/** Says why the work stays undecided. Throws the error again if it must reach a caller, as a lost service must. */
export function reasonAfter(error: unknown, target: RestorableTarget): string {
  const isForCaller = [Failure, ControlLost, SignedOut, TurnOver].some((kind) => error instanceof kind);
  if (isForCaller || target.service.signal.aborted) throw error;
  const message = redacted(messageOf(error), target.service.secrets);
  target.state.isRestartDue = true;
  if (isLockTimeout(error))
    return `the service left a transaction or a lock open, so Idemproof ${message.replace(/^(?!could not)/, "got the error: ")}. ${END_IT}`;
  const count = (errorCounts.get(target) ?? 0) + 1;
  if (count > ERRORS_MAX) throw error;
  errorCounts.set(target, count);
  if (count === 1 && (error instanceof TypeError || error instanceof RangeError)) warn(bugText(error));
  return `an error stopped Idemproof: ${message}`;
}
