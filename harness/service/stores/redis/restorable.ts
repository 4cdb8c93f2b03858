/**
 * Restores all databases of a Redis server in one script, so that clients stay connected and see no intermediate state.
 */
import type { RestorableStore, Row, StoreState } from "../../../model/run/store-state.ts";
import { editedRows, NO_TABLES, tablesOf } from "../restoring.ts";
import { RedisConnection } from "./connection.ts";
import { KeyPatterns } from "./key-patterns.ts";
import { QueueKeys } from "./queue-keys.ts";
import { AGE_PENDING, ageingOf, firstDueMs } from "./queue-times.ts";
import { VARIABLE } from "./redis.ts";
import {
  type Command,
  editsOf,
  type FoundKey,
  fieldNamesOf,
  type KeyContent,
  type SavedKey,
  savedKey,
  shown,
} from "./saved-key.ts";

/**
 * This script returns a line of JSON for each key. It omits content whose digest is in ARGV. PEXPIRETIME needs Redis 7.
 */
const READ = String.raw`
  local readers = { hash = {'hgetall'}, set = {'smembers'}, list = {'lrange', 0, -1},
    zset = {'zrange', 0, -1, 'withscores'}, stream = {'xrange', '-', '+'}, string = {'mget'} }
  local known, lines = {}, {}
  for digest in ARGV[1]:gmatch('%x+') do known[digest] = true end
  local function expiry(key)
    local at = redis.pcall('pexpiretime', key)
    if type(at) == 'number' then return at end
    local left, now = redis.call('pttl', key), redis.call('time')
    return left < 0 and left or now[1] * 1000 + math.floor(now[2] / 1000) + left
  end
  for database in redis.call('info', 'keyspace'):gmatch('db(%d+):') do
    redis.call('select', database)
    for _, key in ipairs(redis.call('keys', '*')) do
      local dump = redis.call('dump', key)
      local found = { database = database, name = key, digest = redis.sha1hex(dump), expiresMs = expiry(key) }
      if not known[found.digest] then
        local kind = redis.call('type', key).ok
        local items = readers[kind] and redis.call(readers[kind][1], key, unpack(readers[kind], 2)) or {}
        found.content = { type = kind, dump = dump, items = items[1] and items }
      end
      lines[#lines + 1] = cjson.encode(found)
    end
  end
  return table.concat(lines, '\n')`;

/**
 * This script first decodes its argument, because the connection sends UTF-8, so each byte above 127 arrives as two.
 */
const WRITE = String.raw`
  local text = ARGV[1]:gsub('[\194\195].', function(two) return string.char((two:byte(1) - 194) * 64 + two:byte(2)) end)
  for _, command in ipairs(cjson.decode(text)) do redis.call(unpack(command)) end`;

/**
 * Expiry times within this tolerance count as equal, because one that is computed from two clock readings varies
 * slightly.
 */
const JITTER_MS = 2;

interface Saved {
  /** The keys by database and name. */
  readonly keys: ReadonlyMap<string, SavedKey>;
  readonly exact: StoreState["tables"];
  readonly atMs: number;
}

export async function openRestorable(url: string): Promise<RestorableStore | string> {
  if (url === process.env[VARIABLE])
    return `the server in ${VARIABLE} may hold other data: unset the variable, so that the run starts its own Redis`;
  return new RestorableKeys(await RedisConnection.open(url));
}

class RestorableKeys implements RestorableStore {
  readonly #connection: RedisConnection;
  readonly #patterns = new KeyPatterns([]);
  readonly #queues = new QueueKeys();
  readonly #tableNames = new Map<string, string>();
  #keys: Saved["keys"] = new Map();
  #joined = NO_TABLES;

  constructor(connection: RedisConnection) {
    this.#connection = connection;
  }

  async read(): Promise<StoreState> {
    const found = (await this.#find()).map((key) => [`${key.database} ${key.name}`, key] as const);
    this.#learnQueues(new Map(found));
    const keys = found
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([id, key]) => [id, this.#saved(id, key)] as const);
    if (keys.length !== this.#keys.size || keys.some(([id, key]) => key !== this.#keys.get(id))) {
      const parts = keys.flatMap(([, { part }]) => part ?? []);
      [this.#keys, this.#joined] = [new Map(keys), tablesOf(parts, this.#joined.tables)];
    }
    const hidden: Saved = { keys: this.#keys, exact: this.#joined.exact, atMs: Date.now() };
    const jobs = this.#queues.jobStateOf(keys.map(([, { name, content }]) => [shown(name), content.type]));
    const delayed = keys.flatMap(([, key]) => (this.#queues.holdsDelayedJobs(shown(key.name)) ? firstDueMs(key) : []));
    return {
      tables: this.#joined.tables,
      counters: new Map(),
      hidden,
      ...(jobs && { jobs }),
      ...(delayed.length > 0 && { nextJobAtMs: Math.min(...delayed) }),
    };
  }

  async write({ tables, hidden, agedMs = 0 }: StoreState): Promise<void> {
    const { keys, exact, atMs } = hidden as Saved;
    const edited = editedRows(exact, tables);
    await this.read();
    const commands: Command[] = [];
    for (const [id, { database, name }] of this.#keys)
      if (!keys.has(id)) commands.push(["select", database], ["del", name]);
    for (const [id, key] of keys) {
      const edits = [...editsOf(key, edited), ...ageingOf(key, agedMs)];
      const [present, expiresMs] = [this.#keys.get(id), expiryOf(key, edited, atMs + agedMs)];
      if (present?.digest === key.digest && present.expiresMs === expiresMs && edits.length === 0) continue;
      commands.push(["select", key.database], ["restore", key.name, "0", key.content.dump, "replace"], ...edits);
      // Restore the expiry. If it is in the past, Redis deletes the key.
      if (expiresMs >= 0) commands.push(["pexpireat", key.name, String(expiresMs)]);
    }
    if (commands.length > 0) await this.#connection.ask("EVAL", WRITE, "0", JSON.stringify(commands));
    for (const { database, name, content } of agedMs > 0 ? keys.values() : [])
      if (content.type === "stream")
        await this.#connection.ask("EVAL", AGE_PENDING, "0", database, shown(name), String(agedMs));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection[Symbol.dispose]();
  }

  async #find(): Promise<readonly FoundKey[]> {
    const known = new Map([...this.#keys.values()].map(({ digest, content }) => [digest, content]));
    const reply = await this.#connection.ask("EVAL", READ, "0", [...known.keys()].join());
    return (reply.toString("latin1").match(/^\{.*/gm) ?? []).map((line) => {
      const found = JSON.parse(line);
      const content: KeyContent = known.get(found.digest) ?? { items: [], ...found.content };
      return { ...found, content };
    });
  }

  #learnQueues(found: ReadonlyMap<string, FoundKey>): void {
    for (const [id, { database, name, digest, content }] of found)
      if (this.#keys.get(id)?.digest !== digest)
        this.#queues.learn(shown(name), fieldNamesOf(content), (other) => found.has(`${database} ${other}`));
  }

  #saved(id: string, key: FoundKey): SavedKey {
    const before = this.#keys.get(id);
    const isSame = before?.digest === key.digest && Math.abs(before.expiresMs - key.expiresMs) <= JITTER_MS;
    return isSame ? before : savedKey(key, this.#patterns, this.#queues, this.#tableNames);
  }
}

/**
 * The expiry time for a restored key. A key without rows, such as queue bookkeeping, cannot be edited by the caller, so
 * it gets the TTL that it had when saved.
 */
function expiryOf({ part, expiresMs }: SavedKey, edited: ReadonlyMap<Row, Row>, savedMs: number): number {
  if (part?.rows[0] === undefined) return expiresMs < 0 ? expiresMs : expiresMs + Date.now() - savedMs;
  const row = part.rows.find((one) => edited.has(one) && edited.get(one)?.["expires"] !== one["expires"]);
  const text = row && edited.get(row)?.["expires"];
  return text ? Date.parse(text) : expiresMs;
}
