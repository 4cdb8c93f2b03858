/** Small files that a service loads before its own code, if no variable can change an address in that code. */
import type { ProjectFiles } from "./project-files.ts";
import { type Read, readVariables } from "./read-variables.ts";

interface Hook {
  readonly env: Readonly<Record<string, string>>;
  readonly files: Readonly<Record<string, string>>;
}

const NODE_PORT = `const { prototype } = require("node:net").Server, { listen } = prototype, free = Number(process.env.PORT);
prototype.listen = function (at, ...rest) {
  return listen.call(this, at == FIXED ? free : at?.port == FIXED ? { ...at, port: free } : at, ...rest);
};
`;
const NODE_REDIS = `const { prototype } = require("node:net").Socket, { connect } = prototype;
prototype.connect = function (...all) {
  const [to] = all.flat();
  if (to?.port == 6379) Object.assign(to, { host: "\${redis.host}", port: \${redis.port} });
  return connect.apply(this, all);
};
`;
const PYTHON_REDIS = `import functools, redis, redis.asyncio
def redirected(made):
    run = {"host": "\${redis.host}", "port": \${redis.port}, "password": None}
    return functools.wraps(made)(lambda self, **options: made(self, **{**options, **run}))
for kind in redis.Connection, redis.asyncio.Connection:
    kind.__init__ = redirected(kind.__init__)
`;

export function hasFixedRedis(files: ProjectFiles, libraries: string): boolean {
  const connects = /\b(io)?redis\b|\bbull/i.test(libraries) && files.find(/Redis\(|createClient\(|redis:\/\/|\b6379\b/);
  // With only its host in a variable, the port is still fixed.
  const isLed = ({ name, fallback = "" }: Read): boolean =>
    /REDIS_?(UR[LI]|PORT|ADDR|DSN)|BROKER_URL/.test(name) || /^rediss?:/.test(fallback);
  return Boolean(connects) && !readVariables(files).some(isLed);
}

/** `port`: the fixed one, which becomes that of the replica. `hasRedis`: its connections go to the Redis of the run. */
export function nodeHook(port: string | undefined, hasRedis: boolean): Hook {
  const files = {
    ...(port !== undefined && { "port.cjs": NODE_PORT.replaceAll("FIXED", port) }),
    ...(hasRedis && { "redis.cjs": NODE_REDIS }),
  };
  const options = Object.keys(files).map((name) => `--require \${files}/${name}`);
  return { files, env: options.length === 0 ? {} : { NODE_OPTIONS: options.join(" ") } };
}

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
export const PYTHON_REDIS_FILES = { "sitecustomize.py": PYTHON_REDIS };
