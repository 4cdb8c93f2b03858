/** Duplicates, and bursts of distinct keys, are ordinary load: no 5xx, no hang, no deadlock of a pool. */
import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../model/run/invariant.ts";
import { excerpt } from "../../model/target/operation.ts";
import {
  endpointOf,
  isAnswered,
  isConflict,
  isKeyRefused,
  isMismatch,
  isServerError,
  name,
} from "../evidence/answers.ts";
import { type Explanation, explanationOf } from "../evidence/explanation.ts";
import { operationIdentity } from "../evidence/key-scope.ts";
import { isVariation } from "../evidence/told-apart.ts";

const ACCEPTED: readonly Explanation[] = ["missed-deadline", "cut-connection", "overloaded", "slow-machine"];
const WITNESSES_MAX = 5;
const KEYLESS_TOO =
  "requests without a key waited in vain too: the target did not keep up, or stood still for longer than --timeout; ask for a lower --rate, or look at what it did then";

export const duplicatesCauseNoServerError = {
  id: "duplicates-cause-no-server-error",
  level: "must",
  statement: "No attempt that no fault reaches is answered with a server error or left hanging",

  check(history: History) {
    const askedToFail = keysAskedToFail(history);
    const isStored = storedFailures(history);
    const failed = new Map<string, Recorded[]>();
    const slow: Recorded[] = [];
    let checked = 0;
    let isKeylessHung = false;
    for (const recorded of history.attempts) {
      const isOld = isStored(recorded);
      if (isOld || recorded.attempt.condition === "fails" || explanationOf(history, recorded, ["fault"]) !== null)
        continue;
      const isError = isUnpromisedError(history, recorded);
      if (!isError && !isHang(recorded)) {
        if (isAnswered(recorded)) checked += 1;
        continue;
      }
      if (endpointOf(history, recorded).isBaseline) {
        isKeylessHung ||= isHang(recorded);
        continue;
      }
      const explanation = explanationOf(history, recorded, ACCEPTED);
      if (explanation === "slow-machine") slow.push(recorded);
      if (explanation !== null || (isError && isVariation(recorded.attempt))) continue;
      const identity = operationIdentity(history.contract, recorded.attempt);
      if (isError && askedToFail.has(identity)) continue;
      checked += 1;
      const known = failed.get(identity);
      if (known) known.push(recorded);
      else failed.set(identity, [recorded]);
    }
    // Then it is not the keys that are to blame.
    if (failed.size > 0 && isKeylessHung) return { result: "inconclusive", reason: KEYLESS_TOO };
    if (failed.size === 0 && slow.length > 0) {
      return {
        result: "inconclusive",
        reason: `${counted(slow.length, "attempt")} waited in vain where others waited for long: either the target hangs, or the machine is too slow to tell; ${slow.some(isHang) ? "ask for a longer --timeout" : "start the target with a longer lease"}`,
      };
    }
    return verdictOf(checked, [...failed.values()].map(accuse), "no attempt was answered that no fault reached");
  },
} as const satisfies Invariant;

/**
 * Tells whether an attempt got once more, to the letter, the server error that a fault brought on its operation, where
 * the contract lets such answers be stored. Asked in order.
 */
function storedFailures(history: History): (recorded: Recorded) => boolean {
  const { failedBeforeEffect } = history.contract.stored;
  if (failedBeforeEffect !== "undocumented" && !failedBeforeEffect.includes("stored")) return () => false;
  const known = new Map<string, Set<string>>();
  return (recorded) => {
    if (!isAnswered(recorded) || !isUnpromisedError(history, recorded)) return false;
    const { status, body } = recorded.outcome;
    const answer = `${status} ${body.text}`;
    const identity = operationIdentity(history.contract, recorded.attempt);
    const before = known.get(identity) ?? new Set();
    if (before.has(answer)) return true;
    if (explanationOf(history, recorded, ["fault"]) !== null) known.set(identity, before.add(answer));
    return false;
  };
}

/** A contract may name a 5xx as its answer to duplicates, to another payload, or to a key that is none. */
function isUnpromisedError({ contract }: History, recorded: Recorded): boolean {
  if (isKeyRefused(contract, recorded)) return false;
  return isServerError(recorded) && !isConflict(contract, recorded) && !isMismatch(contract, recorded);
}

function isHang({ outcome }: Recorded): boolean {
  return outcome.kind === "indeterminate" && outcome.reason === "timeout";
}

/** What becomes of a failure that was asked for is the error policy's business. */
function keysAskedToFail(history: History): ReadonlySet<string> {
  const asked = history.operations.flatMap(({ kinds }) => kinds.filter(({ condition }) => condition === "fails"));
  return new Set(asked.map((attempt) => operationIdentity(history.contract, attempt)));
}

function accuse(failed: readonly Recorded[]): Violation {
  const witnesses = failed.slice(0, WITNESSES_MAX);
  const more = failed.length > WITNESSES_MAX ? ` and ${failed.length - WITNESSES_MAX} more` : "";
  const hung = failed.filter(isHang).length;
  const said = failed.find(isAnswered)?.outcome;
  return violation(witnesses, {
    message: `${counted(failed.length, "attempt")} of ${what(failed)} failed, and no fault explains it: ${witnesses.map(name).join(", ")}${more}`,
    expected: "an answer below 500",
    actual: `${counted(failed.length - hung, "server error")}, ${hung} hung${said === undefined ? "" : `; the first error was ${said.status} ${excerpt(said.body.text)}`}`,
  });
}

function what([first]: readonly Recorded[]): string {
  if (first === undefined) return "no operation";
  return first.attempt.key === null ? `operation ${first.attempt.operation}` : `key ${first.attempt.key}`;
}
