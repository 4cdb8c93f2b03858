/** A service that `init` starts, with all that is known about its start. */
import type { Project, ProjectStart } from "../project/project.ts";
import type { Variable } from "../project/settings/variables.ts";

export interface Service extends ProjectStart {
  readonly project: Project;
  /** The detected stack, such as `FastAPI with Alembic`. Undefined if the user said how the service starts. */
  readonly title?: string;
  /** The form of `DATABASE_URL` that its driver needs. */
  readonly databaseUrl?: string | undefined;
  /** Guesses that the file gets only if the service fails without them. */
  readonly withheld?: readonly Variable[];
  /** With `--start`: the service without the steps and variables that were found, in case it fails with them. */
  readonly plain?: Service;
  readonly workers: readonly string[];
  readonly notes: readonly string[];
}
