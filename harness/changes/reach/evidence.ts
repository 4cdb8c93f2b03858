/** Types for `--since`: the facts from which routes are selected, and the result for one change. */
import type { CoveredRecording, CoveredRequest } from "../../model/target/selection.ts";
import type { ProjectCode } from "../project-code.ts";
import type { FunctionRuns } from "./function-runs.ts";
import type { References } from "./references.ts";

export interface Evidence extends CoveredRecording {
  readonly code: ProjectCode;
  readonly runs: FunctionRuns;
  readonly references: References;
  /** The install, migration, and seed scripts that run before the service starts, and all files that they import. */
  readonly startScripts: ReadonlySet<string>;
}

export interface Concern {
  /** The location of the change, such as `src/orders.js:12 (ship)`. */
  readonly change: string;
  readonly requests: readonly CoveredRequest[];
  /** The reason why the change may affect every route. If this reason is set, `requests` is ignored. */
  readonly doubt?: string | undefined;
}

export function inDoubt(change: string, doubt: string): Concern {
  return { change, requests: [], doubt };
}
