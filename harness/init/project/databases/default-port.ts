/**
 * Redirects a store's default port to the run's store. Many services read only the host from a variable, and use the
 * driver's default port. The run's stores are on localhost, so such a service would reach the developer's own store.
 */
import { namesIn } from "../../../core/placeholder.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { nodePortHook } from "../settings/hooks.ts";
import type { Variable } from "../settings/variables.ts";
import type { Stack } from "../stacks/stack.ts";

export const USUAL_PORTS = { postgres: 5432, mysql: 3306, redis: 6379 };

type PortChanges = Pick<Stack, "env" | "files">;

/** The stack's variables and files, plus those that redirect default ports to the stores of the run. */
export function portChanges(files: ProjectFiles, stack: Stack, variables: readonly Variable[]): PortChanges {
  // Count only variables that the code reads, because a sample env file may list unused addresses.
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
  // Outside Node.js, set `PGPORT`, which the common PostgreSQL drivers read automatically.
  if (!isNode) return store === "postgres" ? { ...start, env: { ...env, PGPORT: "${postgres.port}" } } : start;
  const hook = `${store}-port.cjs`;
  if (hook in files) return start;
  const NODE_OPTIONS = `${env["NODE_OPTIONS"] ?? ""} --require \${files}/${hook}`.trim();
  return { ...start, env: { ...env, NODE_OPTIONS }, files: { ...files, [hook]: nodePortHook(store, usual) } };
}
