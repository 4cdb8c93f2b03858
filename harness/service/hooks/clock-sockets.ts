/**
 * Asks the service's processes for how long they have nothing to do.
 *
 * Each Node.js process listens on a Unix socket named `<replica or worker>.<pid>.clock`. The connection stays open, and
 * each JSON question gets one JSON answer.
 */
import { readdirSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { parseJson } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import { workingMembersOf } from "../process/process-group.ts";
import { listenersOf } from "../sandbox/listeners.ts";

export interface Question {
  /** Brings the polling timers of an idle process forward by this time. Each fires once at most. */
  readonly skipMs?: number;
  /** If set, the process keeps counting how often each timer fires and sends something, and returns `recurring`. */
  readonly learns?: boolean;
  /** The code locations of the polling timers. Sent only if the process does not have this list yet. */
  readonly polls?: readonly string[];
}

export interface Idle {
  readonly isBusy: false;
  /** The time until the next timer fires, not counting polling timers. */
  readonly timerMs: number;
  /** The time until the next poll, before any skip. */
  readonly pollMs: number;
  /** The interval of the quickest poll. */
  readonly periodMs: number;
  readonly hasSkipped: boolean;
  /** Whether the service has read the time since the last skip. */
  readonly hasReadTime: boolean;
  /** The ports of the servers that the process has reached. */
  readonly peers: readonly number[];
}

/** `recurring` lists the code locations of the timers that sent something most of the times that they fired. */
export type Answer = (Idle | { readonly isBusy: true }) & { readonly recurring?: readonly string[] };

/** How long to cache the result that a process has no hook. Checking all processes takes some milliseconds. */
const UNHOOKED_MS = 2_000;

export class ClockSockets implements Disposable {
  /** The code locations of the timers that count as polls. */
  polls: readonly string[] = [];
  readonly #folder: string;
  readonly #groups: () => readonly number[];
  readonly #open = new Map<string, { readonly socket: Socket; told?: readonly string[] }>();
  #checked = { id: "", pids: [] as readonly number[], areAll: false, at: 0 };
  /** For each port that the service has reached: whether Idemproof or the service itself listens there. */
  readonly #peers = new Map<number, boolean>();

  /** `groups` lists the process groups of the replicas and workers. */
  constructor(folder: string, groups: () => readonly number[]) {
    this.#folder = folder;
    this.#groups = groups;
  }

  /** The sockets of all processes. Empty if one has no hook, or has contacted an outside server that may call back. */
  names(): readonly string[] {
    if ([...this.#peers.values()].includes(false)) return [];
    const names = orElse(() => readdirSync(this.#folder), []).filter((name) => name.endsWith(".clock"));
    const id = `${names} ${this.#groups()}`;
    const { areAll, at } = this.#checked;
    if (names.length > 0 && (id !== this.#checked.id || (!areAll && performance.now() - at > UNHOOKED_MS))) {
      const isHooked = (pid: number): boolean => names.some((name) => name.endsWith(`.${pid}.clock`));
      const trees = this.#groups().map(workingMembersOf);
      this.#checked = {
        id,
        pids: trees.flat(),
        areAll: trees.every((pids) => pids.length > 0 && pids.every(isHooked)),
        at: performance.now(),
      };
    }
    return this.#checked.areAll ? names : [];
  }

  /** Send only one question at a time to a process. An exited process counts as busy. A paused one does not answer. */
  ask(name: string, question: Question): Promise<Answer> {
    const open = this.#open.get(name) ?? this.#connect(name);
    const { socket, told } = open;
    open.told = this.polls;
    return new Promise((resolve) => {
      const end = (data: unknown): void => {
        socket.off("data", end).off("close", end);
        // Check the process list again, because the process may have started a child before its first answer.
        if (told === undefined) this.#checked.id = "";
        const answer = (Buffer.isBuffer(data) && parseJson(String(data))) as Answer | undefined;
        resolve(
          answer && (answer.isBusy || answer.peers.every((port) => this.#isOwn(port))) ? answer : { isBusy: true },
        );
      };
      socket.on("data", end).on("close", end);
      socket.write(JSON.stringify({ ...question, ...(told !== this.polls && { polls: this.polls }) }));
    });
  }

  [Symbol.dispose](): void {
    for (const { socket } of this.#open.values()) socket.destroy();
  }

  #isOwn(port: number): boolean {
    if (!this.#peers.has(port)) {
      const own = listenersOf([process.pid, ...this.#checked.pids]);
      this.#peers.set(
        port,
        own.some((one) => one.port === port),
      );
    }
    return this.#peers.get(port) === true;
  }

  #connect(name: string): { readonly socket: Socket; told?: readonly string[] } {
    const path = join(this.#folder, name);
    const socket = connect(path).unref();
    // A killed process leaves its socket behind.
    socket.on(
      "error",
      (error: NodeJS.ErrnoException) => error.code === "ECONNREFUSED" && rmSync(path, { force: true }),
    );
    const open = { socket: socket.on("close", () => this.#open.delete(name)) };
    this.#open.set(name, open);
    return open;
  }
}
