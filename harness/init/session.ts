/** The state that all steps of one `init` command share. */

import type { ProjectFiles } from "../service/source/project-files.ts";
import type { Dialog } from "./dialog.ts";
import type { HandOver } from "./hand-over.ts";
import type { InitOptions } from "./options.ts";
import type { Output } from "./output.ts";
import type { DatabaseCheck } from "./start/database-check.ts";

/** The state that is available before the service is known. */
export interface Invocation {
  readonly options: InitOptions;
  readonly output: Output;
  readonly dialog: Dialog;
  /** The state to pass to the run that follows. Set only with `--run`. */
  readonly handOver?: HandOver | undefined;
}

export interface Session extends Invocation {
  readonly files: ProjectFiles;
  readonly check: DatabaseCheck;
  /** False if there is no service, so that no request is sent. */
  readonly isTried: boolean;
}
