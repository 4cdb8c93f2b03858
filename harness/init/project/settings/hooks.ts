/**
 * Scripts that are preloaded into a service to redirect hard-coded addresses, which no environment variable can change.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { type Read, readVariables } from "./read-variables.ts";

/** These two hooks replace the hard-coded port, written as FIXED, with the replica's port. */
export const NODE_PORT = `const { prototype } = require("node:net").Server, { listen } = prototype, free = Number(process.env.PORT);
prototype.listen = function (...all) {
  if ((all[0]?.port ?? all[0]) != FIXED) return listen.apply(this, all);
  return listen.call(this, free, "127.0.0.1", ...all.filter((one) => typeof one === "function"));
};
`;
export const PYTHON_PORT = textOf("fixed_port.py").replace("fixed=free", "fixed=FIXED");
const NODE_REDIS = `const { prototype } = require("node:net").Socket, { connect } = prototype;
prototype.connect = function (...all) {
  const [to] = all.flat();
  if (to?.port == 6379) Object.assign(to, { host: "\${redis.host}", port: \${redis.port} });
  return connect.apply(this, all);
};
`;

export function hasFixedRedis(files: ProjectFiles, libraries: string): boolean {
  const connects = /\b(io)?redis\b|\bbull/i.test(libraries) && files.find(/Redis\(|createClient\(|redis:\/\/|\b6379\b/);
  // A variable for only the host does not count, because the port is still hard-coded.
  const isLed = ({ name, fallback = "" }: Read): boolean =>
    /REDIS_?(UR[LI]|PORT|ADDR|DSN)|BROKER_URL/.test(name) || /^rediss?:/.test(fallback);
  return Boolean(connects) && !readVariables(files).some(isLed);
}

/** Redirects connections from a hard-coded Redis address to the run's Redis. */
export const NODE_REDIS_FILES = { "redis.cjs": NODE_REDIS };

/** Redirects connections from a store's default port to its port in the run. */
export function nodePortHook(store: string, usual: number): string {
  return `const { prototype } = require("node:net").Socket, { connect } = prototype;
prototype.connect = function (...all) {
  const [to] = all.flat();
  if (to === ${usual}) all[0] = \${${store}.port};
  if (to?.port == ${usual}) to.port = \${${store}.port};
  return connect.apply(this, all);
};
`;
}

/** Python imports `sitecustomize.py` automatically if its folder is on `PYTHONPATH`. */
export const PYTHON_REDIS_FILES = { "sitecustomize.py": textOf("fixed_redis.py") };

function textOf(file: string): string {
  return readFileSync(join(import.meta.dirname, file), "utf8");
}
