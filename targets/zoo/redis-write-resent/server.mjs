// The script checks only its claim. If its reply is lost, it is sent again and changes the balance twice.
import { start } from "../../stores/redis-wallet/wallet.mjs";

await start(`
  if redis.call('GET', KEYS[1]) == ARGV[1] then
    redis.call('SET', KEYS[2], ARGV[2])
    redis.call('INCRBY', KEYS[3], ARGV[3])
  end`);
