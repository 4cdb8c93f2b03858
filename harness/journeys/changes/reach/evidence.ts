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
  /** The journeys' test files, and the files that they import, except those that the service has loaded. */
  readonly testFiles: ReadonlySet<string>;
}

export interface Concern {
  /** The location of the change, such as `src/orders.js:12 (ship)`. */
  readonly change: string;
  /** The requests whose routes get all their trials. */
  readonly requests: readonly CoveredRequest[];
  /** The report's words for how the change affects those requests. Absent if they ran the changed code. */
  readonly tie?: string;
  /** If set, the change may affect any route, so each gets the first pass. The text says why, and may be empty. */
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

/** For a change that may affect any route, so each gets the first pass. `kind` is the reason in the report. */
export function unplaced(change: string, kind = ""): Concern {
  return { change, requests: [], firstPass: kind };
}
