/** Lists the tables and columns at which the self-check can plant a defect: those that each operation writes. */

import { allExcused, type Place, type Victim } from "../../../model/judging/place.ts";
import type { StageName } from "../../../model/run/event.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { baseNameOf, choicesFor, type TableReading, type TableRules, writeOf } from "../../../model/run/writes.ts";
import { learnedFrom } from "../footprints/footprints.ts";
import { isOfOwnRows } from "../footprints/measures.ts";
import type { Memory } from "../footprints/memory.ts";
import type { Footprint, Part } from "../footprints/roles.ts";
import { unusualRowsOf } from "../footprints/row-states.ts";
import { amountInWords } from "../footprints/summary.ts";
import type { WrittenUse } from "../footprints/written-uses.ts";
import { withPlantedWrites } from "./planted-writes.ts";

interface Sent {
  readonly use: WrittenUse;
  readonly stage: StageName;
  readonly victim: Victim;
}

export function tablePlaces(recorded: RunHistory, memory: Memory): readonly Place[] {
  const learned = learnedFrom(recorded, memory);
  if (learned === null) return [];
  const all = recorded.scenarios.flatMap((history, scenario) =>
    (learned.uses.get(history) ?? []).map((use): Sent => {
      const { reference, attempts, isDisturbed } = use;
      const victim = { scenario, reference, isRetried: attempts.length > 1, isDisturbed };
      return { use, stage: history.scenario.stage, victim };
    }),
  );
  const hasQuery = recorded.run?.books.effects ?? false;
  return [...learned.footprints].flatMap(([operation, footprint]) => {
    const sent = all.filter(({ use }) => use.endpoints.join() === operation && isOrdinary(use));
    return footprint.parts
      .filter((part) => sent.length > 0 && isShown(part, footprint, hasQuery))
      .map((part) => placeOf(recorded, learned.rules, operation, part, sent));
  });
}

/** Whether this is a single successful operation with the default request and a unique key. */
function isOrdinary(use: WrittenUse): boolean {
  const { isComparable, hasOwnKey, hasLostRedis, isAcceptedAfterDecline, due, allowed } = use;
  return isComparable && hasOwnKey && !hasLostRedis && !isAcceptedAfterDecline && due.length === 1 && allowed === 1;
}

/**
 * Whether the self-check lists this write. It omits tables that a query covers, columns of tables that are not effects,
 * and rare writes, which raise a question.
 */
function isShown(part: Part, { parts, main }: Footprint, hasQuery: boolean): boolean {
  if (part.role === "query") return part === main && !hasQuery;
  if (part.isOptional) return part.isCounted;
  return part.role === "effect" || part.role === "unclear" || !isOfOwnRows(part, parts);
}

function placeOf(recorded: RunHistory, rules: TableRules, operation: string, part: Part, all: readonly Sent[]): Place {
  const isUntied = part.traits.has("untied");
  const sent = all.filter(({ use }) => isUntied || writeOf(part, use.writes) !== undefined);
  const byVictim = new Map(sent.map((one) => [victimAt(part, one), one]));
  const excuses = excusesOf(part, rules);
  return {
    operation,
    name: part.name,
    ...(part.kind !== "sum" && part.column === undefined && { amount: amountInWords(part) }),
    excuses,
    choices: choicesFor([part.name], rules, true),
    ...(part.isCounted && part.bookings !== null && { advice: UNMATCHED }),
    victims: [...byVictim.keys()],
    isBookedByTime: isUntied,
    plant(defect, victims) {
      const hit = victims.flatMap((victim) => byVictim.get(victim) ?? []);
      const tables = new Map<StageName, TableReading>();
      for (const [stage, reading] of recorded.tables ?? []) {
        const uses = hit.flatMap((one) => (one.stage === stage ? one.use : []));
        const planted = uses.length === 0 ? reading : withPlantedWrites(reading, part, defect, uses);
        if (planted === null) return null;
        tables.set(stage, planted);
      }
      return { ...recorded, tables };
    },
  };
}

/**
 * Excuses a duplicate if a fault left the row in an unusual state, as for a retried job. A copy of such a row may
 * record a failed try.
 */
function victimAt(part: Part, { victim, use }: Sent): Victim {
  if (!use.isDisturbed || unusualRowsOf(part, writeOf(part, use.writes)) === 0) return victim;
  return { ...victim, fault: { words: "a row in another state", excuses: { second: "it may record a failed try" } } };
}

const UNMATCHED =
  "the file counts it, but some of its writes match no operation. Send ${operation} in a field that is stored with them";
const SHARED = "the environments share the file";

function excusesOf(
  { role, table, isOptional, isTemporary, isSeenJob, unit, traits }: Part,
  { records }: TableRules,
): Place["excuses"] {
  switch (role) {
    case "ignored":
      return allExcused("ignored by the file");
    case "log":
      if (isSeenJob) return allExcused("a job, whose work is judged");
      return allExcused(isTemporary ? "it expires, as a cache does" : "a log of requests");
    case "background":
      return allExcused(traits.has("shared-folder") ? SHARED : "it also changes without a request");
    case "key record":
      return allExcused(
        records.includes(baseNameOf(table)) ? "the key records of the file" : "ignored: it stores the idempotency keys",
      );
    default:
      if (traits.has("shared-file")) return { missing: SHARED, "wrong-amount": SHARED };
      if (isOptional) return { missing: "allowed by the file", "wrong-amount": "allowed by the file" };
      return unit === null ? { "wrong-amount": "its amount differs between equal requests" } : {};
  }
}
