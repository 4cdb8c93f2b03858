/**
 * Corrects how testcontainers looks for a Docker engine. It has no options for this, so two of its modules are changed
 * after they are loaded.
 */
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

/** The only testcontainers module for finding an engine that reads `DOCKER_HOST`. */
const NAMED_HOST = "configuration-strategy.js";

interface Strategy {
  readonly prototype: { getResult(): Promise<unknown> };
}

interface HostResolver {
  resolveHost(...search: unknown[]): Promise<string>;
}

export interface EngineSearch {
  /** True once a Docker engine has responded, even if the search failed afterwards. */
  hasResponse: boolean;
}

/** Patches testcontainers, whose main file is `entry`. Call this once, before it first searches for an engine. */
export function correctSearch(entry: string): EngineSearch {
  const load = createRequire(entry);
  const folder = join(dirname(entry), "container-runtime");
  // With `DOCKER_HOST`, disable the other strategies. After a failure, testcontainers would try the usual sockets and
  // use another engine.
  if (process.env["DOCKER_HOST"]) {
    const others = readdirSync(join(folder, "strategies")).filter((name) => /-strategy\.js$/.test(name));
    for (const name of others.filter((one) => one !== NAMED_HOST)) {
      for (const { prototype } of Object.values<Strategy>(load(join(folder, "strategies", name)))) {
        prototype.getResult = async () => undefined;
      }
    }
  }
  const search = { hasResponse: false };
  const resolver: HostResolver = load(join(folder, "utils", "resolve-host.js"));
  const { resolveHost } = resolver;
  resolver.resolveHost = (...given) => {
    search.hasResponse = true;
    // Inside a container, testcontainers rejects an engine without a default bridge. A stack does not need that bridge.
    return resolveHost(...given).catch(() => "localhost");
  };
  return search;
}
