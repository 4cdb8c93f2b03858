/** Patches the methods through which the PostgreSQL, MySQL, and Redis drivers receive a statement. */
const { isOn, microsNow, note }: import("./notes.cts").Exports = require("./notes.cjs");
const { callSites, carrying, isFollowing }: import("./origins.cts").Exports = require("./origins.cjs");
const { safely, textOf, wrap }: import("./patch.cts").Exports = require("./patch.cjs");

type Fields = import("./patch.cts").Fields;
type Method = import("./patch.cts").Method;

/** Words are cut to this length, because a trace shows only the start of a key and no long value. */
const WORD_CHARACTERS_MAX = 1_000;

/** Matches the database adapters of Waterline, the ORM of Sails. */
const DEFERS = /\/node_modules\/sails-(postgresql|mysql)\//;
/** How many stack frames to read to get past the hook's own frames to the caller. */
const CALLER_DEPTH = 6;

/** The commands already noted. ioredis sends a queued command again when its connection is ready. */
const commands = new WeakSet<object>();

const DRIVERS: readonly import("./patch.cts").Driver[] = [
  [/\/pg-pool\/index\.js$/, ({ prototype }) => carryThrough(prototype, "connect")],
  [/\/pg\/lib\/client\.js$/, ({ prototype }) => noting(prototype, "query", "postgres", ([one]) => textOf(one, "text"))],
  [/\/waterline\/lib\/waterline\.js$/, carryThroughImmediates],
  [/\/mysql2\/lib\/(base\/)?pool\.js$/, ({ prototype }) => carryThrough(prototype, "getConnection")],
  [
    /\/mysql2\/lib\/(base\/)?connection\.js$/,
    ({ prototype }) => {
      noting(prototype, "query", "mysql", (_, command) => textOf(command, "sql"));
      noting(prototype, "execute", "mysql", ([query]) => textOf(query, "sql"));
    },
  ],
  [
    /\/io(redis|valkey)\/built\/(Redis|redis\/index)\.js$/,
    (all) => noting(classIn(all), "sendCommand", "redis", ofCommand),
  ],
  [
    /\/client\/dist\/lib\/client\/commands-queue\.js$/,
    (all) => {
      noting(classIn(all), "addCommand", "redis", ([words]) => wordsOf(words as unknown[]));
      noteBatches(classIn(all));
    },
  ],
];

/**
 * Patches a driver method to record each statement. The time is read before the call, because the store may receive the
 * statement before the method returns.
 */
function noting(
  owner: Fields,
  method: string,
  kind: string,
  read: (given: unknown[], result: unknown) => string | readonly string[],
): void {
  wrap(
    owner,
    method,
    (original) =>
      function (...given) {
        const at = microsNow();
        const result = original.apply(this, given);
        note(kind, () => read(given, result), at);
        return result;
      },
  );
}

function carryThrough(pool: Fields, method: string): void {
  wrap(
    pool,
    method,
    (original) =>
      function (...given) {
        const [callback] = given;
        return typeof callback === "function" && isOn()
          ? original.call(this, carrying(callback as Method))
          : original.apply(this, given);
      },
  );
}

/**
 * Preserves the caller's stack trace across `setImmediate`, which the ORM Waterline uses to defer each statement of a
 * transaction. This applies only to Waterline. Other libraries may send the statements of several source lines in one
 * callback, and one stack trace would then be wrong for some of them.
 */
function carryThroughImmediates(): void {
  const isOfAdapter = () => callSites(CALLER_DEPTH).some((site) => DEFERS.test(site.getFileName() ?? ""));
  // Use a `Proxy`, because it keeps the properties of `setImmediate` that `util.promisify` needs.
  globalThis.setImmediate = new Proxy(setImmediate, {
    apply(original, self, [callback, ...rest]) {
      const isCarried = isFollowing() && typeof callback === "function" && safely(isOfAdapter);
      return Reflect.apply(original, self, [isCarried ? carrying(callback) : callback, ...rest]);
    },
  });
}

function classIn(exports: Fields): Fields {
  return (exports["default"] as { prototype: Fields }).prototype;
}

function noteBatches(queue: Fields): void {
  wrap(
    queue,
    "addBatch",
    (original) =>
      function (...given) {
        safely(() => {
          for (const { args } of isOn() ? (given[0] as { args: unknown[] }[]) : []) note("redis", () => wordsOf(args));
        });
        return original.apply(this, given);
      },
  );
}

function ofCommand([given]: unknown[]): readonly string[] {
  const command = given as { name: string; args: unknown[] };
  if (commands.has(command)) return [];
  commands.add(command);
  return wordsOf([command.name, ...command.args]);
}

function wordsOf(words: readonly unknown[]): readonly string[] {
  return words.map((word) => String(word).slice(0, WORD_CHARACTERS_MAX));
}

const exported = { DRIVERS };
export type Exports = typeof exported;
module.exports = exported;
