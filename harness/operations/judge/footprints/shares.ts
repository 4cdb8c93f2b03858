/**
 * The time windows of a load test overlap, so an unattributed change cannot be assigned to one of them. Instead, each
 * window reports the minimum and maximum number of such changes (its share), and the load test sums the shares.
 */
import { grouped } from "../../../core/grouped.ts";
import type { Share } from "../../../model/run/footprint.ts";
import { writeOf } from "../../../model/run/writes.ts";
import { idOf, isOfOwnRows } from "./measures.ts";
import type { Footprint, Part } from "./roles.ts";
import { hasRow, mayLackWrite } from "./row-writes.ts";
import { slotsOf } from "./windows.ts";
import type { WrittenUse } from "./written-uses.ts";

/**
 * Returns one share for each judged table or column. `footprints` is keyed by the operation's name in the target file.
 */
export function sharesOf(
  footprints: ReadonlyMap<string, Footprint>,
  uses: readonly WrittenUse[],
  traced: readonly string[],
): readonly Share[] {
  const all = [...footprints].flatMap(([endpoint, footprint]) =>
    footprint.parts.map((part) => ({ endpoint, footprint, part })),
  );
  return [...grouped(all, ({ part }) => idOf(part))].flatMap(([id, same]): Share | [] => {
    const judged = same.filter(({ part, footprint }) => isJudged(part, footprint));
    if (judged[0] === undefined) return [];
    const unit = Math.max(...same.map(({ part }) => part.commits));
    let [must, may, mayLack] = [0, 0, 0];
    for (const use of uses) {
      const [endpoint = ""] = use.endpoints;
      const own = judged.find((one) => one.endpoint === endpoint);
      if (own !== undefined) {
        const { due, spare } = slotsOf(use, own.part, false);
        // If only attributed changes count here, the window's own check has already reported a loss.
        must += own.part.bookings === null || isMovedOn(use, own.part) ? 0 : due.length;
        if (own.part.bookings !== null && mayLackWrite(use, own.part, own.footprint)) mayLack += due.length;
        may +=
          due.length + (spare.length > 0 && mayHaveReached(use, own.part, own.footprint, traced) ? spare.length : 0);
      } else if (!footprints.has(endpoint) || same.some((one) => one.endpoint === endpoint)) {
        // The operation's expected writes here are unknown, so each attempt may write.
        may += Math.max(0, use.attempts.length * unit - (writeOf(judged[0].part, use.writes)?.commits ?? 0));
      }
    }
    const isMain = judged.some(({ part, footprint }) => part === footprint.main);
    const isTied = judged.every(({ part }) => part.bookings === null);
    const proves = {
      twice: judged.every(({ part }) => part.role === "effect"),
      lost: judged.every(({ part, footprint }) => provesLoss(part, footprint, uses)),
    };
    const { name, table, kind, isCounted } = judged[0].part;
    return {
      id,
      name,
      site: { table, kind },
      isCounted,
      must,
      may,
      mayLack,
      isOptional: judged.some(({ part }) => part.isOptional),
      unit,
      isMain,
      isLate: judged.some(({ part }) => part.traits.has("late")),
      isTied,
      isNamed: must === 0,
      proves,
    };
  });
}

/**
 * Whether the operation's row exists, although a job may have left it in an unusual state, such as after a second try.
 */
function isMovedOn({ writes, isDisturbed }: WrittenUse, part: Part): boolean {
  const rows = part.kind === "rows" ? (writeOf(part, writes)?.net ?? 0) : 0;
  return isDisturbed && part.traits.has("late-update") && rows >= (part.unit ?? Infinity);
}

/**
 * Skips the columns of a table that the operation inserts into, because the row count covers them. A write listed in
 * `sometimes` has only an upper limit.
 */
function isJudged(part: Part, { parts }: Footprint): boolean {
  const hasLimit = !part.isOptional || (part.isCounted && part.commits > 0);
  return (part.role === "effect" || part.role === "unclear") && hasLimit && !isOfOwnRows(part, parts);
}

/**
 * Whether the operation may have reached this write. False if it lacks the attributed writes that come earlier or with
 * it. Without this check, each request rejected under load would hide one duplicate.
 */
function mayHaveReached({ writes }: WrittenUse, part: Part, { parts }: Footprint, traced: readonly string[]): boolean {
  const [first = -1] = part.transactions;
  const traces = parts.filter(
    (one) =>
      one.role !== "log" &&
      !one.isOptional &&
      !one.isTransient &&
      traced.includes(one.table) &&
      (one.transactions[0] ?? Infinity) <= first,
  );
  return traces.length === 0 || traces.some((one) => (writeOf(one, writes)?.net ?? 0) !== 0);
}

/**
 * Whether a missing write proves a loss. It may not if a job can still make it after a failure, or if rows of `data`
 * make the requests differ.
 */
function provesLoss(part: Part, { main }: Footprint, uses: readonly WrittenUse[]): boolean {
  if (part.isCounted || part === main) return true;
  const isAwaited = part.traits.has("late") && uses.some(({ isDisturbed }) => isDisturbed);
  return part.role === "effect" && !isAwaited && !uses.some(hasRow);
}
