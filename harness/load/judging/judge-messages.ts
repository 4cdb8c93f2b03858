/** What the generator and the judge's thread tell each other. */
import type { GroundTruthReading } from "../../model/run/event.ts";
import type { Findings } from "./findings.ts";

/** What takes the judge's time. */
export type Activity = "changes" | "effects" | "judging" | "waiting";

export interface JudgeEnding {
  /** When the generator stops waiting for the judge, on the clock of the histories. */
  readonly at: number;
  /** Do not wait for late effects. */
  readonly isHurried: boolean;
}

export type ToJudge =
  | { readonly type: "begin"; readonly firstMarker: string }
  | { readonly type: "closed"; readonly window: number }
  | { readonly type: "token"; readonly token: string }
  /** The traffic has ended. Ctrl-C sends this message again. */
  | ({ readonly type: "ending" } & JudgeEnding)
  | { readonly type: "finish"; readonly lastMarker: string | null; readonly listed: GroundTruthReading | undefined }
  /** Close the change streams, and end. */
  | { readonly type: "stop" };

export type FromJudge =
  | { readonly type: "watching" | "ready" }
  | { readonly type: "doing"; readonly activity: Activity }
  /** All findings so far. `windows`: those that got their first verdict since the last message. */
  | { readonly type: "judged"; readonly findings: Findings; readonly windows: readonly number[] }
  /** Sent after `finish`: whether the last check of all windows found the service still writing. */
  | { readonly type: "looked"; readonly isChanging: boolean }
  | { readonly type: "overwhelmed"; readonly reason: string }
  | { readonly type: "finished"; readonly findings: Findings };
