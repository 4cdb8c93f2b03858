/** Reads the addresses and paths of a stopped system call from the memory of its process. */
import { readSync } from "node:fs";
import { SocketAddress } from "node:net";
import { withOpenFile } from "../machine/files.ts";
import type { Endpoint } from "./policy.ts";
import type { Notification } from "./seccomp.ts";

const FAMILY = { unix: 1, ipv4: 2, ipv6: 10 };
const PATH_BYTES_MAX = 4_096;
const ADDRESS_BYTES_MAX = 128;
const WORKING_DIRECTORY = -100;

/**
 * The address of a `connect` call. For a Unix socket it is the path, with `@` first if abstract. Null for other
 * families, such as netlink.
 */
export function peerOf({ thread, args: [, pointer = 0n, length = 0n] }: Notification): Endpoint | string | null {
  const bytes = memoryOf(thread, pointer, Math.min(ADDRESS_BYTES_MAX, Number(BigInt.asUintN(32, length))));
  const family = bytes.length < 3 ? 0 : bytes.readUInt16LE(0);
  if (family === FAMILY.ipv4 && bytes.length >= 8) return endpointAt(bytes.subarray(4, 8), bytes.readUInt16BE(2));
  if (family === FAMILY.ipv6 && bytes.length >= 24) return endpointAt(bytes.subarray(8, 24), bytes.readUInt16BE(2));
  if (family !== FAMILY.unix) return null;
  if (bytes[2] === 0) return bytes.toString("utf8", 2).replaceAll("\0", "@");
  return pathAt(thread, WORKING_DIRECTORY, textIn(bytes.subarray(2)));
}

/** The path arguments of a call. Relative paths are resolved through `/proc`. */
export function pathsOf({ thread, call, args }: Notification): readonly string[] {
  return call.paths.map(([folder, path]) =>
    pathAt(
      thread,
      folder === null ? WORKING_DIRECTORY : Number(BigInt.asIntN(32, args[folder] ?? 0n)),
      textIn(memoryOf(thread, args[path] ?? 0n, PATH_BYTES_MAX)),
    ),
  );
}

/**
 * Converts an IP address of 4 or 16 bytes in network order to an endpoint. An IPv4-mapped IPv6 address becomes IPv4.
 */
export function endpointAt(address: Buffer, port: number): Endpoint {
  if (address.length === 4) return { host: address.join("."), port };
  const groups = address.toString("hex").replace(/(.{4})(?!$)/g, "$1:");
  return {
    host: new SocketAddress({ address: groups, family: "ipv6" }).address.replace(/^::ffff:(?=\d+\.)/, ""),
    port,
  };
}

function pathAt(thread: number, folder: number, path: string): string {
  if (path.startsWith("/")) return path.replace(/^\/proc\/self\//, `/proc/${thread}/`);
  return `/proc/${thread}/${folder === WORKING_DIRECTORY ? "cwd" : `fd/${folder}`}/${path}`;
}

function textIn(bytes: Buffer): string {
  const end = bytes.indexOf(0);
  return bytes.toString("utf8", 0, end === -1 ? bytes.length : end);
}

/** Reads another process's memory. The result is shorter than `length` if the mapped memory ends earlier. */
function memoryOf(thread: number, pointer: bigint, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  const count = withOpenFile(`/proc/${thread}/mem`, (memory) => readSync(memory, bytes, 0, length, pointer));
  return bytes.subarray(0, count);
}
