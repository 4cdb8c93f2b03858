/**
 * Lists the long timers in the service's processes, and fires them early.
 *
 * Each process with such a timer listens on a Unix socket in a shared folder. The socket's name is
 * `<replica or worker>.<random number>`. On each connection, the process gets one JSON message and sends one back. The
 * file `held` in that folder names the timers that must not fire by themselves.
 */

import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { parseJson } from "../../core/json.ts";
import { senderOf } from "./line-notes.ts";

export interface LongTimer {
  /** The job's name, such as `expireOrders in server.mjs`. It has no line number, so that it survives edits. */
  readonly name: string;
  /** The name of the one-shot timer whose callback set this timer, as when `setTimeout` delays a `setInterval`. */
  readonly startedBy?: string;
  /** Whether the timer's interval is so short that a slow run of its job may overlap the next run. */
  readonly mayOverlap?: boolean;
  /** The interval of a plain timer or sleep. Missing or 0 for the schedule of a library. */
  readonly everyMs?: number;
  /** When the timer was first set, as a `Date.now()` value. */
  readonly sinceMs: number;
  /** The process that has the timer: the index of a replica, or the name of a worker. */
  readonly process: number | string;
  readonly socket: string;
}

interface Woken {
  /** True if the process knows that the job has ended. Otherwise the job may still be running. */
  readonly hasEnded?: boolean;
  readonly error?: string;
}

/** How long to wait for a process to list its timers. A paused or blocked process does not respond. */
const LIST_MS = 2_000;

export class TimerSockets {
  readonly folder: string;
  /** Counts the rounds of fired jobs. A job that is fired while another one runs belongs to the same round. */
  #round = 0;
  #awake = 0;

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Lists the timers that are currently set, in all processes. */
  async list(): Promise<readonly LongTimer[]> {
    const sockets = readdirSync(this.folder).filter((name) => /\.\d+$/.test(name));
    const lists = sockets.sort().map(async (socket) => {
      const { replica = 0, worker } = senderOf(decodeURIComponent(socket.replace(/\.\d+$/, "")));
      const reply = await this.#ask<{ jobs: LongTimer[] }>(socket, {}, AbortSignal.timeout(LIST_MS));
      return (reply?.jobs ?? []).map((one) => ({ ...one, socket, process: worker ?? replica }));
    });
    return (await Promise.all(lists)).flat();
  }

  /** Fires a timer early. Resolves to undefined if its process has ended. */
  wake({ socket, name }: LongTimer, signal: AbortSignal): Promise<Woken | undefined> {
    if (this.#awake++ === 0) this.#round += 1;
    return this.#ask<Woken>(socket, { wake: name, round: this.#round }, signal).finally(() => this.#awake--);
  }

  hold(names: readonly string[]): void {
    writeFileSync(join(this.folder, "held"), names.join("\n"));
  }

  async #ask<Reply>(socket: string, message: object, signal: AbortSignal): Promise<Reply | undefined> {
    const path = join(this.folder, socket);
    const reply = await text(connect({ path, signal }).end(JSON.stringify(message))).catch((error) => {
      // A killed process leaves its socket behind.
      if (error.code === "ECONNREFUSED") rmSync(path, { force: true });
      return "";
    });
    return parseJson(reply) as Reply | undefined;
  }
}
