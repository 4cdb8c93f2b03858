import type { Store } from "../store.ts";
import { tcpEndpoint } from "../tcp-endpoint.ts";

const PORT = 6379;

export const redis: Store = {
  id: "redis",
  title: "Redis",
  schemes: ["redis", "rediss"],
  faults: { hasLink: false, store: ["restart", "evict", "fallBehind"] },
  start: async (...args) => (await import("./redis.ts")).startRedis(...args),
  compose: async () => (await import("./compose.ts")).redisService,
  endpointOf: (url) => tcpEndpoint(url, PORT, url.startsWith("rediss:")),
  clientCommand: ({ href }) => ["redis-cli", "-u", href],
  isInUse: async (url) => (await import("./in-use.ts")).isInUse(url),
  dialect: async () => (await import("./dialect.ts")).RedisDialect,
  changeLog: async (...args) => (await import("./change-log.ts")).openChangeLog(...args),
  restorable: async (url) => (await import("./restorable.ts")).openRestorable(url),
  commandCounter: async (url) => (await import("./costs.ts")).RedisCounter.open(url),
  sizeOf: async (...args) => (await import("./memory-bytes.ts")).keyBytes(...args),
  growth(url, records) {
    if (records !== undefined) return null;
    return { name: "Redis", read: async () => (await import("./memory-bytes.ts")).memoryBytes(url) };
  },
};
