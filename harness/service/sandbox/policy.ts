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
  /** Database files created before this time are protected. In milliseconds since 1970. */
  readonly since: number;
  /** Files that are protected, whatever their age. */
  readonly protectedFiles: readonly string[];
  /** The user's original files to protect. Absent if the process does not run in a copy of the project. */
  readonly userFiles?: UserFiles;
  /** Allows all network connections, which an installation needs. */
  readonly isOnline?: boolean;
}

export interface UserFiles {
  /** The original paths that were copied, and the targets of their symbolic links. */
  readonly project: readonly string[];
  /** The folders inside `project` that may still be written. */
  readonly caches: readonly string[];
  /** The project's topmost parent folder below the home folder or a temporary folder. */
  readonly around: string;
}

/**
 * An access that the sandbox denied. `isAbsent` means that nothing listens at the address, so the connection would have
 * failed anyway.
 */
export type Block =
  | { readonly kind: "address"; readonly host: string; readonly port: number; readonly isAbsent: boolean }
  | { readonly kind: "socket"; readonly path: string; readonly isAbsent: boolean }
  /** A blocked write to a database file (`file`), or to any other file or folder of the user (`original`). */
  | { readonly kind: "file" | "original"; readonly path: string }
  /** The sandbox cannot read this program's calls, so it refuses all of them. */
  | { readonly kind: "unreadable"; readonly program: string };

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
    if (/^(port|sharedPort|http2Port|scratch|files)\b/.test(name)) return value;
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
