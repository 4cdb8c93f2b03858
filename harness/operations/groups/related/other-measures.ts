/**
 * Measures each trial's effects outside the watched tables: its outgoing calls, its rows in the user's queries, and the
 * response to its `read` request.
 */

import { parseJson, pointerTo } from "../../../core/json.ts";
import { movesMoney, NEW_TERMS, type Route, siteOf } from "../../../model/run/outbound.ts";
import { readPlaceOf } from "../../../model/run/related.ts";
import { describe, type Outcome } from "../../../model/target/operation.ts";
import { covers } from "../../../service/mocks/declared-routes.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { ROW_SOURCES } from "../../run/sending/setup-rows.ts";
import { allRowsOf, type Stage } from "../../run/stage.ts";
import type { Read } from "../group.ts";
import type { Bookings } from "./bookings.ts";
import type { Cell, CellReader } from "./cell-reader.ts";
import type { Measures } from "./measures.ts";
import { undoneCalls } from "./undone-calls.ts";

type Readers = ReadonlyMap<Trial, CellReader>;

const READ_BYTES_MAX = 1024 * 1024;

/**
 * Counts each trial's outgoing calls. A call that repeats an idempotency key which the target file does not declare is
 * not counted. Returns the routes of such calls.
 */
export function measureCalls(
  { running, target }: Stage,
  bookings: Bookings,
  measures: Measures,
  isRace: boolean,
): readonly Route[] {
  const [terms, keys, open] = [new Set<string>(), new Set<string>(), new Map<string, Route>()];
  const mayAsk = target.file.tables?.undecided === "inconclusive";
  const undone = undoneCalls(isRace ? bookings.calls() : []);
  for (const { trial, call, isNamed: named, isLate: late } of bookings.calls()) {
    if (trial === null || call.noun === null || call.result !== "executed" || undone.has(call)) continue;
    // Count an identical update of the terms only once, because repeating it changes nothing.
    if (call.noun === NEW_TERMS && terms.has(trial.marker + call.digest)) continue;
    terms.add(trial.marker + call.digest);
    const { atMostOnce = false, honoursKeys: keyed = false } = running.dependencies?.facts[call.dependency] ?? {};
    if (mayAsk && call.undeclaredKey !== undefined) {
      const id = `${trial.marker} ${siteOf(call)} ${call.undeclaredKey}`;
      if (keys.has(id)) {
        open.set(siteOf(call), { dependency: call.dependency, route: call.route });
        continue;
      }
      keys.add(id);
    }
    const isIn = (list: "required" | "optional"): boolean =>
      target.file.dependencies?.[call.dependency]?.[list]?.some((route) => covers(route, call.route)) ?? false;
    const declared = { "at-most-once": atMostOnce, keyed, required: isIn("required"), optional: isIn("optional") };
    const traits = { named, late, money: movesMoney({ noun: call.noun }), ...declared };
    measures.add(trial, { source: "call", kind: "count", place: siteOf(call) }, 1, traits);
    if (call.likeness !== undefined)
      measures.add(trial, { source: "call", kind: "value", place: siteOf(call), column: "texts" }, call.likeness);
  }
  return [...open.values()];
}

/**
 * Measures each trial's rows in `effects` and `totals`. Resolves to the names of the queries that had such rows, or to
 * an error message.
 */
export async function measureQueries(
  stage: Stage,
  measures: Measures,
  readers: Readers,
): Promise<readonly (typeof ROW_SOURCES)[number][] | string> {
  if (ROW_SOURCES.every((source) => stage.target.file[source] === undefined)) return [];
  const reading = await allRowsOf(stage).read();
  if (reading.failure !== null) return `the effects could not be read: ${reading.failure}`;
  const ownerOf = ownersAmong([...readers.keys()]);
  return ROW_SOURCES.filter((name) => {
    const site = { source: name === "effects" ? "query" : "total", place: `\`${name}\`` } as const;
    const rows = (reading[name] ?? []).flatMap(({ operation, columns }) => {
      const trial = ownerOf(operation);
      const reader = trial && readers.get(trial);
      if (trial === undefined || reader === undefined) return [];
      const cells = Object.entries(columns).map(([column, text]) => [column, reader.read(column, text)] as const);
      return { trial, cells: new Map(cells) };
    });
    for (const { trial, cells } of rows) measures.addRow(trial, site, cells);
    return rows.length > 0;
  });
}

/** Finds a trial by its marker or a setup value. If numeric ids clash, as between two tables, no numeric id is used. */
function ownersAmong(trials: readonly Trial[]): (name: string) => Trial | undefined {
  const named = trials.flatMap((trial) =>
    [...new Set(Object.values(trial.values).map(String))].map((name) => ({ name, trial })),
  );
  const shared = new Set(
    named.filter((one) => named.some((other) => other.name === one.name && other !== one)).map(({ name }) => name),
  );
  const isNumber = (name: string): boolean => /^\d+$/.test(name);
  const hasClash = [...shared].some(isNumber);
  const usable = named.filter(({ name }) => !shared.has(name) && !(hasClash && isNumber(name)));
  const byValue = new Map(usable.map(({ name, trial }) => [name, trial]));
  return (name) => trials.find(({ marker }) => name.includes(marker)) ?? byValue.get(name);
}

/**
 * Sends the `read` request for each trial and measures the response. Resolves to an error message, or to null on
 * success.
 */
export async function measureReads(
  stage: Stage,
  read: Read,
  measures: Measures,
  readers: Readers,
): Promise<string | null> {
  const { sessions, running, timeoutMs, signal } = stage;
  const [url] = running.urls;
  if (url === undefined) throw new Error("the service has no URL");
  const outcomes: Outcome[] = [];
  for (const [trial, reader] of readers) {
    const options = { timeoutMs, signal, bytesMax: READ_BYTES_MAX };
    const outcome = await sessions.send(read.caller, url, read.request(trial), options);
    if (outcome.kind !== "responded") return `the read request got ${describe(outcome)}`;
    outcomes.push(outcome);
    const document = outcome.status < 300 ? (parseJson(outcome.body.text) ?? outcome.body.text) : null;
    const addRow = (value: unknown, pointer: string, cells = new Map<string, Cell>()): void => {
      const place = readPlaceOf(pointer);
      const add = (inner: unknown, path: string): void => {
        if (inner === null || read.ignore.includes(pointer + path)) return;
        if (Array.isArray(inner)) for (const item of inner) addRow(item, pointer + path || "/");
        else if (typeof inner !== "object") cells.set(path, reader.read(path, String(inner)));
        else for (const [name, one] of Object.entries(inner)) add(one, path + pointerTo(name));
      };
      add(value, "");
      measures.addRow(trial, { source: "read", place }, cells, { required: read.count.includes(pointer) });
      for (const column of cells.keys())
        if (read.count.includes(pointer + column))
          measures.add(trial, { source: "read", kind: "value", place, column }, null, { required: true });
    };
    addRow(document, "", new Map([["status", reader.read("status", `HTTP ${outcome.status}`)]]));
  }
  const last = outcomes.at(-1);
  const hasWorked = outcomes.some((one) => one.kind === "responded" && one.status < 300);
  return hasWorked || last === undefined
    ? null
    : `the read request got ${describe(last)} for every object, expected a 2xx`;
}
