/**
 * Classifies tables and columns by common naming conventions. The judges of operations, journeys, and loads each decide
 * how far to rely on a name.
 */
import { snakeCased } from "../../core/snake-cased.ts";
import { baseNameOf, FILE_TABLE, isFile } from "./writes.ts";

/** Builds a pattern for snake_case names that contain a given word or its plural. List the words as in `lock|cache`. */
export const words = (alternatives: string): RegExp => new RegExp(`(^|_)(${alternatives})(s|es)?($|_)`);

const KEY_TABLE = /idempot|dedup|(^|_)inbox|(^|_)processed_(message|event|webhook|request)|^(keys|claims)$/;
/** Names of tables that hold no business effect, unless the response refers to one of their rows. */
const HOUSEKEEPING = words(
  "session|rate|ratelimit|limit|throttle|bucket|lock|cache|metric|stat|statistic|trace|span|heartbeat",
);
const LOG = words(
  String.raw`log|\w*(audit|access|request|event|change|activity|api|http)log|log(entry|entrie)|audit|history|historie|attempt|version|error|failure`,
);
/** Names of tables that are a log in some services and the business effect in others. */
const MAYBE_LOG = words(
  "event|request|call|hit|visit|delivery|deliverie|activity|activitie|access|counter|token|run|execution|traffic|intent|draft",
);
const EFFECT = /outbox|(^|_)(usage|ledger|billing|e?mails?|notifications?)($|_)/;

const BOOKKEEPING_COLUMN = words(
  "version|revision|attempt|try|trie|retry|retrie|seq|sequence|token|lock|position|time|timestamp|at|ms|expire|duplicate|replay|delivery|deliverie|seen|hit|request|call|byte",
);
const QUANTITY_COLUMN = words(
  "balance|amount|quantity|qty|stock|stocked|unit|total|point|credit|cent|inventory|available|reserved|seat|hand|sold|remaining",
);

/** `AuditLog` becomes `audit_log`. */
function spelled(name: string): string {
  return baseNameOf(name.replaceAll(/([a-z])([A-Z])/g, "$1_$2"));
}

export type TableSense = "keys" | "housekeeping" | "log" | "maybe-log" | "effect" | "none";

export function senseOfTable(table: string): TableSense {
  if (table.startsWith("message:")) return "effect";
  const name = spelled(isFile(table) ? table.slice(FILE_TABLE.length).replace(/\W+/g, "_") : table);
  if (KEY_TABLE.test(name)) return "keys";
  if (LOG.test(name)) return "log";
  if (HOUSEKEEPING.test(name)) return "housekeeping";
  if (EFFECT.test(name)) return "effect";
  return MAYBE_LOG.test(name) ? "maybe-log" : "none";
}

export function senseOfColumn(column: string): "bookkeeping" | "quantity" | "none" {
  const name = spelled(column);
  if (BOOKKEEPING_COLUMN.test(name)) return "bookkeeping";
  return QUANTITY_COLUMN.test(name) ? "quantity" : "none";
}

/** Whether the name suggests a table to which every attempt may add a row, such as a log. */
export function isRecordTable(table: string): boolean {
  return isNamedAsBookkeeping(table) || /webhook_?(event|receipt)|processed/i.test(table);
}

export function isNamedAsBookkeeping(table: string): boolean {
  return ["keys", "log", "housekeeping"].includes(senseOfTable(table));
}

export function isNamedAsQuantity(name: string): boolean {
  return snakeCased(name)
    .split(/[\W_]/)
    .some((word) => senseOfColumn(word) === "quantity");
}

const STATE = /status|state|outcome|result/;

export function isState(column: string): boolean {
  return STATE.test(snakeCased(column));
}
