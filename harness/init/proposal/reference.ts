/**
 * Finds a request field that accepts the unique marker `${operation}`, and the table that stores this marker once per
 * effect.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { type Candidate, leavesIn, nameAt, ranked, type Sample } from "../../http/samples/sample.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import type { Client, Exchange } from "../../operations/detect/client.ts";
import { effectsQuery, type Ledger, ledgersIn, totalsQuery } from "../../operations/detect/ground-truth/ledger.ts";
import { traces } from "../../operations/detect/ground-truth/records.ts";
import { resourceLedgers } from "../../operations/detect/ground-truth/resource-ledger.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { Identity } from "../../operations/detect/identity.ts";
import { settled } from "../../operations/detect/promises/settled.ts";
import type { CallTap } from "../../service/mocks/call-tap.ts";
import { bare, sqlText } from "../../service/stores/written-row.ts";
import type { Draft } from "./draft.ts";
import { furtherSpots, OPERATION, type Spot, spotsIn } from "./spots.ts";
import type { UsualWrites } from "./usual-writes.ts";

export interface Referenced {
  /** The request, with `${operation}` if a field accepts it. */
  readonly sample: Sample;
  /** A request that the service accepted, with its response. */
  readonly sent: Exchange;
  /** The tables that may record the effects, most likely first. */
  readonly ledgers: readonly Ledger[];
  /** A value from the operation's `setup` that identifies it in the ledgers, in place of `${operation}`. */
  readonly mark?: string;
}

/**
 * Requests per candidate field: one to try it, three to check a table, and more to try it together with other fields.
 */
export const REQUESTS_PER_SPOT = 8;

/** `jobMs` is how long background work may continue after a response. */
export async function findReference(
  draft: Draft,
  candidate: Candidate,
  database: WatchedDatabase | null,
  jobMs: number,
  writes: UsualWrites,
  tap?: CallTap,
): Promise<Referenced> {
  const { ownSetup } = draft.sample;
  // If the setup uses `${operation}`, its rows contain that marker too, and would be mistaken for effects.
  const isInSetup = JSON.stringify(ownSetup ?? {}).includes(OPERATION);
  const find = (one: Draft) => findText(one, candidate, isInSetup ? null : database, jobMs, writes, tap);
  let byText = await find(draft);
  if (byText.sample === draft.sample && !draft.sample.body.includes(OPERATION)) {
    const sample = await withUniqueFields(draft, candidate, writes);
    if (sample !== null) byText = await find({ ...draft, sample });
  }
  if (tap !== undefined && byText.sample !== draft.sample && (writes.isIgnored || !writes.isRepeatable))
    byText = { ...byText, ...(await withMarkedCalls(draft, byText.sample, candidate, writes, tap)) };
  if (ownSetup === undefined || database === null || byText.ledgers.length > 0) return byText;
  return { ...byText, ...(await resourceLedgers(draft.clientFor(byText.sample), database)) };
}

/**
 * Puts `${operation}` into several fields, for a request in which more than one must be unique. Returns null if that
 * does not help.
 */
async function withUniqueFields(draft: Draft, candidate: Candidate, { refusal }: UsualWrites): Promise<Sample | null> {
  if (refusal === undefined) return null;
  const send = (sample: Sample) => draft.clientFor(sample).send();
  const marked = (spots: readonly Spot[]): Sample => ({
    ...draft.sample,
    body: spots.reduce((body, { mark }) => mark(body), draft.sample.body),
  });
  // Keeps the fields that get the same refusal as before. A field that rejects the marker causes a different one.
  let spots: readonly Spot[] = [];
  for (const spot of furtherSpots(draft.sample, candidate))
    if ((await send(spot.sample)).answer.status === refusal) spots = [...spots, spot];
  if (spots.length < 2 || !(await send(marked(spots))).isSuccess) return null;
  for (const spot of spots.toReversed()) {
    const others = spots.filter((one) => one !== spot);
    if ((await send(marked(others))).isSuccess) spots = others;
  }
  return marked(spots);
}

/**
 * Finds a field that carries the marker into outgoing calls. A unique field such as a slug often appears in no mail. If
 * the calls happen later, a free-text field is the best guess.
 */
async function withMarkedCalls(draft: Draft, sample: Sample, candidate: Candidate, writes: UsualWrites, tap: CallTap) {
  const texts = furtherSpots(sample, candidate).filter(({ isLookup }) => !isLookup);
  for (const spot of [{ sample, isFreeText: false }, ...texts]) {
    const { sent, lacks, calls } = await withCalls(tap, () => writes.send(draft.clientFor(spot.sample)));
    const isTied = calls.some((call) => call.includes(sent.reference)) || spot.isFreeText;
    if (sent.isSuccess && lacks === undefined && isTied) return { sample: spot.sample, sent };
  }
  return null;
}

async function findText(
  draft: Draft,
  candidate: Candidate,
  database: WatchedDatabase | null,
  jobMs: number,
  writes: UsualWrites,
  tap?: CallTap,
): Promise<Referenced> {
  const waiting: Referenced[] = [];
  let plain: Referenced | undefined;
  /** A variant whose marker appears in the rows, but in no outgoing call. */
  let untied: Referenced | undefined;
  /** A variant whose marker makes the service treat the request as new. */
  let unique: Referenced | undefined;
  let isCalling = false;
  for (const { sample, isAdded, isLookup } of spotsIn(draft.sample, { ...candidate, key: draft.key.placement })) {
    // A lookup field such as a user or a product keeps its value, so that operations contend for its row. It gets the
    // marker only if nothing else links calls to operations. An e-mail address is an exception: a request with its key
    // in the body often has no other free text.
    const isAddress =
      "body" in draft.key.placement &&
      !candidate.own?.["outcome"] &&
      sample.body.includes(`${OPERATION}@`) &&
      plain === undefined;
    const isLastResort = isLookup && writes.isRepeatable && !isAddress;
    if (isLastResort && !writes.isIgnored && (!isCalling || plain !== undefined)) continue;
    const { sent, lacks, hasInserted, calls } = await withCalls(tap, () => writes.send(draft.clientFor(sample)));
    isCalling ||= calls.length > 0;
    const isInCall = calls.some((call) => call.includes(sent.reference));
    const isNeeded = !isLastResort || isInCall || (writes.isIgnored && hasInserted);
    if (!sent.isSuccess || (lacks !== undefined && sample !== draft.sample) || !isNeeded) continue;
    const tried = { sample, sent, ledgers: [] };
    if (writes.isIgnored && hasInserted) unique ??= tried;
    if (!isAdded || sent.answer.body.text.includes(sent.reference)) plain ??= tried;
    if (database === null) {
      if (plain === undefined) continue;
      break;
    }
    const ledgers = await checkedLedgers(draft, tried, database, jobMs);
    if (ledgers === null) waiting.push(tried);
    else if (ledgers.length > 0 && (isInCall || !isCalling)) return { ...tried, ledgers };
    else if (ledgers.length > 0) untied ??= { ...tried, ledgers };
  }
  if (untied !== undefined) return untied;
  const late = database === null ? null : await lateLedgers(draft, waiting, database);
  return late ?? unique ?? plain ?? { sample: draft.sample, sent: draft.first, ledgers: [] };
}

/** Runs `send`, and adds `calls` to its result: the text of each call that the mocks received in that time. */
async function withCalls<Result>(tap: CallTap | undefined, send: () => Promise<Result>) {
  const calls: string[] = [];
  if (tap !== undefined)
    tap.listener = ({ path, query, headers, body }) => {
      calls.push(`${path}${query} ${JSON.stringify(headers)} ${body}`);
      return () => {};
    };
  try {
    return { ...(await send()), calls };
  } finally {
    if (tap !== undefined) tap.listener = null;
  }
}

/** Waits, and then searches the tables again, because an effect may be written shortly after the response. */
async function lateLedgers(
  draft: Draft,
  waiting: readonly Referenced[],
  database: WatchedDatabase,
): Promise<Referenced | null> {
  if (waiting.length > 0) await sleep(EFFECT_WITHIN_MS);
  for (const tried of waiting) {
    const ledgers = await checkedLedgers(draft, tried, database, 0, EFFECT_WITHIN_MS);
    if (ledgers !== null && ledgers.length > 0) return { ...tried, ledgers };
  }
  return null;
}

/**
 * Finds the tables that get one row per effect. A table with one row for two effects, such as customers, would hide
 * every duplicate. A table that gets a row for each retry would cause false alarms, so it is used only if there is no
 * other. Returns null if no table has the marker yet.
 */
async function checkedLedgers(
  draft: Draft,
  { sample, sent }: Referenced,
  database: WatchedDatabase,
  beforeMs: number,
  afterMs = beforeMs,
): Promise<readonly Ledger[] | null> {
  const client = draft.clientFor(sample);
  await settled(client, beforeMs);
  const rows = await database.rowsWith([sent.reference, ...traces(sent.key)]);
  const ledgers = ledgersIn(rows, sent, sample.body, database.dialect);
  if (ledgers.length === 0) return null;
  await client.send({ operation: sent.operation });
  const one = await client.send();
  const twin = await client.sendTwin(one);
  await settled(client, afterMs);
  const identity = new Identity(one, sent);
  const effects = !twin.isSuccess || (identity.isVisible && identity.isSame(one, twin)) ? 1 : 2;
  const counted: { readonly ledger: Ledger; readonly afterRetry: number }[] = [];
  for (const plain of ledgers) {
    const rows = await effectsOf(one.reference, [plain], database);
    const total = rows === 1 && twin.isSuccess ? await raisedColumn(plain, one, client, database) : undefined;
    if (rows !== effects && total === undefined) continue;
    const ledger =
      total === undefined ? plain : { ...plain, total, columns: plain.columns.filter((one) => one !== total) };
    counted.push({ ledger, afterRetry: await effectsOf(sent.reference, [ledger], database) });
  }
  return ranked(
    counted.filter(({ afterRetry }) => afterRetry > 0),
    ({ afterRetry }) => afterRetry,
  ).map(({ ledger }) => ledger);
}

/**
 * Finds a column that sums up effects. `twice` was executed two times, so that column holds double the amount in the
 * request.
 */
async function raisedColumn(
  ledger: Ledger,
  twice: Exchange,
  client: Client,
  database: WatchedDatabase,
): Promise<string | undefined> {
  const leaves = leavesIn(String(JSON.stringify(client.operation.request.body)));
  for (const column of ledger.numbers ?? []) {
    const sent = Number(leaves.find(({ pointer }) => nameAt(pointer) === bare(column))?.value);
    const where = `operation = ${sqlText(twice.reference)} and ${column} = ${2 * sent}`;
    if (
      sent > 0 &&
      (await database.query(`select 1 from (${totalsQuery(ledger, column)}) totals where ${where}`)).length > 0
    )
      return column;
  }
  return undefined;
}

/** Counts the rows that the `effects` query returns for the operation with this marker. */
export async function effectsOf(
  reference: string,
  ledgers: readonly Ledger[],
  database: WatchedDatabase,
): Promise<number> {
  const sql = `select 1 from (${effectsQuery(ledgers, database.dialect)}) effects where operation = ${sqlText(reference)}`;
  return (await database.query(sql)).length;
}
