/** An in-memory service with sign-ups, carts, and idempotency keys. Each test defines how it handles payments. */

import { bodyTextOf, exactRequest } from "../../../http/actions/request/exact-request.ts";
import { type Checkpoint, tablesIn } from "../../../journeys/play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";

type Cells = Readonly<Record<string, unknown>>;

export interface Call extends Pick<HttpRequest, "path" | "headers"> {
  readonly body: Cells;
  /** The user who sent the request. A test may skip the login and make up a token: `ann2` then means the user `ann`. */
  readonly user: string;
  readonly key: string | undefined;
  has(place: string, cells?: Cells): boolean;
}

export interface Shop {
  /** Handles `POST /grants`. Returns the id of a row in `sessions`, which is a token, or an error status. */
  grant?(call: Call, insert: (place: string, cells: Cells) => string): string | number;
  /** Returns the row that a payment stores, or an error status. By default, a payment stores its body. */
  pay?(call: Call): Cells | number;
  /** Returns the value by which the shop recognises a repeat. By default, that is the user and the key. */
  identify?(call: Call): unknown;
  /** The status with which the shop responds if a request reuses a key with a different body. Default: 200. */
  readonly onMismatch?: number;
  readonly callsBank?: boolean;
}

export interface Sketch {
  readonly path: string;
  readonly token?: string;
  readonly key?: string;
  readonly body?: Cells;
  readonly headers?: Readonly<Record<string, string>>;
}

export const ID_PADDING = "_4f9c2e7b1a6d8f0";
export const idOf = (place: string, nth: number): string => `${place}${ID_PADDING}${nth}`;

export function serve(shop: Shop, request: HttpRequest, before: Checkpoint) {
  const [tables, changes] = [new Map(tablesIn(before)), [] as StateChange[]];
  const rowsIn = (place: string) => [...(tables.get(place)?.rows.values() ?? [])];
  const find = (place: string, cells: Cells = {}) =>
    rowsIn(place).find((row) => Object.entries(cells).every(([column, cell]) => row[column] === cell));
  const insert = (place: string, values: Cells): string => {
    const cells = Object.fromEntries(Object.entries(values).map(([column, cell]) => [column, String(cell)]));
    const id = idOf(place, rowsIn(place).length + 1);
    tables.set(place, tableOf([...rowsIn(place), { id, ...cells }], ["id"]));
    changes.push({ kind: place === "bank" ? "call" : "insert", place, cells });
    return id;
  };
  const end = (status: number, id?: unknown) => {
    const text = JSON.stringify({ id });
    const response = { kind: "responded", status, headers: {}, body: { text, bytes: text.length } };
    const after: Checkpoint = { atMs: 0, states: [{ tables, counters: new Map(), hidden: null }] };
    const steps = changes.map(({ kind, place }) => ({
      at: { kind: kind === "call" ? kind : "write" },
      tables: [place],
    }));
    return { response, after, changes, steps };
  };
  const [{ path, headers }, text] = [request, bodyTextOf(request) ?? ""];
  const [body, token] = [JSON.parse(text), headers["authorization"]?.replace("Bearer ", "") ?? ""];
  const user = token.startsWith("sessions") ? find("sessions", { id: token })?.["user"] : token.replace(/\d/g, "");
  if (typeof user !== "string") return end(401);
  if (path === "/signup") return end(200, insert("sessions", { user: insert("users", body) }));
  if (path === "/login") return end(200, insert("sessions", { user: String(Object.values(body)).slice(0, 1) }));
  if (path === "/carts") return end(200, insert("carts", { ...body, user }));
  const call: Call = { path, headers, body, user, key: headers["idempotency-key"], has: (...at) => !!find(...at) };
  if (path === "/grants") {
    const granted = shop.grant?.(call, insert);
    return typeof granted === "number" ? end(granted) : end(200, granted);
  }
  const identity = shop.identify ? shop.identify(call) : call.key && [user, call.key];
  const saved = find("keys", { identity: String(identity) });
  if (saved) return end(saved["text"] === text ? 200 : (shop.onMismatch ?? 200), saved["payment"]);
  const row = shop.pay?.(call) ?? body;
  if (typeof row === "number") return end(row);
  const payment = insert("payments", row);
  if (shop.callsBank) insert("bank", {});
  if (identity) insert("keys", { identity, text, payment });
  return end(200, payment);
}

export function recordingOn(shop: Shop, sketches: readonly Sketch[]): readonly JourneyRequest[] {
  const routes = sketches.map(({ path }) => `POST ${path.replace(/\?.*/, "").replace(/[^/]*\d[^/]*/g, ":id")}`);
  let now: Checkpoint = { atMs: 0, states: [] };
  return sketches.map(({ path, token, key, body = {}, headers }, at) => {
    const own = { ...(token && { authorization: `Bearer ${token}` }), ...(key && { "idempotency-key": key }) };
    const lines = Object.entries({ "content-type": "application/json", ...own, ...headers });
    const [request, before] = [exactRequest("POST", path, lines, Buffer.from(JSON.stringify(body))), now];
    const served = serve(shop, request, before);
    now = served.after;
    const names = { name: `#${at + 1}`, route: routes[at], shape: routes[at], key, onceBy: key && "header" };
    return {
      ...served,
      ...names,
      request,
      before,
      responded: now,
      settled: now,
      reads: [],
    } as unknown as JourneyRequest;
  });
}
