/**
 * Asks the service's processes for the timers that they have set, and fires one early.
 *
 * A Node.js or Python process that shows its timers creates the file `<pid>.shown`. From its first timer on, it listens
 * on a Unix socket named `<replica or worker>.<pid>.schedule`. Each connection has one JSON question and one answer.
 */
import { rmSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { parseJson } from "../../core/json.ts";
import { entriesOf, fileText } from "../machine/files.ts";
import { childrenByParent, workingMembersOf } from "../process/process-group.ts";

export interface Question {
  /** The id of a timer that must fire now. */
  readonly fires?: number;
  /** After its answer, the process forgets `sites`, and its timers are no longer new. */
  readonly endsRound?: boolean;
}

interface Timer {
  readonly id: number;
  /** Identifies the work in all processes: a named callback, or a stack with a line break after each frame. */
  readonly site: string;
  /** Another `site` for the same work: its callback and its exact delay, whichever code has set it. */
  readonly alias?: string;
  /** The line that has set the timer, such as `server.mjs:12`. */
  readonly line: string;
  readonly ms: number;
  readonly leftMs: number;
  /** Whether the timer was set in this round. */
  readonly isNew: boolean;
  readonly canFire: boolean;
}

export interface Schedule {
  readonly pending: readonly Timer[];
  /** The site of each timer that was set in this round, with its longest delay. */
  readonly sites: readonly (readonly [site: string, ms: number])[];
}

export interface PendingTimer extends Timer {
  readonly socket: string;
}

/** A paused or blocked process does not answer. */
const ANSWER_MS = 2_000;

export class ScheduledTimers {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The schedules of all processes. `isWhole` is false if a running process has not answered. */
  async list(question: Pick<Question, "endsRound"> = {}) {
    const sockets = this.#named(".schedule");
    const answers = await Promise.all(sockets.map((socket) => this.#ask(socket, question)));
    return {
      pending: sockets.flatMap(
        (socket, at) => answers[at]?.pending.map((one): PendingTimer => ({ ...one, socket })) ?? [],
      ),
      sites: answers.flatMap((one) => one?.sites ?? []),
      isWhole: !answers.includes(undefined),
    };
  }

  async fire({ socket, id }: PendingTimer): Promise<void> {
    await this.#ask(socket, { fires: id });
  }

  /** Whether all processes of these groups show their timers. A launcher, such as `uv run`, and a compiler need not. */
  areShownBy(groups: readonly number[]): boolean {
    const shown = this.#named(".shown");
    const children = childrenByParent();
    const hasNoWork = (pid: number): boolean => children.has(pid) || fileText(`/proc/${pid}/comm`) === "esbuild\n";
    const isShown = (pid: number): boolean => shown.includes(`${pid}.shown`) || hasNoWork(pid);
    return shown.length > 0 && groups.flatMap(workingMembersOf).every(isShown);
  }

  #named(ending: string): readonly string[] {
    return entriesOf(this.#folder).flatMap(({ name }) => (name.endsWith(ending) ? name : []));
  }

  async #ask(socket: string, question: Question): Promise<Schedule | undefined> {
    const path = join(this.#folder, socket);
    try {
      const connection = connect({ path }).setTimeout(ANSWER_MS, () => connection.destroy());
      return parseJson(await text(connection.end(JSON.stringify(question)))) as Schedule | undefined;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ECONNREFUSED") return undefined;
      // A killed process leaves its socket behind.
      rmSync(path, { force: true });
      return { pending: [], sites: [] };
    }
  }
}
