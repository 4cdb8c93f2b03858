/** The messages between the calling process and the child process that runs an API call. */
import type { IdemproofError } from "../idemproof-error.ts";
import type { LoadChoices } from "../load/load-choices.ts";
import type { LoadReport, Progress, Report } from "../public-types.ts";
import type { RunChoices } from "../run/run-target.ts";

export type Choices = Partial<RunChoices>;

export type Job =
  | { readonly name: "run" | "explore" | "fuzz"; readonly target: string | object; readonly choices: Choices }
  | { readonly name: "load"; readonly target: string | object; readonly choices: Partial<LoadChoices> }
  | { readonly name: "merge"; readonly folders: readonly string[]; readonly choices: Choices }
  | { readonly name: "check"; readonly path: string; readonly choices: Choices };

/** Has no `reportDir`, because `check` may write no reports. */
export type JobReport = Omit<Report, "reportDir"> | LoadReport;

export type ToCall = Job | "abort";

export type Ending = { readonly report: JobReport } | { readonly error: Pick<IdemproofError, "code" | "message"> };

export type FromCall = { readonly progress: Progress } | Ending;
