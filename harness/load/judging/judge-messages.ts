/** The messages between the load generator's thread and the judge's thread. */
import type { GroundTruthReading } from "../../model/run/event.ts";
import type { Findings } from "./findings.ts";

/** What the judge's thread is doing. It is used to explain why the judge is late. */
export type Activity = "changes" | "effects" | "judging" | "waiting";

export interface JudgeEnding {
  /** When the generator stops waiting for the judge, on the clock of the histories. */
  readonly at: number;
  /** True after Ctrl-C. The judge then shortens its wait for late effects. */
  readonly isHurried: boolean;
}

export type ToJudge =
  | { readonly type: "begin"; readonly firstMarker: string }
  | { readonly type: "closed"; readonly window: number }
  | { readonly type: "token"; readonly token: string }
  /** The traffic has ended. Ctrl-C sends this message again. */
  | ({ readonly type: "ending" } & JudgeEnding)
  | { readonly type: "finish"; readonly lastMarker: string | null; readonly listed: GroundTruthReading | undefined }
  /** Tells the judge to close its database change streams and exit. */
  | { readonly type: "stop" };

export type FromJudge =
  | { readonly type: "watching" | "ready" }
  | { readonly type: "doing"; readonly activity: Activity }
  /**
   * Carries all findings so far. `windows` lists the windows that got their first verdict since the previous message.
   */
  | { readonly type: "judged"; readonly findings: Findings; readonly windows: readonly number[] }
  /** Sent after `finish`: whether the last check of all windows found the service still writing. */
  | { readonly type: "looked"; readonly isChanging: boolean }
  | { readonly type: "overwhelmed"; readonly reason: string }
  | { readonly type: "finished"; readonly findings: Findings };
