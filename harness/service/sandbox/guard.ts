/**
 * Allows or denies each system call that the filter has stopped. It protects against mistakes, not against a hostile
 * program, which could change an address after the guard has read it.
 */

import { getServers } from "node:dns";
import { lookup } from "node:dns/promises";
import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { orElse } from "../../core/or-else.ts";
import { groupOf } from "../process/process-group.ts";
import { peerOf } from "./call-arguments.ts";
import { FileGuard } from "./file-guard.ts";
import { isThisMachine, socketsOfRun, tcpListeners, unixListeners } from "./listeners.ts";
import { isWithin, withoutLinks } from "./paths.ts";
import { type Block, DOWNLOAD_PORTS, type Endpoint, type OnBlock, type Policy } from "./policy.ts";
import { type Notification, protocolOf } from "./seccomp.ts";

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
/** A host whose lookup takes longer counts as unknown, so that it does not delay each download. */
const LOOKUP_MS = 3_000;

export class Guard {
  readonly files = new FileGuard();
  /** The allowed hosts for each port. Host names are resolved at the first connection. */
  readonly #hosts = new Map<number, Set<string>>([[DNS_PORT, new Set(getServers())]]);
  readonly #sockets = new Set<string>();
  /** The inodes of listeners that belong to other programs. */
  readonly #foreign = new Set<string>();
  readonly #reported = new Set<string>();
  readonly #onBlock: OnBlock;
  /** The process groups of the replicas and workers. */
  readonly serviceGroups = new Set<number>();
  #isOnline = false;
  #downloads: Policy["downloads"];
  /** The addresses of the hosts from which a build may not download. */
  #excepted: Promise<readonly string[]> | undefined;

  constructor(onBlock: OnBlock) {
    this.#onBlock = onBlock;
  }

  add(policy: Policy): void {
    for (const address of policy.addresses) this.#allow(address);
    for (const path of policy.paths) this.#sockets.add(path);
    this.#isOnline = policy.isOnline ?? false;
    this.#downloads = policy.downloads;
    this.files.add(policy);
  }

  /**
   * Resolves to an error number, or to 0 if the call may continue. A call whose arguments cannot be read is refused.
   */
  async decide(stopped: Notification): Promise<number> {
    try {
      if (stopped.call.does !== "connect") return this.#decideChange(stopped);
      const peer = peerOf(stopped);
      if (peer === null || this.#isOnline) return 0;
      return typeof peer === "string" ? this.#decideSocket(peer, stopped) : await this.#decideAddress(peer, stopped);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Any other error means that the pointer was invalid or that the process has exited.
      if (code !== "EACCES" && code !== "EPERM") return EFAULT;
      return this.#refuse({ kind: "unreadable", program: programOf(stopped.thread) }, EACCES, stopped.thread);
    }
  }

  async #decideAddress(peer: Endpoint, { thread, args }: Notification): Promise<number> {
    const allowed = this.#hosts.get(peer.port) ?? new Set<string>();
    if (allowed.has(peer.host) || allowed.has("*")) return 0;
    // Allow UDP, because a name lookup connects UDP sockets, including to the hosts that it finds.
    if (/^(UDP|PING|RAW)/.test(protocolOf(thread, Number(args[0])))) return 0;
    const isLocal = isThisMachine(peer.host);
    if (!isLocal && (await this.#isDownload(peer))) return this.#allow(peer);
    const listeners = isLocal ? tcpListeners(peer) : [];
    if (this.#areOwn(listeners) || (await addressesOf(allowed)).includes(peer.host)) return this.#allow(peer);
    const isAbsent = isLocal && listeners.length === 0;
    // Refuse without a report: a client tries both addresses of `localhost`, and the run's server listens on only one.
    if (isAbsent && allowed.size > 0) return ECONNREFUSED;
    return this.#refuse({ kind: "address", ...peer, isAbsent }, isAbsent ? ECONNREFUSED : EACCES, thread);
  }

  #decideSocket(given: string, { thread }: Notification): number {
    const isAbstract = given.startsWith("@");
    const path = isAbstract ? given : withoutLinks(given);
    if (isWithin(path, this.#sockets)) return 0;
    const listeners = unixListeners(path);
    if (this.#areOwn(listeners)) {
      this.#sockets.add(path);
      return 0;
    }
    const isAbsent = isAbstract ? listeners.length === 0 : !existsSync(path);
    const ofAbsent = isAbstract ? ECONNREFUSED : ENOENT;
    return this.#refuse({ kind: "socket", path, isAbsent }, isAbsent ? ofAbsent : EACCES, thread);
  }

  #decideChange(stopped: Notification): number {
    const block = this.files.blockOf(stopped);
    if (block === undefined) return 0;
    // Do not report `__pycache__`, because Python works without its compiled files.
    return block.path.includes("/__pycache__") ? EACCES : this.#refuse(block, EACCES, stopped.thread);
  }

  async #isDownload({ host, port }: Endpoint): Promise<boolean> {
    if (this.#downloads === undefined || !DOWNLOAD_PORTS.includes(port)) return false;
    const soon = (name: string) => Promise.race([addressesOf(new Set([name])), sleep(LOOKUP_MS, [], { ref: false })]);
    const { except } = this.#downloads;
    this.#excepted ??= Promise.all(except.map(soon)).then((found) => [...except, ...found.flat()]);
    return !(await this.#excepted).includes(host);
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

  #refuse(block: Block, error: number, thread: number): number {
    const isOfService = this.serviceGroups.has(groupOf(thread));
    const text = JSON.stringify([block, isOfService]);
    if (!this.#reported.has(text) && this.#reported.size < BLOCKS_MAX) {
      this.#reported.add(text);
      this.#onBlock(block, isOfService);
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
