/**
 * Preloaded into a Node.js service. Notes each statement and each HTTP call with the lines of the project that sent it,
 * and changes neither. It stops when its file of notes is gone.
 */
const channels: typeof import("node:diagnostics_channel") = require("node:diagnostics_channel");
const fs: typeof import("node:fs") = require("node:fs");
const modules: typeof import("node:module") = require("node:module");
const { fileURLToPath }: typeof import("node:url") = require("node:url");
const { promiseHooks }: typeof import("node:v8") = require("node:v8");

interface Frame {
  readonly file: string;
  readonly line: number;
  /** Equal for the lines of one function. */
  readonly within: string;
}

type Fields = Record<string, unknown>;

/** An ORM puts many frames between the project and the driver. */
const STACK_DEPTH = 60;
const FRAMES_MAX = 10;
const LIBRARY = /(^|\/)(node_modules|\.yarn|\.pnp\.\w+)(\/|$)/;

const { notes, roots } = JSON.parse(process.env["IDEMPROOF_LINES"] ?? '{"roots":[]}') as {
  notes: string;
  roots: string[];
};
const origins = new WeakMap<object, readonly Frame[]>();
/** The origin of the promise or pool callback that runs now. */
let inherited: readonly Frame[] = [];
let stopFollowing: ReturnType<typeof promiseHooks.createHook> | undefined;
let isOver = false;

const DRIVERS: readonly (readonly [RegExp, (prototype: Fields) => void])[] = [
  [/\/pg-pool\/index\.js$/, (pool) => carryThrough(pool, "connect")],
  [/\/pg\/lib\/client\.js$/, (client) => after(client, "query", ([query]) => note("postgres", textOf(query, "text")))],
  [/\/mysql2\/lib\/(base\/)?pool\.js$/, (pool) => carryThrough(pool, "getConnection")],
  [
    /\/mysql2\/lib\/(base\/)?connection\.js$/,
    (connection) => {
      after(connection, "query", (_, command) => note("mysql", textOf(command, "sql")));
      after(connection, "execute", ([query]) => note("mysql", textOf(query, "sql")));
    },
  ],
];

process.setSourceMapsEnabled(true);
after(modules.prototype, "load", ([file], _, { exports }) => {
  for (const [pattern, patch] of DRIVERS)
    if (pattern.test(String(file))) patch((exports as { prototype: Fields }).prototype);
});
// Loading modules makes many promises, so they are followed only from here, or from the first statement.
after(require("node:net").Server.prototype, "listen", followPromises);
for (const client of [require("node:http"), require("node:https")])
  for (const method of ["request", "get"]) after(client, method, (_, request) => noteCall(request));
modules.syncBuiltinESMExports();
// A channel that has no reference can lose its subscribers.
module.exports = channels.channel("undici:request:create");
channels.subscribe("undici:request:create", (message) => noteCall((message as Fields)["request"]));
write({ kind: "start", text: "", frames: [] });

function after(owner: object, method: string, then: (given: unknown[], result: unknown, self: Fields) => void): void {
  if (!Object.hasOwn(owner, method)) return;
  const original = Reflect.get(owner, method);
  Reflect.set(owner, method, function (this: Fields, ...given: unknown[]) {
    const result = original.apply(this, given);
    try {
      then(given, result, this);
    } catch {
      // An unknown release of a driver gives no lines, and must still work.
    }
    return result;
  });
}

function carryThrough(pool: Fields, method: string): void {
  const original = pool[method];
  if (!Object.hasOwn(pool, method) || typeof original !== "function") return;
  pool[method] = function (this: unknown, ...given: unknown[]) {
    const [callback] = given;
    if (typeof callback !== "function" || isOver) return original.apply(this, given);
    const frames = originNow();
    return original.call(this, function poolCallback(this: unknown, ...results: unknown[]) {
      const outer = inherited;
      inherited = frames;
      try {
        return callback.apply(this, results);
      } finally {
        inherited = outer;
      }
    });
  };
}

/** A query builder runs after its caller has left the stack, so each promise remembers where it was made. */
function followPromises(): void {
  if (isOver) return;
  stopFollowing ??= promiseHooks.createHook({
    init: (promise) => void origins.set(promise, originNow()),
    before: (promise) => {
      inherited = origins.get(promise) ?? [];
    },
    after: () => {
      inherited = [];
    },
  });
}

function textOf(given: unknown, field: string): string {
  return String(typeof given === "string" ? given : (given as Fields | undefined)?.[field]);
}

function noteCall(request: unknown): void {
  note("call", `${textOf(request, "method")} ${textOf(request, "path")}`);
}

function note(kind: string, text: string): void {
  followPromises();
  if (!isOver) write({ kind, text, frames: originNow().map(({ file, line }) => ({ file, line })) });
}

function write(entry: object): void {
  try {
    const file = fs.openSync(notes, fs.constants.O_WRONLY | fs.constants.O_APPEND);
    fs.writeSync(file, `${JSON.stringify(entry)}\n`);
    fs.closeSync(file);
  } catch {
    isOver = true;
    stopFollowing?.();
  }
}

function originNow(): readonly Frame[] {
  const frames: Frame[] = [];
  try {
    for (const site of callSites()) {
      const isOwn = site.getFileName() === __filename;
      // Below the callback of a pool lies the stack of another request, which has released the connection.
      if (site.isAsync() || (isOwn && site.getFunctionName() === "poolCallback")) break;
      if (!isOwn) frames.push(...frameOf(site));
    }
  } catch {
    // An error in a promise hook would end the service.
    return [];
  }
  if (frames.length === 0) return inherited;
  // A function that goes on after an `await` has the callers that it had before.
  const callers = frames.at(-1)?.within === inherited[0]?.within ? inherited.slice(1) : [];
  return [...frames, ...callers].slice(0, FRAMES_MAX);
}

function callSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_: Error, sites: unknown) => sites, stackTraceLimit: STACK_DEPTH });
  const sites = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return Array.isArray(sites) ? sites : [];
}

function frameOf(site: NodeJS.CallSite): readonly Frame[] {
  const name = site.getFileName() ?? "";
  const [own, line] = [inProject(name), site.getLineNumber() ?? 0];
  if (own === undefined) return [];
  const within = `${name}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`;
  const entry = modules.findSourceMap(name)?.findEntry(line - 1, (site.getColumnNumber() ?? 1) - 1);
  if (entry === undefined) return [{ file: own, line, within }];
  // The helpers of a compiler have no entry of their own.
  if (!("originalSource" in entry) || entry.generatedLine !== line - 1) return [];
  const file = inProject(entry.originalSource);
  return file === undefined ? [] : [{ file, line: entry.originalLine + 1, within }];
}

function inProject(name: string): string | undefined {
  if (LIBRARY.test(name)) return undefined;
  const path = name.startsWith("file:") ? fileURLToPath(name) : name;
  const root = roots.find((one) => path.startsWith(one));
  return root && path.slice(root.length);
}
