/**
 * Puts very many key records into a target's tables, all to expire at one moment, by the `records.fill` statement of
 * its target file.
 */
import { randomBytes } from "node:crypto";
import { Failure, messageOf } from "../../core/fail.ts";
import { filledIn } from "../../core/placeholder.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { DatabaseError } from "../../service/stores/postgres/session.ts";
import type { Sender } from "../sender/sender.ts";
import { type LoadTarget, sendAndRecord } from "./load-target.ts";
import { recordQueryOf } from "./record-query.ts";
import { RecordTables } from "./record-tables.ts";

const PREFIX = "expired-";
/** The number of records that `checkFill` adds and rolls back. */
const TRIED_RECORDS = 10;
/**
 * The number of records that one statement inserts. Chunks allow progress messages, and an interrupt between two
 * statements.
 */
const CHUNK_RECORDS = 50_000;
/** This share of the records is first added and rolled back. Its duration is needed to choose the expiry time. */
const REHEARSED_SHARE = 0.05;
/** A safety factor for the estimated duration. Larger indexes are slower, and the machine may be busy at times. */
const SLOWER_MAX = 3;
/** The time allowed for the vacuum and the checkpoint after the last record. */
const SETTLE_MS = 5_000;

export interface ExpiringRecords {
  /** The `records.fill` statement of the target file. */
  readonly fill: string;
  /** The prefix that the keys of all these records share. */
  readonly prefix: string;
  readonly count: number;
  /** The time between adding the last record and the expiry of all records. */
  readonly leadMs: number;
}

export function newPrefix(): string {
  return `${PREFIX}${randomBytes(4).toString("hex")}-`;
}

/** `expiry` is on the stage's clock. It is null if the records expired before all of them were added. */
export async function addExpiringRecords(
  target: LoadTarget,
  tables: RecordTables,
  sender: Sender,
  records: ExpiringRecords,
  onStep: (step: string) => void,
): Promise<{ readonly expiry: Micros | null }> {
  const { stage } = target;
  const { prefix, count, leadMs } = records;
  await makeRecord(target, sender);
  const rehearsed = Math.ceil(count * REHEARSED_SHARE);
  const { ms } = await rehearse(tables, statementOf(records, rehearsed, SETTLE_MS), prefix);
  await tables.vacuum();
  const expiry = stage.now() + ((ms / REHEARSED_SHARE) * SLOWER_MAX + SETTLE_MS + leadMs) * 1000;
  await makeRecord(target, sender);
  for (let added = 0; added < count; ) {
    stage.signal.throwIfAborted();
    onStep(`adding records that will expire to ${tables.names.join(", ")}: ${added} of ${count}`);
    const chunk = Math.min(CHUNK_RECORDS, count - added);
    await tables.query(statementOf(records, chunk, (expiry - stage.now()) / 1000));
    added += chunk;
    if (stage.now() > expiry) return { expiry: null };
  }
  await settle(tables);
  return { expiry };
}

/** Tests the `records.fill` statement before the load. Throws a `Failure` if it does not add the expected records. */
export async function checkFill(stage: Stage): Promise<void> {
  const found = recordQueryOf(stage);
  if ("reason" in found || found.query.fill === undefined) return;
  const { url, sql, fill } = found.query;
  try {
    await using tables = await RecordTables.open(url, sql);
    const { added, shown } = await rehearse(
      tables,
      statementOf({ fill, prefix: PREFIX }, TRIED_RECORDS, SETTLE_MS),
      PREFIX,
    );
    if (added !== TRIED_RECORDS) {
      throw new Failure("usage", `records.fill: expected \${count} records, here ${TRIED_RECORDS}, found ${added}`);
    }
    if (shown !== added) {
      throw new Failure(
        "usage",
        `records.fill: expected the query of \`records\` to show all ${added} new records with keys that begin with \${prefix}, found ${shown}`,
      );
    }
  } catch (error) {
    throw fillError(error);
  }
}

/** Reports a PostgreSQL error as a mistake in the `records.fill` statement. */
export function fillError(error: unknown): unknown {
  if (!(error instanceof DatabaseError)) return error;
  const message = `records.fill: expected a statement that adds records, found one that PostgreSQL refuses (${messageOf(error)})`;
  return new Failure("usage", message, { cause: error });
}

interface Rehearsal {
  readonly ms: number;
  /** How many records the statement added. */
  readonly added: number;
  /** How many of the added records the target file's `records` query returns. */
  readonly shown: number;
}

/** Runs the statement in a transaction that is rolled back. */
async function rehearse(tables: RecordTables, statement: string, prefix: string): Promise<Rehearsal> {
  await tables.query("begin");
  try {
    const began = performance.now();
    const added = (await tables.query(statement)).rowCount ?? 0;
    const ms = performance.now() - began;
    return { ms, added, shown: await tables.countPrefix(prefix) };
  } finally {
    await tables.query("rollback");
  }
}

/** Writes everything to disk and updates PostgreSQL's statistics, so that the requests afterwards do not pay for it. */
async function settle(tables: RecordTables): Promise<void> {
  for (const name of tables.names) await tables.query(`vacuum (analyze) ${name}`);
  // Ignores errors, because the user may lack the right to start a checkpoint. PostgreSQL then runs one a little later.
  await tables.query("checkpoint").catch(() => undefined);
}

/** Makes the target create a real record, which the statement may copy. Earlier records may have expired. */
async function makeRecord(target: LoadTarget, sender: Sender): Promise<void> {
  const { traffic } = target;
  await sendAndRecord(target, traffic.build(traffic.firstUse()), sender);
}

function statementOf({ fill, prefix }: Pick<ExpiringRecords, "fill" | "prefix">, count: number, inMs: number): string {
  const expiresAt = new Date(Date.now() + inMs).toISOString();
  return filledIn(fill, { count: String(count), prefix, expiresAt });
}
