/**
 * Simulates a failover without a second server. The keys are saved now. The returned function disconnects every client
 * and restores those keys in one transaction, so clients see what a lagging replica would show.
 */
import type { Cure } from "../../../model/run/controls.ts";
import { ask } from "./faults.ts";

const EACH_KEY = `for db in redis.call('info', 'keyspace'):gmatch('db(%d+):') do
  redis.call('select', db) for _, key in ipairs(redis.call('keys', '*')) do`;

/** This script returns hexadecimal, because `ask` reads text. */
const SAVE = `local keys, now = {}, redis.call('time') now = now[1] * 1000 + math.floor(now[2] / 1000)
  ${EACH_KEY} local left = redis.call('pttl', key)
    keys[#keys + 1] = { db, key, string.format('%d', left < 0 and 0 or now + left), redis.call('dump', key) } end end
  return (cmsgpack.pack(keys):gsub('.', function(byte) return string.format('%02x', byte:byte()) end))`;

const RESTORE = `${EACH_KEY} redis.call('del', key) end end
  local bytes = ARGV[1]:gsub('..', function(pair) return string.char(tonumber(pair, 16)) end)
  for _, one in ipairs(cmsgpack.unpack(bytes)) do
    redis.call('select', one[1]) redis.call('restore', one[2], one[3], one[4], 'absttl') end`;

export async function rollBackLater(url: string): Promise<Cure> {
  const saved = /^\$\d+\r\n([0-9a-f]+)/m.exec(await succeeded(url, [["EVAL", SAVE, "0"]]))?.[1] ?? "";
  // Also disconnect the change log, which is a replica. It restarts as after a real failover, so the restored keys do
  // not count as writes.
  const dropClients = ["normal", "pubsub", "replica"].map((type) => ["CLIENT", "KILL", "TYPE", type]);
  return async () => void (await succeeded(url, [["MULTI"], ...dropClients, ["EVAL", RESTORE, "0", saved], ["EXEC"]]));
}

async function succeeded(url: string, commands: readonly (readonly string[])[]): Promise<string> {
  const response = await ask(url, commands);
  const [error] = /^-.*/m.exec(response) ?? [];
  if (error !== undefined) throw new Error(`Redis refused the failover: ${error.slice(1)}`);
  return response;
}
