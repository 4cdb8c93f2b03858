/** No proxy can see SQLite, so the note for a statement also has its values, its connection, and its result. */
const { begin, microsNow, write }: import("./notes.cts").Exports = require("./notes.cjs");
const { carrying }: import("./origins.cts").Exports = require("./origins.cjs");
const { after, safely, wrap }: import("./patch.cts").Exports = require("./patch.cjs");

type Fields = import("./patch.cts").Fields;
type Method = import("./patch.cts").Method;

/** Extracts the database object and the SQL text from a call of a driver method. */
type Read = (self: Fields, given: readonly unknown[]) => readonly [Fields | undefined, unknown];

/** Only this much of the values is kept. A request's key and marker appear near the start. */
const VALUE_CHARACTERS_MAX = 16 * 1024;

const numbers = new WeakMap<object, number>();
const prepared = new WeakMap<object, readonly [Fields, unknown]>();
const patched = new WeakSet<object>();
let connections = 0;

const ofDatabase: Read = (database, [sql]) => [database, sql];
/**
 * Falls back to the statement's own fields, because better-sqlite3 creates its transaction statements without
 * `prepare`.
 */
const ofStatement: Read = (one) => prepared.get(one) ?? [one["database"] as Fields | undefined, one["source"]];

const DRIVERS: readonly import("./patch.cts").Driver[] = [
  [/\/better-sqlite3\/lib\/database\.js$/, ({ prototype }) => patchDatabase(prototype, noteCall)],
  [
    /\/sqlite3\/lib\/sqlite3\.js$/,
    (exports) => {
      const { prototype } = exports["Database"] as { prototype: Fields };
      patchDatabase(prototype, noteCallback);
      for (const method of ["run", "get", "all"]) noteCallback(prototype, method, ofDatabase);
    },
  ],
];

/**
 * An `import` of a built-in module cannot be intercepted, so the hook loads `node:sqlite` itself and hides its
 * experimental warning.
 */
function patchBuiltIn(): void {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  safely(() => patchDatabase(require("node:sqlite").DatabaseSync.prototype, noteCall));
  process.emitWarning = emitWarning;
}

function patchDatabase(database: Fields, patch: typeof noteCall): void {
  patch(database, "exec", ofDatabase);
  after(database, "prepare", ([sql], statement, self) => {
    prepared.set(statement as object, [self, sql]);
    const prototype = Object.getPrototypeOf(statement);
    if (patched.has(prototype)) return;
    patched.add(prototype);
    for (const method of ["run", "get", "all", "iterate"]) patch(prototype, method, ofStatement);
  });
}

function noteCall(owner: Fields, method: string, read: Read): void {
  wrap(
    owner,
    method,
    (original) =>
      function (...given) {
        const started = start(read, this, given);
        if (started === undefined) return original.apply(this, given);
        try {
          const result = original.apply(this, given);
          started.end(null, rowsIn(method, result));
          return result;
        } catch (error) {
          started.end(error);
          throw error;
        }
      },
  );
}

/** A call without a callback is noted without a result, because adding a callback would suppress its error event. */
function noteCallback(owner: Fields, method: string, read: Read): void {
  wrap(
    owner,
    method,
    (original) =>
      function (...given) {
        const [started, callback] = [start(read, this, given), given.at(-1)];
        if (started === undefined || typeof callback !== "function") {
          started?.end(null);
          return original.apply(this, given);
        }
        const noted: Method = function (...results) {
          const [error, result] = results;
          started.end(error, error ? undefined : rowsIn(method, method === "run" ? this : result));
          return callback.apply(this, results);
        };
        return original.call(this, ...given.slice(0, -1), carrying(noted, started.frames));
      },
  );
}

function start(read: Read, self: Fields, given: readonly unknown[]) {
  return safely(() => {
    const [database, text] = read(self, given);
    const begun = database && typeof text === "string" && begin();
    if (!begun) return undefined;
    if (!numbers.has(database)) numbers.set(database, ++connections);
    const values = JSON.stringify(given, (_, one) => (typeof one === "bigint" ? String(one) : one));
    const end = (error: unknown, rows?: number): void =>
      safely(() =>
        write({
          kind: "sqlite",
          ...begun,
          text,
          values: values.slice(0, VALUE_CHARACTERS_MAX),
          connection: numbers.get(database),
          endedAt: microsNow(),
          rows,
          error: error ? String((error as Error).message) : undefined,
          staysOpen: database["inTransaction"] ?? database["isTransaction"],
        }),
      );
    return { frames: begun.frames, end };
  });
}

function rowsIn(method: string, result: unknown): number | undefined {
  if (method === "get") return result === undefined ? 0 : 1;
  if (method === "all") return (result as unknown[] | undefined)?.length;
  return method === "run" ? Number((result as Fields | undefined)?.["changes"] ?? 0) : undefined;
}

const exported = { DRIVERS, patchBuiltIn };
export type Exports = typeof exported;
module.exports = exported;
