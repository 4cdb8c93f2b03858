/**
 * Many services read the host of a store from a variable, and leave its port to the driver. The stores of a run are on
 * this machine, so such a service would reach the developer's own store on the usual port.
 */
import { namesIn } from "../../../core/placeholder.ts";
import type { ProjectFiles } from "../../../detect/source/project-files.ts";
import { nodePortHook } from "../settings/hooks.ts";
import type { Variable } from "../settings/variables.ts";
import type { Stack } from "../stacks/stack.ts";

const USUAL_PORTS = { postgres: 5432, mysql: 3306, redis: 6379 };

type PortChanges = Pick<Stack, "env" | "files">;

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
    } else if (store === "postgres") {
      // The usual drivers of PostgreSQL read this variable by themselves.
      changes = { env: { PGPORT: "${postgres.port}" } };
    }
  }
  return changes;
}
