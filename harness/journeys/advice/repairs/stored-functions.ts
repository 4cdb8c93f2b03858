/** Suggests a fix for a race inside a stored function or procedure, whose own statements are in no trace. */
import { isSameActor, note } from "../../../report/trace/timeline.ts";
import { committedAt, type Repair, type Seen, type Statement } from "./seen.ts";

const BUILT_IN = /^(pg_\w+|get_lock|release_lock)$/;

/** Detects two calls that overlap and both commit, while no other statement writes what is wrong. */
export function racingFunctions({ statements, effects, wrong }: Seen): Repair | undefined {
  const calls = statements.filter(
    (one) => functionsOf(one).length > 0 && !one.step.hasFailed && one.fate === "committed",
  );
  const racing = calls.filter((one) => calls.some((other) => overlap(one, other)));
  const last = racing.at(-1);
  if (last === undefined || effects.length > 0 || wrong.length === 0) return undefined;
  const names = [...new Set(racing.flatMap(functionsOf))].map((name) => `${name}()`);
  return {
    id: "guard-the-write",
    about: last.step,
    title: `lock before you check, inside ${names.join(" or ")}`,
    text: "Two calls of a function can both pass its check. Begin it by locking a row that both need with `for update`, and check after that. If only one row may exist, a unique constraint works too.",
    facts: [`The calls of ${names.join(" and ")} overlap, and no other statement writes what is wrong.`],
    notes: [note(last.step, () => "this call begins before the other one is committed")],
  };
}

function functionsOf({ step }: Statement): readonly string[] {
  return (step.calls ?? []).filter((name) => !BUILT_IN.test(name));
}

function overlap(one: Statement, other: Statement): boolean {
  return !isSameActor(one, other) && one.step.at < committedAt(other) && other.step.at < committedAt(one);
}
