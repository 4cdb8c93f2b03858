/**
 * The sandbox of macOS: a profile for `sandbox-exec`. A profile is fixed when a process starts, and knows no host but
 * `localhost`. So it denies the servers and database files that exist now, and leaves the other ports of this machine open.
 */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { isDatabaseFile } from "./database-file.ts";
import { isWithin, withoutLinks } from "./paths.ts";
import { DOWNLOAD_PORTS, isLoopback, type Policy, type UserFiles } from "./policy.ts";
import { filesIn } from "./project-search.ts";
import { PACKAGE_CACHES, protectedAt } from "./user-files.ts";

/** The ports, sockets, and database files that existed before the target started. */
export interface Existing {
  readonly ports: readonly number[];
  readonly sockets: readonly string[];
  readonly files: readonly string[];
}

const NETSTAT_BYTES_MAX = 64 * 1024 * 1024;

export async function findExisting(directory: string): Promise<Existing> {
  const { stdout } = await promisify(execFile)("/usr/sbin/netstat", ["-an"], { maxBuffer: NETSTAT_BYTES_MAX });
  if (stdout.trim() === "")
    throw new Error("`netstat -an` printed nothing, so the servers of this machine are unknown");
  const { ports, sockets } = listenersIn(stdout);
  const old = (await filesIn(directory)).filter(({ birthtimeMs }) => birthtimeMs < performance.timeOrigin);
  const files = old.map(({ path }) => path).filter(isDatabaseFile);
  return { ports, sockets: sockets.map(withoutLinks), files: files.map(withoutLinks) };
}

export function listenersIn(netstat: string): Pick<Existing, "ports" | "sockets"> {
  const found = (pattern: RegExp) => [...new Set([...netstat.matchAll(pattern)].map(([, text = ""]) => text))];
  return {
    ports: found(/^tcp\S* +\d+ +\d+ +\S+\.(\d+) +\S+ +LISTEN/gm).map(Number),
    sockets: found(/^ *[\da-f]+ stream(?: +[\da-f]+){6} +(\/.*?) *$/gm),
  };
}

/** Builds the `sandbox-exec` profile. The order matters, because the last matching rule wins. */
export function profileOf(policy: Policy, existing: Existing): string {
  const { addresses, paths, protectedFiles, userFiles, downloads, isOnline } = policy;
  const sockets = existing.sockets.filter((path) => !isWithin(path, paths));
  const isKept = (path: string) => !isWithin(path, paths) && (!userFiles || protectedAt(path, userFiles) !== "nothing");
  const files = [...existing.files.filter(isKept), ...protectedFiles];
  const withJournals = files.flatMap(withJournalsOf);
  const tcp = (address: string): string => `network-outbound (remote tcp ${quoted(address)})`;
  const rules = [
    "version 1",
    "allow default",
    `deny ${tcp("*:*")}`,
    ...(downloads === undefined ? [] : DOWNLOAD_PORTS.map((port) => `allow ${tcp(`*:${port}`)}`)),
    `allow ${tcp("localhost:*")}`,
    ...existing.ports.map((port) => `deny ${tcp(`localhost:${port}`)}`),
    ...addresses.map(({ host, port }) => `allow ${tcp(`${isLoopback(host) ? "localhost" : "*"}:${port}`)}`),
    ...sockets.map((path) => `deny network-outbound (remote unix-socket (path-literal ${quoted(path)}))`),
    ...(isOnline ? ["allow network-outbound"] : []),
    ...(userFiles === undefined ? [] : projectRules(userFiles, paths)),
    ...withJournals.map((path) => `deny file-write* (literal ${quoted(path)})`),
  ];
  return [...new Set(rules)].map((rule) => `(${rule})`).join("\n");
}

function projectRules({ originals, tools, caches }: UserFiles, allowed: readonly string[]): readonly string[] {
  const open = [...tools, ...caches, ...allowed.flatMap(withJournalsOf)].filter((path) => isWithin(path, originals));
  return [
    ...originals.map((path) => `deny file-write* (subpath ${quoted(path)})`),
    ...open.map((path) => `allow file-write* (subpath ${quoted(path)})`),
    `allow file-write* (regex #"${PACKAGE_CACHES.source.replaceAll("\\/", "/")}")`,
  ];
}

function withJournalsOf(path: string): readonly string[] {
  return ["", "-wal", "-shm", "-journal"].map((end) => `${path}${end}`);
}

function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}
