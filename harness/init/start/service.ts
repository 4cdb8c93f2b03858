/** A service that `init` starts, with all that is known about its start. */
import type { Project, ProjectStart } from "../project/project.ts";
import type { Variable } from "../project/settings/variables.ts";

export interface Service extends ProjectStart {
  readonly project: Project;
  /** The detected stack, such as `FastAPI with Alembic`. Undefined if the user said how the service starts. */
  readonly title?: string;
  /** The value of `DATABASE_URL`, in the format that the service's driver needs. */
  readonly databaseUrl?: string | undefined;
  /** Guessed variables that are added to the target file only if the service fails without them. */
  readonly withheld?: readonly Variable[];
  /**
   * Set with `--start`: a fallback without the steps and variables that `init` detected, in case they make the service
   * fail.
   */
  readonly plain?: Service;
  readonly workers: readonly string[];
  readonly notes: readonly string[];
}
