/** Starts the target as a process. */
import { serveRedis } from "./serve-redis.ts";

await serveRedis();
