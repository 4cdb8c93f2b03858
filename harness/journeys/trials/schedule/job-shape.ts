/**
 * Summarises one run of a background job, so that two routes which start the same job can be recognised. The summary
 * omits values that cannot affect which code the job runs, such as ids and timestamps.
 */

import { baseNameOf } from "../../../model/run/writes.ts";
import { TIME } from "../../../model/text/dates.ts";
import { RANDOM_ID } from "../../../model/text/ids.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { ANY_TABLE } from "../../play/background/polls.ts";
import type { ChangedRow } from "../../play/state/checkpoint.ts";
import { cellsOf } from "../../play/state/row-cells.ts";

export interface JobRun {
  /** The database statements and outgoing calls of the job. */
  readonly steps: readonly ObservedStep[];
  /** What the request had written before the job began. */
  readonly written: readonly ChangedRow[];
  /** The values that the job sent in its outgoing calls. */
  readonly sent: readonly (string | null)[];
  /** The idempotency key of each outgoing call. */
  readonly keys: readonly (string | null)[];
  /** Whether the stores had this value before the request. */
  isOld(value: string): boolean;
}

/**
 * Matches a value on which a job may branch, such as `express`, `true`, or `1`. When two jobs are compared, such a
 * value must be equal in both. Other values are ignored if the job passes them to an outgoing call.
 */
const CHOICE = /^([\p{L}_.:-]*|[01])$/u;

/**
 * Returns a text that is equal for two job runs with the same steps, the same kind of input rows, and idempotency keys
 * that are built in the same way. Returns undefined if the job uses no row that the request wrote.
 */
export function shapeOf(job: JobRun): string | undefined {
  const tables = job.steps.flatMap(({ tables, claimed = [] }) => [...tables, ...claimed]);
  const input = job.written.filter(({ place }) => tables.includes(baseNameOf(place)) || tables.includes(ANY_TABLE));
  if (input.length === 0) return undefined;
  return JSON.stringify([
    job.steps.map(({ at, path }) => [at.statement?.name, at.kind, path]),
    input.map((row) => JSON.stringify([row.place, row.before === undefined, columnsOf(row, job)])).sort(),
    job.keys.map((key) => key && recipeOf(key, input, job)),
  ]);
}

function columnsOf({ table, after = {} }: ChangedRow, { sent }: JobRun): readonly unknown[] {
  return Object.entries(after).map(([column, whole]) => {
    const cells = Object.entries(cellsOf({ [column]: whole }));
    const isDocument = cells.some(([name]) => name !== column);
    if (isDocument && cells.every(([, value]) => sent.includes(value))) return [column, "<sent whole>"];
    const isId = table.key.includes(column) || table.types?.[column] === "id";
    return cells.map(([name, value]) => {
      if (value === null) return [name, null];
      if (isId && /^\d+$/.test(value)) return [name, "<id>"];
      if (sent.includes(value) && !CHOICE.test(value)) return [name, "<sent>"];
      return [name, value.replace(RANDOM_ID, "<id>").replace(TIME, "<time>")];
    });
  });
}

/**
 * Describes how the job builds an idempotency key, by replacing each stored value in it with its column's name. For
 * example, `charge-42` becomes `charge <order_id>`. Nothing is replaced in a random or hashed key.
 */
function recipeOf(key: string, input: readonly ChangedRow[], { isOld }: JobRun): string {
  const wordsOf = (text: string): string => ` ${text.replace(/[^\p{L}\d]+/gu, " ").trim()} `;
  const cells = input.flatMap(({ after = {} }) => Object.entries(cellsOf(after)));
  return cells
    .flatMap(([name, value]) => (value && wordsOf(key).includes(wordsOf(value)) ? { name, value } : []))
    .sort((one, other) => other.value.length - one.value.length)
    .reduce((text, { name, value }) => {
      const age = value.match(RANDOM_ID) && isOld(value) ? "old:" : "";
      return text.replace(wordsOf(value), () => ` <${age}${name}> `);
    }, wordsOf(key));
}
