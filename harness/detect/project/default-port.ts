/**
 * Many services read the host of a store from a variable, and leave its port to the driver. The stores of a run are on
 * this machine, so such a service would reach the developer's own store on the usual port.
 */
import { namesIn } from "../../core/placeholder.ts";
import { nodePortHook } from "./hooks.ts";
import type { ProjectFiles } from "./project-files.ts";
import { readingOf } from "./read-variables.ts";
import type { Stack } from "./stack.ts";
import type { Variable } from "./variables.ts";

const USUAL_PORTS = { postgres: 5432, mysql: 3306, redis: 6379 };

interface PortChanges extends Pick<Stack, "env" | "files"> {
  /** No variable and no hook can replace the port. */
  readonly problem?: string;
}

export function portChanges(files: ProjectFiles, stack: Stack, variables: readonly Variable[]): PortChanges {
  const named = namesIn(JSON.stringify([variables, stack.files, stack.command]));
  let changes: PortChanges = {};
  for (const [store, port] of Object.entries(USUAL_PORTS)) {
    if (named.includes(store) || named.includes(`${store}.port`)) continue;
    const hosts = variables.filter(({ value }) => value === `\${${store}.host}`).map(({ name }) => name);
    const found = hosts.length === 0 ? undefined : files.find(new RegExp(`\\b(${hosts.join("|")})\\b`, "i"));
    if (found === undefined) continue;
    if (/\.[cm]?[jt]s$/.test(found.path)) {
      const file = `${store}-port.cjs`;
      const options = [{ ...stack.env, ...changes.env }["NODE_OPTIONS"], `--require \${files}/${file}`];
      changes = {
        ...changes,
        env: { ...changes.env, NODE_OPTIONS: options.filter(Boolean).join(" ") },
        files: { ...changes.files, [file]: nodePortHook(store, port) },
      };
    } else if (store === "postgres" && !files.find(/\b5432\b/)) {
      // The usual drivers of PostgreSQL read this variable by themselves.
      changes = { env: { PGPORT: "${postgres.port}" } };
    } else {
      const reading = readingOf(found.path, `${store === "redis" ? "REDIS" : "DB"}_PORT`);
      const problem = `${found.place} names a database of yours, because no variable replaces its port ${port}: take the port from ${reading}`;
      return { ...changes, problem };
    }
  }
  return changes;
}
