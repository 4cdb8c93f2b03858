/** What a process of the target may access, and what the sandbox has blocked. */

import { allowedBy } from "../../model/target/target-sandbox.ts";
import { pathFrom } from "./paths.ts";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface Policy {
  readonly addresses: readonly Endpoint[];
  /** The allowed Unix sockets, files, and folders, with symbolic links resolved. */
  readonly paths: readonly string[];
  /** Files created before this time belong to the user. In milliseconds since 1970. */
  readonly since: number;
  /** Files that are protected, whatever their age. */
  readonly protectedFiles: readonly string[];
  /** Absent only in the check of the sandbox. */
  readonly userFiles?: UserFiles;
  /** Allows all connections. */
  readonly isOnline?: boolean;
  /** Set for a build, which may download from any web server but these. */
  readonly downloads?: { readonly except: readonly string[] };
}

export interface UserFiles {
  /** The original paths that were copied, and the targets of their symbolic links. */
  readonly originals: readonly string[];
  /** The user's folders in which the commands run without a copy. */
  readonly inPlace: readonly string[];
  /** The folders of tools, in which everything may change. */
  readonly tools: readonly string[];
  /** The folders in which everything but an existing database may change. */
  readonly caches: readonly string[];
  readonly home: string;
  readonly isBuild: boolean;
}

/**
 * A blocked write to:
 * - `file`: a database that is older than the run.
 * - `original`: a path of the project, beside its copy.
 * - `existing`: any other file or folder that is older than the run.
 * - `new-database`: a new database outside the run's folders.
 */
export interface FileBlock {
  readonly kind: "file" | "original" | "existing" | "new-database";
  readonly path: string;
}

/**
 * An access that the sandbox denied. `isAbsent` means that nothing listens at the address, so the connection would have
 * failed anyway.
 */
export type Block =
  | { readonly kind: "address"; readonly host: string; readonly port: number; readonly isAbsent: boolean }
  | { readonly kind: "socket"; readonly path: string; readonly isAbsent: boolean }
  | FileBlock
  /** The sandbox cannot read this program's calls, so it refuses all of them. */
  | { readonly kind: "unreadable"; readonly program: string };

/** `isOfService` is true if a replica or a worker was blocked, and false for a step or a test. */
export type OnBlock = (block: Block, isOfService: boolean) => void;

/** The ports of HTTP, HTTPS, SSH, and Git, from which a build downloads. */
export const DOWNLOAD_PORTS = [80, 443, 22, 9418];

/** Unix sockets that are always allowed, because the C library uses them for name lookups and the system log. */
export const SYSTEM_SOCKETS = [
  "/dev/log",
  "/run/avahi-daemon",
  "/run/nscd",
  "/run/systemd/journal",
  "/run/systemd/notify",
  "/run/systemd/resolve",
  "/run/systemd/userdb",
  "/var/lib/sss/pipes",
  "/var/run/mDNSResponder",
  "/var/run/nscd",
  "/var/run/syslog",
];

/**
 * Builds a process's sandbox policy. It allows the entries of `allow`, and the run's URLs, ports, and folders from the
 * placeholder values in `names`.
 */
export function policyOf(names: Readonly<Record<string, string>>, allow: readonly string[], directory: string): Policy {
  const ofRun = Object.entries(names).flatMap(([name, value]) => {
    if (/^(port|sharedPort|http2Port|scratch|files|state)\b/.test(name)) return value;
    if (!value.includes("://") || !URL.canParse(value)) return [];
    // Query parameters override the URL's host and port, as in libpq.
    const { searchParams, port } = new URL(value);
    const host = searchParams.get("host") ?? searchParams.get("socketPath");
    if (host === null) return value;
    return host.startsWith("/") ? host : `${host}:${searchParams.get("port") ?? (port || 5432)}`;
  });
  const all = [...ofRun, ...allow, ...SYSTEM_SOCKETS].flatMap((text) => allowedBy(text) ?? []);
  return {
    addresses: all.flatMap((one) => (one.kind === "address" ? { host: one.host, port: one.port } : [])),
    paths: all.flatMap((one) => (one.kind === "path" ? pathFrom(directory, one.path) : [])),
    since: performance.timeOrigin,
    protectedFiles: [],
  };
}

export function allowedPaths(allow: readonly string[], directory: string): readonly string[] {
  return allow.map(allowedBy).flatMap((one) => (one?.kind === "path" ? pathFrom(directory, one.path) : []));
}

/** Whether the host is a loopback address. `0.0.0.0` and `::` count too, because connections to them go to loopback. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/.test(host);
}

export function addressText({ host, port }: Endpoint): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether nothing listens at the blocked address. */
export function isAbsent(block: Block): boolean {
  return "isAbsent" in block && block.isAbsent;
}

/** The blocked address, path, or program. */
export function subjectOf(block: Block): string {
  if (block.kind === "unreadable") return block.program;
  return block.kind === "address" ? addressText(block) : block.path;
}
