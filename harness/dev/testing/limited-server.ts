/**
 * An in-memory order API with a known capacity, for tests of `idemproof load`. It handles `SLOTS` orders at once, each
 * for `WORK_MS`. If no slot is free, a request waits, or gets a 503 with `SHEDS=yes`. `DEFECT` selects one behaviour
 * below.
 */
import { createServer, type ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

type Defect =
  /** A claim expires after `LEASE_MS` while its request waits for a slot, but that request still executes. */
  | "lease-ends"
  /** The server acknowledges an order that it drops under overload. */
  | "loses-shed"
  /** The key of a request that was rejected under overload stays in progress. */
  | "keeps-claim"
  /** The server writes the 50th order again when the traffic has ended. */
  | "doubles-late"
  /** The ledger shows only its first 100 rows. */
  | "one-page"
  /** After it has rejected one request under overload, the server fails all requests. */
  | "never-recovers"
  /** The server acknowledges an order before the order has a slot. This is correct behaviour. */
  | "responds-early"
  /** A ledger with more than 15 rows takes 9 s to read. This is correct behaviour. */
  | "slow-ledger";

interface KeyRecord {
  readonly body: string;
  readonly claimedAt: number;
  response: string | null;
}

const { PORT, SLOTS = "4", WORK_MS = "50", SHEDS, DEFECT } = process.env;
const LEASE_MS = 300;
const has = (defect: Defect): boolean => DEFECT === defect;
const ledger: { readonly operation: string }[] = [];
const records = new Map<string, KeyRecord>();
/** When each slot becomes free. These times are computed, so a late timer does not reduce the capacity. */
const freeAt = Array.from({ length: Number(SLOTS) }, () => 0);
let hasShed = false;

/** Resolves when the work is done. Returns null if the request is rejected because of overload. */
function takeSlot(): Promise<unknown> | null {
  const now = performance.now();
  const earliest = Math.min(...freeAt);
  if (SHEDS === "yes" && earliest > now + Number(WORK_MS)) return null;
  const end = Math.max(now, earliest) + Number(WORK_MS);
  freeAt[freeAt.indexOf(earliest)] = end;
  return sleep(end - now);
}

function execute(body: string): string {
  const { reference } = JSON.parse(body) as { readonly reference: string };
  if (ledger.push({ operation: reference }) === 50 && has("doubles-late")) void writeLate(reference);
  return JSON.stringify({ id: ledger.length });
}

async function writeLate(operation: string): Promise<void> {
  for (let seen = 0; seen < ledger.length; await sleep(1_500)) seen = ledger.length;
  ledger.push({ operation });
}

function send(response: ServerResponse, status: number, body = "{}"): void {
  response.writeHead(status, { "content-type": "application/json" });
  response.end(body);
}

async function order(key: string, body: string, response: ServerResponse): Promise<void> {
  if (hasShed && has("never-recovers")) return send(response, 500);
  const known = records.get(key);
  if (known !== undefined) {
    if (known.body !== body) return send(response, 422);
    if (known.response !== null) return send(response, 201, known.response);
    if (!has("lease-ends") || performance.now() - known.claimedAt < LEASE_MS) return send(response, 409);
  }
  const record: KeyRecord = { body, claimedAt: performance.now(), response: null };
  records.set(key, record);
  const work = takeSlot();
  if (work === null && !has("loses-shed")) {
    hasShed = true;
    if (!has("keeps-claim")) records.delete(key);
    return send(response, 503);
  }
  if (has("responds-early")) {
    record.response = JSON.stringify({ id: key });
    void work?.then(() => execute(body));
    return send(response, 201, record.response);
  }
  await work;
  record.response = work === null ? '{"id":0}' : execute(body);
  send(response, 201, record.response);
}

createServer(async (request, response) => {
  const body = await text(request).catch(() => null);
  if (body === null) return;
  if (request.url === "/orders") return order(String(request.headers["idempotency-key"]), body, response);
  if (request.url === "/plain") return send(response, 201, execute(body));
  if (has("slow-ledger") && ledger.length > 15) await sleep(9_000);
  send(response, 200, JSON.stringify({ rows: has("one-page") ? ledger.slice(0, 100) : ledger }));
}).listen({ port: Number(PORT), host: "127.0.0.1", backlog: 4096 });
