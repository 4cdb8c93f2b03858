/** Finds a field that takes any text for `${operation}`, and the table where that text arrives once for each effect. */

import { setTimeout as sleep } from "node:timers/promises";
import { parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import type { CallTap } from "../../environment/dependencies/call-tap.ts";
import { EFFECT_WITHIN_MS } from "../../model/run/tolerances.ts";
import { bare, sqlText } from "../../stores/written-row.ts";
import type { Client, Exchange } from "../client.ts";
import { effectsQuery, type Ledger, ledgersIn, totalsQuery } from "../ground-truth/ledger.ts";
import { traces } from "../ground-truth/records.ts";
import { resourceLedgers } from "../ground-truth/resource-ledger.ts";
import type { WatchedDatabase } from "../ground-truth/watched-database.ts";
import { Identity } from "../identity.ts";
import { settled } from "../promises/settled.ts";
import { type Candidate, isMap, leavesIn, nameAt, operationName, ranked, type Sample } from "../sample.ts";
import type { Draft } from "./draft.ts";
import type { UsualWrites } from "./usual-writes.ts";

export interface Referenced {
  /** With `${operation}`, if a field takes it. */
  readonly sample: Sample;
  /** An operation that the service has acknowledged. */
  readonly sent: Exchange;
  /** The likeliest first. */
  readonly ledgers: readonly Ledger[];
  /** What the ledgers hold for one operation instead of its marker: a value of its `setup`. */
  readonly mark?: string;
}

interface Spot {
  readonly sample: Sample;
  /** Its name says that it holds free text. */
  readonly isFreeText: boolean;
  /** The sample did not have the field, so the service may ignore it. */
  readonly isAdded: boolean;
  /** Its name or its value says that the service looks something up by it, or passes it on. */
  readonly isLookup: boolean;
}

const OPERATION = "${operation}";
const FREE_TEXTS = [
  /reference|external|(^|_)ref$/i,
  /description|statement|memo|note|comment|message/i,
  /title|name|item/i,
];
const LOOKUP_NAME =
  /(^|-)(id|sku|code|e?mail|phone|slug|token|method|type|status|url|iban|account|product|customer|user)$/;
const LOOKUP_VALUE = /@|:\/\/|^[a-z]{2,5}_\w+$|^\d{4}-\d\d-\d\d/;
const EMAIL = /^[^@\s]+@[^@\s]+$/;
const USUAL_FIELDS = ["/reference", "/description", "/metadata/reference"];
const SPOTS_MAX = 8;
/** For each spot: one request, and three that check a table. */
export const REQUESTS_PER_SPOT = 4;

/** The sample with `${operation}` in one field after another, the likeliest first. */
export function spotsIn(sample: Sample, { key, choices = {}, spareTexts = [] }: Candidate): readonly Spot[] {
  const { path, body } = sample;
  if (`${path}${body}`.includes(OPERATION)) return [{ sample, isFreeText: true, isAdded: false, isLookup: false }];
  const fields = parseJson(body);
  const present = leavesIn(body).flatMap(({ pointer, value }) =>
    typeof value === "string" && !value.includes("${") ? [pointer] : [],
  );
  const absent = isMap(fields)
    ? [...spareTexts, ...USUAL_FIELDS].filter((pointer) => valueAt(fields, `/${pointer.split("/")[1]}`) === undefined)
    : [];
  const inJson = [...new Set([...present, ...absent])]
    .filter((pointer) => !(pointer in choices) && !("body" in key && key.body === pointer))
    .map((pointer) => ({
      name: nameAt(pointer),
      body: withValue(
        body,
        pointer,
        EMAIL.test(String(valueAt(fields, pointer))) ? `${OPERATION}@example.com` : OPERATION,
      ),
      isAdded: ![...present, ...spareTexts].includes(pointer),
      isLookup: looksUp(nameAt(pointer), valueAt(fields, pointer)),
    }));
  const inXml = [...(fields === undefined ? body : "").matchAll(/<([\w:.-]+)>[^<]+<\//g)].map(([whole, name = ""]) => ({
    name,
    body: body.replace(whole, () => `<${name}>${OPERATION}</`),
    isAdded: false,
    isLookup: looksUp(name, whole),
  }));
  const kindOf = (name: string): number =>
    [...FREE_TEXTS, /^(?!.*(currency|country|amount))/i, /^/].findIndex((pattern) => pattern.test(name));
  return ranked([...inJson, ...inXml], ({ name, isAdded, isLookup }) =>
    isAdded ? FREE_TEXTS.length - 0.5 : isLookup ? Math.max(FREE_TEXTS.length + 0.5, kindOf(name)) : kindOf(name),
  )
    .slice(0, SPOTS_MAX)
    .map(({ name, body, isAdded, isLookup }) => ({
      sample: { ...sample, body },
      isFreeText: kindOf(name) < FREE_TEXTS.length && !isLookup,
      isAdded,
      isLookup,
    }));
}

function looksUp(name: string, value: unknown): boolean {
  const isOwnId = /external|reference|client/i.test(name);
  return !isOwnId && (LOOKUP_NAME.test(operationName(name)) || LOOKUP_VALUE.test(String(value)));
}

/** `jobMs`: how long the work goes on after a response. */
export async function findReference(
  draft: Draft,
  candidate: Candidate,
  database: WatchedDatabase | null,
  jobMs: number,
  writes: UsualWrites,
  tap?: CallTap,
): Promise<Referenced> {
  const { ownSetup } = draft.sample;
  // The rows of such a setup contain the marker too, and would be mistaken for effects.
  const isInSetup = JSON.stringify(ownSetup ?? {}).includes(OPERATION);
  const byText = await findText(draft, candidate, isInSetup ? null : database, jobMs, writes, tap);
  if (ownSetup === undefined || database === null || byText.ledgers.length > 0) return byText;
  return { ...byText, ...(await resourceLedgers(draft.clientFor(byText.sample), database)) };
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
  /** Its marker is in the rows, and in no call. */
  let untied: Referenced | undefined;
  let isCalling = false;
  for (const { sample, isAdded, isLookup } of spotsIn(draft.sample, candidate)) {
    // Operations that share a user or a product meet at its row. That is given up only if nothing else ties their calls.
    const isLastResort = isLookup && writes.isRepeatable;
    if (isLastResort && (!isCalling || plain !== undefined)) continue;
    const { sent, lacks, calls } = await withCalls(tap, () => writes.send(draft.clientFor(sample)));
    isCalling ||= calls.length > 0;
    const isInCall = calls.some((call) => call.includes(sent.reference));
    if (!sent.isSuccess || (lacks !== undefined && sample !== draft.sample) || (isLastResort && !isInCall)) continue;
    const tried = { sample, sent, ledgers: [] };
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
  return late ?? plain ?? { sample: draft.sample, sent: draft.first, ledgers: [] };
}

/** `calls`: the text of each call that the stand-ins got meanwhile. */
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

/** An effect may be written a moment after its response. */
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
 * A table that has one row for two effects, such as that of customers, would hide every duplicate. One that gets a row
 * with each retry would accuse a correct service, unless it is the only one. Null: no table has the marker yet.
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

/** The column in which the two effects of `twice` add up. */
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

/** How many rows a run would find for this operation. */
export async function effectsOf(
  reference: string,
  ledgers: readonly Ledger[],
  database: WatchedDatabase,
): Promise<number> {
  const sql = `select 1 from (${effectsQuery(ledgers, database.dialect)}) effects where operation = ${sqlText(reference)}`;
  return (await database.query(sql)).length;
}
