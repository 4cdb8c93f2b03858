/** The facts from which `--since` selects routes, and the result for one change. */
import { grouped } from "../../../core/grouped.ts";
import type { Coverage, CoveredRecording, CoveredRequest } from "../../../model/target/selection.ts";
import type { ImportGraph } from "../import-graph.ts";
import type { ProjectCode } from "../project-code.ts";
import type { RunFiles } from "../run-files.ts";
import { FunctionRuns } from "./function-runs.ts";
import { Users } from "./users.ts";

export interface Project {
  readonly code: ProjectCode;
  readonly imports: ImportGraph;
  readonly run: RunFiles;
}

export interface Evidence extends CoveredRecording, Project {
  readonly coverage: Coverage;
  readonly runs: FunctionRuns;
  readonly users: Users;
  /** The files that the service has loaded, and those that it may import later, such as after an error. */
  readonly serviceFiles: ReadonlySet<string>;
  /** The scripts that install, migrate, and seed, with their imports. They run without our hook. */
  readonly startScripts: ReadonlySet<string>;
  /** The files of the journeys' tests, with those of their imports that the service has not loaded. */
  readonly testFiles: ReadonlySet<string>;
}

export interface Concern {
  /** The location of the change, such as `src/orders.js:12 (ship)`. */
  readonly change: string;
  /** The requests whose routes get all their trials. */
  readonly requests: readonly CoveredRequest[];
  /** What ties those requests to the change, unless they have run it. */
  readonly tie?: string;
  /** Set if the change may also affect other routes, which gives each the first pass. The text may be empty. */
  readonly firstPass?: string;
}

const NO_COVERAGE: Coverage = {
  functions: [],
  loadedFiles: new Set(),
  readFiles: new Set(),
  packages: new Set(),
  unmappedFiles: new Set(),
  silentProcesses: ["replica 0"],
};

export function evidenceOf(recording: CoveredRecording, project: Project): Evidence {
  const { code, imports, run } = project;
  const { coverage = NO_COVERAGE, requests } = recording;
  const runs = new FunctionRuns(code, coverage, requests);
  const isUnloaded = (file: string): boolean => !runs.loadedFiles.has(file);
  const serviceFiles = imports.withImports(runs.loadedFiles);
  const edges = [...serviceFiles].flatMap((file) => imports.importsOf(file).map((imported) => ({ file, imported })));
  const byImported = grouped(edges, ({ imported }) => imported);
  return {
    ...recording,
    ...project,
    coverage,
    runs,
    users: new Users(code, imports, (file) => byImported.get(file)?.map((edge) => edge.file) ?? []),
    serviceFiles,
    startScripts: imports.withImports(run.startFiles.filter((files) => files.every(isUnloaded)).flat(), isUnloaded),
    testFiles: imports.withImports(run.testFiles.filter(isUnloaded), isUnloaded),
  };
}

/** A change that no evidence ties to a route. `kind` says what it is, if its name does not. */
export function unplaced(change: string, kind = ""): Concern {
  return { change, requests: [], firstPass: kind };
}
