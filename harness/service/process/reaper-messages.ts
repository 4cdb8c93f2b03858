/** The messages between Idemproof and the reaper, the helper process that starts and stops all other processes. */
import type { StepSource } from "../../model/run/trace.ts";
import type { TokenNews } from "../../model/target/tokens.ts";
import type { Block, Policy } from "../sandbox/policy.ts";
import type { CleanupCommand } from "./cleanup-command.ts";

/** The user that a process runs as, or that a directory belongs to. */
export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface StartCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
  /** The file for both output streams. */
  readonly log: string;
  /** Texts that must not get into the log. */
  readonly secrets: readonly string[];
  /** The signal that asks the process to end. */
  readonly stopSignal: NodeJS.Signals;
  readonly owner?: Owner | undefined;
  /** Identifies the replica or worker that the command starts. Absent for other processes. */
  readonly sender?: StepSource;
  /** True for `start.migrate`, `start.prepare`, and `start.seed`. */
  readonly isStep?: boolean;
  /** If set, the process runs in the Linux sandbox. All policies given to one reaper are combined. */
  readonly policy?: Policy;
}

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** The reaper responds to each message that has an `id`. */
export type ToReaper =
  | { readonly do: "start"; readonly id: number; readonly command: StartCommand }
  | { readonly do: "signal"; readonly id: number; readonly process: number; readonly signal: NodeJS.Signals }
  | {
      readonly do: "make-directory";
      readonly id: number;
      readonly prefix: string;
      readonly owner?: Owner | undefined;
    }
  | { readonly do: "remove-at-end"; readonly id: number; readonly directory: string }
  | { readonly do: "run-at-end"; readonly id: number; readonly command: CleanupCommand }
  | { readonly do: "note-token"; readonly news: TokenNews }
  | { readonly do: "end" };

export type FromReaper =
  | { readonly to: number; readonly ok: true; readonly pid?: number; readonly directory?: string }
  | { readonly to: number; readonly ok: false; readonly error: string }
  /** Something that a cleanup could not remove. */
  | { readonly left: string }
  | { readonly blocked: Block; readonly isOfService: boolean }
  /** Reports that a process has exited. `exited` is the `id` of the message that started it. */
  | { readonly exited: number; readonly code: number | null; readonly signal: NodeJS.Signals | null };
