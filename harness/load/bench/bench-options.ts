import type { Progress } from "../../model/run/progress.ts";
import type { Target } from "../../model/target/target.ts";
import type { Backends } from "../../service/backend.ts";
import type { Against } from "./against/against.ts";
import type { Choices } from "./measured-operation.ts";
import type { Volume } from "./report/storage-report.ts";
import type { Load } from "./schedule.ts";
import type { Threshold } from "./threshold.ts";

export interface BenchOptions {
  /** If `rate` or `durationMs` is null, the bench chooses that value. */
  readonly load: Pick<Load, "pace" | "seed"> & { readonly rate: number | null; readonly durationMs: number | null };
  /** The number of keys and their retention, for which storage is projected. */
  readonly volume: Volume;
  /** How many records expire while the cleanup is measured. Null if the cleanup is not measured. */
  readonly expired: number | null;
  readonly choices: Choices;
  readonly thresholds: readonly Threshold[];
  /** With `--against`: the merge base, which the bench measures beside its only target. */
  readonly against?: Against | undefined;
  /** How late requests may start, at p99. If null, the limit depends on the measured latencies. */
  readonly lateMicrosMax: number | null;
  readonly backends?: Partial<Backends>;
  readonly timeoutMs: number;
  readonly directory: string;
  readonly version: string;
  readonly command: string;
  /** The `idemproof check` command for a history, whose path is relative to the directory. */
  readonly checkCommand: (history: string) => string;
  /** The `idemproof run` command for a target. */
  readonly runCommand: (target: Target) => string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

/** The options that start a target and send its load. */
export type LoadOptions = Pick<
  BenchOptions,
  "load" | "choices" | "thresholds" | "against" | "backends" | "timeoutMs" | "directory" | "signal" | "progress"
>;

/** A target with this many seconds of requests in flight is far behind. More requests would only fill the memory. */
const IN_FLIGHT_SECONDS = 2;
const IN_FLIGHT_MIN = 1_000;
/** Limits the requests in flight. Each needs a connection, and a process can open only a limited number of files. */
const IN_FLIGHT_MAX = 10_000;

export function inFlightMaxOf({ rate }: Load): number {
  return Math.min(Math.max(IN_FLIGHT_MIN, IN_FLIGHT_SECONDS * rate), IN_FLIGHT_MAX);
}
