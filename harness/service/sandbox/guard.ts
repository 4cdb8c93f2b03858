/**
 * Allows or denies each system call that the filter has stopped. It protects against mistakes, not against a hostile
 * program, which could change an address after the guard has read it.
 */

import { getServers } from "node:dns";
import { lookup } from "node:dns/promises";
import { existsSync, lstatSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { constants } from "node:os";
import { basename, dirname, join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { pathsOf, peerOf } from "./call-arguments.ts";
import { isDatabaseFile, mainFileOf } from "./database-file.ts";
import { isThisMachine, socketsOfRun, tcpListeners, unixListeners } from "./listeners.ts";
import { NewDatabases } from "./new-databases.ts";
import { isWithin, withoutLinks } from "./paths.ts";
import type { Block, Endpoint, Policy, UserFiles } from "./policy.ts";
import { type Notification, protocolOf } from "./seccomp.ts";
import { isInProject, isKeptOutside } from "./user-files.ts";

const { EACCES, ECONNREFUSED, EFAULT, ENOENT } = constants.errno;
/**
 * The most blocked accesses to report, so that a service that tries many addresses cannot fill the memory or the
 * screen.
 */
const BLOCKS_MAX = 100;
/**
 * How long a listener is remembered as foreign. The search takes milliseconds, but can miss a process that is becoming
 * a daemon.
 */
const FOREIGN_MS = 500;
const DNS_PORT = 53;

export class Guard {
  readonly newDatabases = new NewDatabases();
  /** The allowed hosts for each port. Host names are resolved at the first connection. */
  readonly #hosts = new Map<number, Set<string>>([[DNS_PORT, new Set(getServers())]]);
  readonly #paths = new Set<string>();
  readonly #protectedFiles = new Set<string>();
  /** The inodes of listeners that belong to other programs. */
  readonly #foreign = new Set<string>();
  readonly #reported = new Set<string>();
  readonly #onBlock: (block: Block) => void;
  #since = Infinity;
  #userFiles: UserFiles | undefined;
  #isOnline = false;

  constructor(onBlock: (block: Block) => void) {
    this.#onBlock = onBlock;
  }

  add(policy: Policy): void {
    for (const address of policy.addresses) this.#allow(address);
    for (const path of policy.paths) this.#paths.add(path);
    for (const path of policy.protectedFiles) this.#protectedFiles.add(path);
    this.#since = policy.since;
    this.#isOnline = policy.isOnline ?? false;
    this.#userFiles ??= policy.userFiles;
  }

  /**
   * Resolves to an error number, or to 0 if the call may continue. A call whose arguments cannot be read is refused.
   */
  async decide(stopped: Notification): Promise<number> {
    try {
      if (stopped.call.does !== "connect") return this.#decideChange(stopped);
      const peer = peerOf(stopped);
      if (peer === null || this.#isOnline) return 0;
      return typeof peer === "string" ? this.#decideSocket(peer) : await this.#decideAddress(peer, stopped);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Any other error means that the pointer was invalid or that the process has exited.
      if (code !== "EACCES" && code !== "EPERM") return EFAULT;
      return this.#refuse({ kind: "unreadable", program: programOf(stopped.thread) }, EACCES);
    }
  }

  async #decideAddress(peer: Endpoint, { thread, args }: Notification): Promise<number> {
    const allowed = this.#hosts.get(peer.port) ?? new Set<string>();
    if (allowed.has(peer.host) || allowed.has("*")) return 0;
    // Allow UDP, because a name lookup connects UDP sockets, including to the hosts that it finds.
    if (/^(UDP|PING|RAW)/.test(protocolOf(thread, Number(args[0])))) return 0;
    const isLocal = isThisMachine(peer.host);
    const listeners = isLocal ? tcpListeners(peer) : [];
    if (this.#areOwn(listeners) || (await addressesOf(allowed)).includes(peer.host)) return this.#allow(peer);
    const isAbsent = isLocal && listeners.length === 0;
    // Refuse without a report: a client tries both addresses of `localhost`, and the run's server listens on only one.
    if (isAbsent && allowed.size > 0) return ECONNREFUSED;
    return this.#refuse({ kind: "address", ...peer, isAbsent }, isAbsent ? ECONNREFUSED : EACCES);
  }

  #decideSocket(given: string): number {
    const isAbstract = given.startsWith("@");
    const path = isAbstract ? given : withoutLinks(given);
    if (isWithin(path, this.#paths)) return 0;
    const listeners = unixListeners(path);
    if (this.#areOwn(listeners)) {
      this.#paths.add(path);
      return 0;
    }
    const isAbsent = isAbstract ? listeners.length === 0 : !existsSync(path);
    return this.#refuse({ kind: "socket", path, isAbsent }, isAbsent ? (isAbstract ? ECONNREFUSED : ENOENT) : EACCES);
  }

  #decideChange(stopped: Notification): number {
    // Follow a final symbolic link only for writes. Removing or renaming a link does not change the file that it points
    // to.
    const resolved = (path: string): string =>
      stopped.call.does === "write" ? withoutLinks(path) : join(withoutLinks(dirname(path)), basename(path));
    const paths = pathsOf(stopped).map(resolved);
    const database = paths.map(mainFileOf).find((one) => this.#isProtected(one));
    if (database !== undefined) return this.#refuse({ kind: "file", path: database }, EACCES);
    const path = paths.find((one) => this.#changesUserFile(one, stopped));
    if (path === undefined) {
      // Do not track an installation's databases (`isOnline`), because they may cache downloads for later runs.
      for (const one of this.#isOnline ? [] : paths)
        if (!isWithin(one, this.#paths)) this.newDatabases.note(one, stopped, this.#since);
      return 0;
    }
    // Do not report `__pycache__`, because Python works without its compiled files.
    return path.includes("/__pycache__") ? EACCES : this.#refuse({ kind: "original", path }, EACCES);
  }

  #changesUserFile(path: string, { call }: Notification): boolean {
    const files = this.#userFiles;
    if (files === undefined || isWithin(path, this.#paths)) return false;
    const found = orElse(() => lstatSync(path, { throwIfNoEntry: false }), undefined);
    // Allow a call that will fail anyway, so that `mkdir -p` and `rm -f` get the error that they expect.
    if (call.does === (found === undefined ? "unlink" : "create")) return false;
    if (this.#paths.has(mainFileOf(path))) return false;
    return (
      isInProject(path, files) || (found !== undefined && found.birthtimeMs < this.#since && isKeptOutside(path, files))
    );
  }

  #isProtected(path: string): boolean {
    if (this.#protectedFiles.has(path)) return true;
    if (isWithin(path, this.#paths)) return false;
    // If the path is not accessible, the service's system call will fail anyway.
    const found = orElse(() => lstatSync(path, { throwIfNoEntry: false }), undefined);
    return found?.isFile() === true && found.birthtimeMs < this.#since && isDatabaseFile(path);
  }

  #areOwn(listeners: readonly string[]): boolean {
    if (listeners.length === 0 || listeners.some((inode) => this.#foreign.has(inode))) return false;
    const own = socketsOfRun();
    const foreign = listeners.find((inode) => !own.has(inode));
    if (foreign === undefined) return true;
    this.#foreign.add(foreign);
    setTimeout(() => this.#foreign.delete(foreign), FOREIGN_MS).unref();
    return false;
  }

  #allow({ host, port }: Endpoint): 0 {
    const hosts = host === "localhost" || host === "127.0.0.1" ? loopbackFor(host) : [host];
    this.#hosts.set(port, new Set([...(this.#hosts.get(port) ?? []), ...hosts]));
    return 0;
  }

  #refuse(block: Block, error: number): number {
    const text = JSON.stringify(block);
    if (!this.#reported.has(text) && this.#reported.size < BLOCKS_MAX) {
      this.#reported.add(text);
      this.#onBlock(block);
    }
    return error;
  }
}

function loopbackFor(host: string): readonly string[] {
  return host === "localhost" ? ["127.0.0.1", "0.0.0.0", "::1", "::"] : ["127.0.0.1", "0.0.0.0"];
}

/**
 * Resolves the allowed host names to IP addresses. The result is not cached, because DNS answers can change during a
 * run.
 */
async function addressesOf(hosts: ReadonlySet<string>): Promise<readonly string[]> {
  const names = [...hosts].filter((host) => isIP(host) === 0);
  const found = await Promise.all(names.map((name) => lookup(name, { all: true }).catch(() => [])));
  return found.flat().map(({ address }) => address);
}

function programOf(thread: number): string {
  return orElse(() => readFileSync(`/proc/${thread}/comm`, "utf8").trim(), `process ${thread}`);
}
