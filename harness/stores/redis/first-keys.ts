/** Reads what a Redis server holds when its log begins, as the commands that would write it. */
import type { RedisConnection } from "./connection.ts";
import type { Words } from "./replication.ts";
import { wordsOf } from "./resp.ts";

/** A script blocks the server while it reads them. */
const KEYS_MAX = 100_000;
const MEMBERS_MAX = 10_000;

/** Each command follows the number of its words. A stream's old entries never change, so they are left out. */
const SCRIPT = `local out, found = { redis.call('info', 'replication') }, 0
local function add(name, key, words)
  out[#out + 1] = tostring(#words + 2) out[#out + 1] = name out[#out + 1] = key
  for _, word in ipairs(words) do out[#out + 1] = word end
end
for db, count in redis.call('info', 'keyspace'):gmatch('db(%d+):keys=(%d+)') do
  if ARGV[1] == '' or ARGV[1] == db then
    found = found + count
    if found > ${KEYS_MAX} then return redis.error_reply('it has more than ${KEYS_MAX} keys') end
    redis.call('select', db) add('select', db, {})
    for _, key in ipairs(redis.call('keys', '*')) do
      local type = redis.call('type', key).ok
      local size = ({ hash = 'hlen', list = 'llen', set = 'scard', zset = 'zcard' })[type]
      if type == 'string' then add('set', key, { redis.call('get', key) })
      elseif size == nil or redis.call(size, key) > ${MEMBERS_MAX} then
      elseif type == 'hash' then add('hset', key, redis.call('hgetall', key))
      elseif type == 'list' then add('rpush', key, redis.call('lrange', key, 0, -1))
      elseif type == 'set' then add('sadd', key, redis.call('smembers', key))
      else
        local all = redis.call('zrange', key, 0, -1, 'withscores')
        for i = 1, #all, 2 do all[i], all[i + 1] = all[i + 1], all[i] end
        add('zadd', key, all)
      end
      local left = redis.call('pttl', key)
      if left >= 0 then add('pexpire', key, { string.format('%d', left) }) end
    end
  end
end
return out`;

export interface FirstKeys {
  /** The section "replication" of INFO, at that moment. */
  readonly info: string;
  readonly commands: readonly Words[];
}

/** `database` null: those of all databases. */
export async function firstKeys(connection: RedisConnection, database: number | null): Promise<FirstKeys> {
  const [info = "", ...words] = wordsOf(await connection.ask("EVAL", SCRIPT, "0", String(database ?? "")));
  const commands: Words[] = [];
  for (let at = 0; at < words.length; at += Number(words[at]) + 1)
    commands.push(words.slice(at + 1, at + 1 + Number(words[at])));
  return { info, commands };
}
