/** Small files that a service loads before its own code, if no variable can change an address in that code. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProjectFiles } from "../../../detect/source/project-files.ts";
import { type Read, readVariables } from "./read-variables.ts";

/** In these two, the port of the replica replaces FIXED. */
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
  // With only its host in a variable, the port is still fixed.
  const isLed = ({ name, fallback = "" }: Read): boolean =>
    /REDIS_?(UR[LI]|PORT|ADDR|DSN)|BROKER_URL/.test(name) || /^rediss?:/.test(fallback);
  return Boolean(connects) && !readVariables(files).some(isLed);
}

/** Leads the connections to a fixed Redis to that of the run. */
export const NODE_REDIS_FILES = { "redis.cjs": NODE_REDIS };

/** Leads the connections to the usual port of a store to that of the run. */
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

/** Python loads this file by itself, if `PYTHONPATH` has its folder. */
export const PYTHON_REDIS_FILES = { "sitecustomize.py": textOf("fixed_redis.py") };

function textOf(file: string): string {
  return readFileSync(join(import.meta.dirname, file), "utf8");
}
