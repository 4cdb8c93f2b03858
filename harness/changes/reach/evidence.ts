/** What the selection knows, and what it concludes about one change. */
import type { CoveredRecording, CoveredRequest } from "../../model/target/selection.ts";
import type { ProjectCode } from "../project-code.ts";
import type { FunctionRuns } from "./function-runs.ts";
import type { References } from "./references.ts";

export interface Evidence extends CoveredRecording {
  readonly code: ProjectCode;
  readonly runs: FunctionRuns;
  readonly references: References;
  /** The scripts that install, migrate, or seed before the service starts, and all that they import. */
  readonly startScripts: ReadonlySet<string>;
}

export interface Concern {
  /** Such as `src/orders.js:12 (ship)`. */
  readonly change: string;
  readonly requests: readonly CoveredRequest[];
  /** Why the change may concern any route. `requests` then does not matter. */
  readonly doubt?: string | undefined;
}

export function inDoubt(change: string, doubt: string): Concern {
  return { change, requests: [], doubt };
}
