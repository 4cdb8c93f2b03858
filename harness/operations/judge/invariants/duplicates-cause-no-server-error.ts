/** Duplicates and bursts of distinct keys are ordinary load. They must cause no 5xx, timeout, or pool deadlock. */
import { counted } from "../../../core/counted.ts";
import { weighed } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { endpointOf, hasResponse, name } from "../../../model/run/responses.ts";
import { SLOW_ERRORS_MAX, SLOW_ERRORS_SHARE_MAX } from "../../../model/run/tolerances.ts";
import { excerpt } from "../../../model/target/operation.ts";
import { isTimeout } from "../evidence/excuses/errors.ts";
import { excusesOf, isSlowness } from "../evidence/excuses/excuses.ts";
import { explanationOf } from "../evidence/excuses/explanation.ts";
import { successOnlyWithoutKey } from "../evidence/keys/key-controls.ts";
import { operationIdentity } from "../evidence/keys/key-scope.ts";
import { attemptsOfLastTry, isInLastTry } from "../evidence/tries.ts";

const WITNESSES_MAX = 5;
const KEYLESS_TOO =
  "requests without a key timed out too: the service did not keep up, or paused for longer than --timeout; " +
  "lower --rate, or check what the service did at that time";

export const duplicatesCauseNoServerError = {
  id: "duplicates-cause-no-server-error",
  level: "must",
  statement: "Without a fault, no request gets a 5xx or times out",

  check(history: History) {
    const excuses = excusesOf(history);
    // The attempts of recovery checks, which `service-recovers` judges.
    const probes = new Set(history.recoveries.flatMap(({ attempts }) => attempts));
    const failed = new Map<string, Recorded[]>();
    let checked = 0;
    let isKeylessHung = false;
    for (const recorded of history.attempts) {
      if (recorded.attempt.condition === "fails" || explanationOf(history, recorded, ["fault"]) !== null) continue;
      const excuse = excuses.get(recorded);
      if (excuse === undefined) {
        if (hasResponse(recorded)) checked += 1;
      } else if (endpointOf(history, recorded).isBaseline) {
        isKeylessHung ||= isTimeout(recorded);
      } else if (excuse === null && !probes.has(recorded.attempt.id)) {
        checked += 1;
        const identity = operationIdentity(history.contract, recorded.attempt);
        const known = failed.get(identity);
        if (known) known.push(recorded);
        else failed.set(identity, [recorded]);
      }
    }
    if (failed.size > 0 && isKeylessHung) return { result: "inconclusive", reason: KEYLESS_TOO };
    const [ofFirstKey] = failed.values();
    const control = ofFirstKey && successOnlyWithoutKey(history);
    if (control) return verdictOf(checked, [accuseKey(ofFirstKey, control)], "");
    const warning = failed.size === 0 ? warningOf(history) : null;
    if (warning !== null) return { result: "inconclusive", reason: warning, remedy: "run-again" };
    return verdictOf(
      checked,
      [...failed.values()].map(accuse),
      "no request that was unaffected by faults got a response",
    );
  },
} as const satisfies Invariant;

/**
 * Returns the reason for an inconclusive verdict if a slow machine had to excuse timeouts or too many errors. Otherwise
 * returns null.
 */
function warningOf(history: History): string | null {
  const excused = [...excusesOf(history)].filter(([one]) => isInLastTry(history, one));
  const slow = excused.flatMap(([one, excuse]) =>
    excuse === "slow-machine" && !endpointOf(history, one).isBaseline ? [one] : [],
  );
  if (slow.length > 0) {
    return `${counted(slow.length, "attempt")} timed out while other requests were slow too: either the service hangs, or the machine is too slow to tell; ${slow.some(isTimeout) ? "raise --timeout" : "start the service with a longer lease"}`;
  }
  const late = excused.filter(([, excuse]) => excuse !== "slow-machine" && isSlowness(excuse)).length;
  const { length: sent } = attemptsOfLastTry(history);
  if (late <= Math.max(SLOW_ERRORS_MAX, sent * SLOW_ERRORS_SHARE_MAX)) return null;
  const ofMachine = excused.some(([, excuse]) => excuse === "busy-machine") ? " or use an idle machine" : "";
  return `${late} of ${sent} attempts got a slow server error, which is too many to excuse: the service's log in the folder logs has the error. If it is a timeout, raise that timeout${ofMachine}`;
}

function accuse(failed: readonly Recorded[]): Violation {
  const witnesses = failed.slice(0, WITNESSES_MAX);
  const more = failed.length > WITNESSES_MAX ? ` and ${failed.length - WITNESSES_MAX} more` : "";
  const hung = failed.filter(isTimeout).length;
  const noun = hung === 0 ? "server error" : hung === failed.length ? "timeout" : "failed request";
  const said = failed.find(hasResponse)?.outcome;
  return violation(witnesses, {
    kind: hung === failed.length ? "timeout" : "server-error",
    count: { noun, found: failed.length, due: 0 },
    message: `${counted(failed.length, "attempt")} of ${what(failed)} failed, and no fault explains it: ${witnesses.map(name).join(", ")}${more}`,
    expected: "a status below 500",
    actual:
      `${counted(failed.length - hung, "server error")}, ${hung} timed ` +
      `out${said === undefined ? "" : `; the first error was ${said.status} ${excerpt(said.body.text)}`}`,
  });
}

function accuseKey(failed: readonly Recorded[], control: Recorded): Violation {
  const found = accuse(failed);
  return {
    ...found,
    attempts: [control.attempt.id, ...found.attempts],
    ...weighed("server-error", { retriesFail: true }),
    message: "each request with a key got a server error, and the same request succeeded without a key",
  };
}

function what([first]: readonly Recorded[]): string {
  if (first === undefined) return "no operation";
  return first.attempt.key === null ? `operation ${first.attempt.operation}` : `key ${first.attempt.key}`;
}
