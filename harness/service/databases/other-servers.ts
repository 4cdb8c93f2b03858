/** Detects stores that a service uses but Idemproof cannot read, from the service's variables and open connections. */
import { readFile } from "node:fs/promises";
import { treeOf } from "../process/process-group.ts";
import { socketsOf } from "../sandbox/listeners.ts";
import type { TargetStart } from "../start/target-command.ts";

const KINDS = [
  { title: "MongoDB", schemes: /^mongodb(\+srv)?$/, port: 27017 },
  { title: "SQL Server", schemes: /^(mssql|sqlserver)\b/, port: 1433 },
  { title: "Oracle", schemes: /^oracle\b/, port: 1521 },
  { title: "Cassandra", schemes: /^cassandra$/, port: 9042 },
  { title: "CouchDB", schemes: /^couchdb$/, port: 5984 },
  { title: "Couchbase", schemes: /^couchbases?$/, port: 11210 },
  { title: "ClickHouse", schemes: /^clickhouse\b/, port: 8123 },
  { title: "Elasticsearch", schemes: /^elasticsearch$/, port: 9200 },
  { title: "Neo4j", schemes: /^(neo4j|bolt)\b/, port: 7687 },
  { title: "Memcached", schemes: /^memcached?$/, port: 11211 },
  { title: "Kafka", schemes: /^kafka$/, port: 9092 },
  { title: "NATS", schemes: /^nats$/, port: 4222 },
  { title: "S3", schemes: /^s3$/, port: null },
] as const;

const SCHEME = /^(?:jdbc:)?([a-z][\w+]*):(?:\/\/|thin:)/;
const PORT = /:(\d{4,5})(?=[/,?;]|$)/;
/** Matches an established connection in `/proc/net/tcp`, and captures its remote port and inode. */
const CONNECTION = /:([\dA-F]{4}) 01 (?:\S+ +){5}(\d+)/g;

/**
 * Returns descriptions such as `MongoDB (MONGO_URL)`, never values, which may hold a password. `group` is a replica's
 * process group.
 */
export async function otherServersOf(start: TargetStart, group: number): Promise<readonly string[]> {
  const found = new Map<string, string>();
  for (const [name, value] of Object.entries(start.env ?? {})) {
    const [scheme = "", port] = [SCHEME.exec(String(value))?.[1], Number(PORT.exec(String(value))?.[1])];
    const kind = KINDS.find((one) => one.schemes.test(scheme) || one.port === port);
    if (kind !== undefined) found.set(kind.title, name);
  }
  // Skip the search if the sandbox allows nothing, because it then blocks and reports every such connection.
  const ports = start.sandbox === true ? [] : await usualPortsOf(group);
  for (const { title, port } of KINDS)
    if (port !== null && ports.includes(port) && !found.has(title)) found.set(title, `a connection to port ${port}`);
  return [...found].map(([title, sign]) => `${title} (${sign})`);
}

/** The well-known store ports to which the process group is connected. Empty on a system without `/proc`. */
async function usualPortsOf(group: number): Promise<readonly number[]> {
  const texts = await Promise.all(
    ["tcp", "tcp6"].map((name) => readFile(`/proc/net/${name}`, "latin1").catch(() => "")),
  );
  const connections = [...texts.join("").matchAll(CONNECTION)]
    .map(([, port = "", inode = ""]) => ({ port: Number.parseInt(port, 16), inode }))
    .filter(({ port }) => KINDS.some((kind) => kind.port === port));
  const own = connections.length === 0 ? [] : treeOf(group).flatMap(socketsOf);
  return connections.flatMap(({ port, inode }) => (own.includes(inode) ? port : []));
}
