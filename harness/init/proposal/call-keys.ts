/** Adds `key` to a mock that `init` guessed, if the service's calls to that mock carried an idempotency key. */

import { GUESSED_KEY } from "../../model/target/target-dependencies.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Given } from "./proposal.ts";

const SETS_KEY = /["'`]idempotency-key["'`]\s*(:|=>|\]\s*=(?!=))|(set|add|append|header)\(["'`]idempotency-key["'`],/i;

/** Whether the code sets `Idempotency-Key` in an outgoing request. */
export function sendsCallKeys(files: ProjectFiles): boolean {
  return files.find(SETS_KEY) !== undefined;
}

/** Leaves dependencies that the user wrote unchanged. */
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
      (name) =>
        `a call or your code has the header ${GUESSED_KEY.header}, so the file guesses that ${name} honours keys. ${advice}`,
    ),
  };
}
