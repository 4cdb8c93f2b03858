// The script that changes the balance also stores the result, and does nothing if the result is there.
import { start } from "./wallet.mjs";

await start(`
  if redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[2], ARGV[2], 'NX') then
    redis.call('INCRBY', KEYS[3], ARGV[3])
  end`);
