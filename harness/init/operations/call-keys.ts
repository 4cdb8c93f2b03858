/** Adds `key` to a mock that `init` guessed, if the service's calls to that mock carried an idempotency key. */

import { Failure } from "../../core/fail.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { GUESSED_KEY } from "../../model/target/target-dependencies.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Given, Proposal } from "../proposal/proposal.ts";

const SETS_KEY = /["'`]idempotency-key["'`]\s*(:|=>|\]\s*=(?!=))|(set|add|append|header)\(["'`]idempotency-key["'`],/i;

/** Leaves dependencies that the user wrote unchanged. `judgement` is a `Failure` if the run did not take place. */
export function withCallKeys(given: Given, judgement?: Judgement | Failure): { given: Given; notes: string[] } {
  const calls =
    judgement === undefined || judgement instanceof Failure
      ? []
      : judgement.history.scenarios.flatMap(({ outbound }) => outbound?.calls ?? []);
  return withKeysAt(given, (name) =>
    calls.some(({ dependency, undeclaredKey }) => dependency === name && undeclaredKey !== undefined),
  );
}

/** Whether the code sets `Idempotency-Key` in an outgoing request. */
export function sendsCallKeys(files: ProjectFiles): boolean {
  return files.find(SETS_KEY) !== undefined;
}

export function withKeysAt(given: Given, hasKeys: (dependency: string) => boolean): { given: Given; notes: string[] } {
  const all = mapIn(given.place, ["dependencies"]);
  const names = Object.keys(all).filter(
    (name) =>
      valueIn(given.own, ["dependencies", name]) === undefined &&
      valueIn(all, [name, "forward"]) === undefined &&
      valueIn(all, [name, "key"]) === undefined &&
      hasKeys(name),
  );
  if (names.length === 0) return { given, notes: [] };
  const advice = "A run asks you about that if it matters";
  const keyed = names.map((name) => [name, { ...mapIn(all, [name]), key: GUESSED_KEY, keyConfirmed: false }]);
  const reasons = names.map((name) => [`dependencies/${name}`, `a guess: the provider honours this key. ${advice}`]);
  return {
    given: {
      ...given,
      place: { ...given.place, dependencies: { ...all, ...Object.fromEntries(keyed) } },
      reasons: { ...given.reasons, ...Object.fromEntries(reasons) },
    },
    notes: names.map(
      (name) => `calls carry an ${GUESSED_KEY.header}, so the file guesses that ${name} honours keys. ${advice}`,
    ),
  };
}

/**
 * Drops race findings from the time when a mock ignored keys. Such a mock gives each duplicate a new id, and a correct
 * service may return that id.
 */
export function withoutStandInRace<Seen extends Pick<Proposal, "findings" | "contract">>(proposal: Seen): Seen {
  const contract = proposal.contract.map((one) => {
    if (one.race === undefined) return one;
    const { actual: _, ...line } = one;
    return { ...line, seen: "seen while a mock still ignored keys" };
  });
  return { ...proposal, contract, findings: proposal.findings.filter((one) => !one.isRace) };
}
