/** Decides from the statements of a request whether it may check what another request moves. */

import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { hidesReads } from "../../../plans/route-plans.ts";
import { ANY_TABLE } from "../../../play/background/polls.ts";
import type { Changes, Move } from "./moves.ts";

type Steps = readonly ObservedStep[];

/** `steps` and `theirs` belong to the second request. */
export function mayCheck(steps: Steps, move: Move, { theirs }: Pick<Changes, "theirs">): boolean {
  const { kind, row, step, theirStep } = move;
  if (step * theirStep < 0) return false;
  if (isTotalled(steps, move)) return true;
  if (kind === "cell") {
    const ofTable = theirs.filter(({ place }) => place === row.place);
    return ofTable.length > 0 ? ofTable.some(({ id }) => id === row.id) : mayRead(steps, row.place);
  }
  if (row.before) return false;
  if (steps.some(hidesReads)) return true;
  const queries = on(steps, row.place)
    .map(textOf)
    .filter((text) => /\bselect\b/.test(text));
  // If the queries only count these rows, or sum up other columns, this one is a code or a price.
  if (kind === "sum" && queries.length > 0 && queries.every((text) => /\b(sum|count) ?\(/.test(text))) return false;
  const [first] = on(steps, row.place);
  // A plain read after the insert only fetches the new row.
  return isOpaque(steps) || (first !== undefined && /\b(select|update)\b/.test(textOf(first)));
}

/** Whether a statement computes the count of these rows, or a sum with this column. */
export function isTotalled(steps: Steps, { kind, row, column }: Move): boolean {
  const name = column.replace(/\/.*/, "").toLowerCase();
  return on(steps, row.place)
    .map(textOf)
    .some((text) =>
      kind === "count"
        ? /\bcount ?\(/.test(text)
        : text.match(/\bsum ?\(.*?(\bfrom\b|$)/gs)?.some((sum) => sum.split(/\W+/).includes(name)),
    );
}

/** The collections in Redis that grow, if the request counts any. No restore can add members to them. */
export function countedInRedis(steps: Steps, { ours }: Pick<Changes, "ours">): readonly string[] {
  const counts = steps.some((one) => !one.at.isLate && /^([sz]card|[lhx]len|zcount)$/i.test(textOf(one)));
  const added = ours.filter(({ place, before }) => counts && !before && isInRedis({ table: place }));
  return [...new Set(added.map(({ place }) => `members of ${place}`))];
}

export function mayRead(steps: Steps, place: string): boolean {
  return isOpaque(steps) || on(steps, place).some((one) => /\b(select|update|merge)\b/.test(textOf(one)));
}

/** No proxy sees the statements of SQLite, and a function or a Redis command names no table. */
function isOpaque(steps: Steps): boolean {
  const hasStatements = steps.some(({ at }) => at.kind !== "call" && at.kind !== "lookup");
  return (
    !hasStatements ||
    steps.some(hidesReads) ||
    steps.some(({ at, tables }) => at.kind !== "commit" && tables.includes(ANY_TABLE))
  );
}

function on(steps: Steps, place: string): Steps {
  return steps.filter(({ at, tables }) => at.kind !== "commit" && tables.includes(baseNameOf(place)));
}

function textOf({ at }: ObservedStep): string {
  return at.statement?.name ?? "";
}
