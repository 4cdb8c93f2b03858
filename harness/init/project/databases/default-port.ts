/**
 * Many services read the host of a store from a variable, and leave its port to the driver. The stores of a run are on
 * this machine, so such a service would reach the developer's own store on the usual port.
 */
import { namesIn } from "../../../core/placeholder.ts";
import type { ProjectFiles } from "../../../detect/source/project-files.ts";
import { nodePortHook } from "../settings/hooks.ts";
import type { Variable } from "../settings/variables.ts";
import type { Stack } from "../stacks/stack.ts";

export const USUAL_PORTS = { postgres: 5432, mysql: 3306, redis: 6379 };

type PortChanges = Pick<Stack, "env" | "files">;

/** The stack's variables and files, plus those that redirect default ports to the stores of the run. */
export function portChanges(files: ProjectFiles, stack: Stack, variables: readonly Variable[]): PortChanges {
  // A sample file may list an address that the code never reads.
  const isRead = ({ name }: Variable) =>
    name.startsWith("PG") || !files.has("package.json") || files.sources.some(({ text }) => text.includes(name));
  const named = namesIn(JSON.stringify([variables.filter(isRead), stack.files, stack.command]));
  let changes: PortChanges = stack;
  for (const [store, port] of Object.entries(USUAL_PORTS)) {
    if (named.includes(store) || named.includes(`${store}.port`)) continue;
    const hosts = variables.filter(({ value }) => value === `\${${store}.host}`).map(({ name }) => name);
    const found = hosts.length === 0 ? undefined : files.find(new RegExp(`\\b(${hosts.join("|")})\\b`, "i"));
    if (found !== undefined) changes = withPortOfRun(changes, [store, port], /\.[cm]?[jt]s$/.test(found.path));
  }
  return changes;
}

export function withPortOfRun<Start extends PortChanges>(
  start: Start,
  [store, usual]: readonly [string, number],
  isNode: boolean,
): Start {
  const { env = {}, files = {} } = start;
  // The usual drivers of PostgreSQL read this variable by themselves.
  if (!isNode) return store === "postgres" ? { ...start, env: { ...env, PGPORT: "${postgres.port}" } } : start;
  const hook = `${store}-port.cjs`;
  if (hook in files) return start;
  const NODE_OPTIONS = `${env["NODE_OPTIONS"] ?? ""} --require \${files}/${hook}`.trim();
  return { ...start, env: { ...env, NODE_OPTIONS }, files: { ...files, [hook]: nodePortHook(store, usual) } };
}
