/** Reads from `/proc` which sockets listen at an address, and whether they belong to this run. */

import { readlinkSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { basename } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { fileText } from "../machine/files.ts";
import { childrenByParent, idsIn } from "../process/process-group.ts";
import { endpointAt } from "./call-arguments.ts";
import { withoutLinks } from "./paths.ts";
import { type Endpoint, isLoopback } from "./policy.ts";

const TCP_LISTEN = / ([\dA-F]+):([\dA-F]{4}) 0+:0000 0A (?:\S+ +){5}(\d+)/g;
const UNIX_SOCKET = /^\S+ \S+ \S+ (\S+) (\S+) \S+ +(\d+) (.+)$/gm;
const UNIX = { listening: "00010000", datagram: "0002" };

export function isThisMachine(host: string): boolean {
  return isLoopback(host) || Object.values(networkInterfaces()).some((all) => all?.some((one) => one.address === host));
}

/** The inodes of the sockets that could accept a connection to this address of this machine. */
export function tcpListeners({ host, port }: Endpoint): readonly string[] {
  const wanted = { "0.0.0.0": "127.0.0.1", "::": "::1" }[host] ?? host;
  const hosts = [wanted, "::", ...(wanted.includes(":") ? [] : ["0.0.0.0"])];
  return allListeners().flatMap((at) => (at.port === port && hosts.includes(at.host) ? at.inode : []));
}

/** The addresses at which these processes listen. */
export function listenersOf(pids: readonly number[]): readonly Endpoint[] {
  const own = new Set(pids.flatMap(socketsOf));
  return allListeners().flatMap(({ inode, ...at }) => (own.has(inode) ? at : []));
}

function allListeners(): readonly (Endpoint & { readonly inode: string })[] {
  const rows = [...`${fileText("/proc/net/tcp")}${fileText("/proc/net/tcp6")}`.matchAll(TCP_LISTEN)];
  return rows.map(([, address = "", portHex = "", inode = ""]) => ({
    ...endpointAt(Buffer.from(address, "hex").swap32(), Number.parseInt(portHex, 16)),
    inode,
  }));
}

/**
 * The inodes of the listeners at a path. The kernel shows paths as they were bound, so a relative one is matched by its
 * file name.
 */
export function unixListeners(path: string): readonly string[] {
  return [...fileText("/proc/net/unix").matchAll(UNIX_SOCKET)].flatMap(([, flags, type, inode = "", bound = ""]) => {
    if (flags !== UNIX.listening && type !== UNIX.datagram) return [];
    if (bound.startsWith("/")) return withoutLinks(bound) === path ? inode : [];
    return basename(bound) === basename(path) ? inode : [];
  });
}

/**
 * The inodes of all sockets of this run. Call this in a reaper process. It includes the run's other environments,
 * because only one of them can start a mock on a fixed port.
 */
export function socketsOfRun(): ReadonlySet<string> {
  const children = childrenByParent();
  const below = (pid: number): readonly number[] => (children.get(pid) ?? []).flatMap((one) => [one, ...below(one)]);
  const isReaper = (pid: number): boolean => fileText(`/proc/${pid}/cmdline`).includes(`\0${process.argv[1]}\0`);
  return new Set((children.get(process.ppid) ?? []).filter(isReaper).flatMap(below).flatMap(socketsOf));
}

export function socketsOf(pid: number): readonly string[] {
  return idsIn(`/proc/${pid}/fd`).flatMap((descriptor) => {
    const link = orElse(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`), "");
    return /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? [];
  });
}
