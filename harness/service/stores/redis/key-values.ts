/** Reads the values of keys at one offset of the replication stream, in the form of commands that would write them. */
import { readText } from "../../store-proxy/unreadable.ts";
import type { RedisConnection } from "./connection.ts";
import type { Words } from "./replication.ts";

/** The limits are needed, because a script blocks the server while it reads. */
const KEYS_MAX = 100_000;
const MEMBERS_MAX = 10_000;
/** Replaces the commands for a key with more than `MEMBERS_MAX` members. */
export const TOO_LARGE = "too-large";

/**
 * In this script's output, each command is preceded by its word count. Binary strings and module types become digests,
 * because decoding would hide their differences. A hash expires with its last field.
 */
const READ = `local out = { redis.call('info', 'replication') }
local function add(name, key, words)
  out[#out + 1] = tostring(#words + 2) out[#out + 1] = name out[#out + 1] = key
  for _, word in ipairs(words) do out[#out + 1] = word end
end
local function lastOfFields(key)
  local last = -1
  for _, field in ipairs(redis.call('hkeys', key)) do
    local at = redis.pcall('hpexpiretime', key, 'fields', 1, field)[1] or -1
    if at < 0 then return -1 end
    last = math.max(last, at)
  end
  return last
end
local function read(key)
  local kind = redis.call('type', key).ok
  local size = ({ hash = 'hlen', list = 'llen', set = 'scard', zset = 'zcard', stream = 'xlen' })[kind]
  if kind == 'none' then return
  elseif size and redis.call(size, key) > ${MEMBERS_MAX} then return add('${TOO_LARGE}', key, {})
  elseif kind == 'string' then
    local text = redis.call('get', key)
    local isBinary = text:gsub('[\\194-\\244][\\128-\\191]+', ''):find('[\\128-\\255]')
    add('set', key, { isBinary and 'sha1:' .. redis.sha1hex(text) or text })
  elseif kind == 'hash' then add('hset', key, redis.call('hgetall', key))
  elseif kind == 'list' then add('rpush', key, redis.call('lrange', key, 0, -1))
  elseif kind == 'set' then add('sadd', key, redis.call('smembers', key))
  elseif kind == 'zset' then
    local all = redis.call('zrange', key, 0, -1, 'withscores')
    for i = 1, #all, 2 do all[i], all[i + 1] = all[i + 1], all[i] end
    add('zadd', key, all)
  elseif kind == 'stream' then
    for _, entry in ipairs(redis.call('xrange', key, '-', '+')) do add('xadd', key, { entry[1], unpack(entry[2]) }) end
  elseif kind == 'ReJSON-RL' then add('set', key, { redis.call('json.get', key) })
  else add('set', key, { 'sha1:' .. redis.sha1hex(redis.call('dump', key)) }) end
  local left = redis.call('pttl', key)
  local at = left >= 0 and redis.pcall('pexpiretime', key) or kind == 'hash' and lastOfFields(key) or -1
  if type(at) ~= 'number' then add('pexpire', key, { string.format('%d', left) })
  elseif at >= 0 then add('pexpireat', key, { string.format('%d', at) }) end
end`;

const OF_ALL = `${READ}
local found = 0
for db, count in redis.call('info', 'keyspace'):gmatch('db(%d+):keys=(%d+)') do
  if ARGV[1] == '' or ARGV[1] == db then
    found = found + count
    if found > ${KEYS_MAX} then return redis.error_reply('it has more than ${KEYS_MAX} keys') end
    redis.call('select', db) add('select', db, {})
    for _, key in ipairs(redis.call('keys', '*')) do read(key) end
  end
end
return out`;

const OF_SOME = `${READ}
redis.call('select', ARGV[1])
for _, key in ipairs(KEYS) do read(key) end
return out`;

interface Values {
  /** The output of `INFO replication` at the time of the read. */
  readonly info: string;
  readonly offset: number;
  readonly commands: readonly Words[];
}

export interface KeyValues extends Values {
  /** All keys that were read. A key that does not exist has no entry in `commands`. */
  readonly keys: Words;
}

/** Reads all databases if `database` is null. */
export async function readAllValues(connection: RedisConnection, database: number | null): Promise<Values> {
  return valuesIn(await connection.ask("EVAL", OF_ALL, "0", String(database ?? "")));
}

export async function readValues(connection: RedisConnection, database: number, named: Words): Promise<KeyValues> {
  const keys = [...new Set(named)];
  return { keys, ...valuesIn(await connection.ask("EVAL", OF_SOME, String(keys.length), ...keys, String(database))) };
}

function valuesIn(reply: readonly Buffer[]): Values {
  const [info = "", ...words] = reply.map((word) => readText(word));
  const commands: Words[] = [];
  for (let at = 0; at < words.length; at += Number(words[at]) + 1)
    commands.push(words.slice(at + 1, at + 1 + Number(words[at])));
  return { info, offset: Number(/master_repl_offset:(\d+)/.exec(info)?.[1]), commands };
}
