/** The question about row policies that did not apply. A service may be correct only because it saw all rows. */

import { newQuestions } from "../run/base-comparison.ts";
import type { Question } from "../run/footprint.ts";
import type { RunHistory } from "../run/history.ts";
import { routeGroupsIn } from "../run/route-group.ts";
import { NON_OWNER, OWNER, SUPERUSER } from "../run/row-policies.ts";

const MEANINGS = new Map([
  [OWNER, "if it owns the tables"],
  [NON_OWNER, "if it has a plain role that no migration creates"],
  [SUPERUSER, "if it bypasses all policies"],
]);

/** At most one question, which names all such tables. */
export function policyQuestions({ run, scenarios }: Pick<RunHistory, "run" | "scenarios">): readonly Question[] {
  const all = [run, ...routeGroupsIn(scenarios).map(({ facts }) => facts)].flatMap(
    (facts) => facts?.bypassedPolicies ?? [],
  );
  const [first] = all;
  if (first === undefined) return [];
  const name = `the row security of ${[...new Set(all.flatMap(({ tables }) => tables))].sort().join(", ")}`;
  const choices = [...new Set(all.flatMap(({ roles }) => roles))].map((role) => ({
    when: MEANINGS.get(role) ?? `if it connects as ${role}`,
    line: `tables.role: ${/^[a-z][\w-]*$/.test(role) ? role : JSON.stringify(role)}`,
  }));
  const message = `${name} did not apply, because ${first.reason}. Which role does the service have in production?`;
  return [{ name, harms: ["twice", "lost"], message, choices }];
}

/** This question prevents a pass, regardless of `tables.undecided`. */
export function policyReasons(history: RunHistory): readonly string[] {
  return newQuestions(policyQuestions(history), history).map(
    ({ name }) => `${name} did not apply: answer the question with one of its lines`,
  );
}
