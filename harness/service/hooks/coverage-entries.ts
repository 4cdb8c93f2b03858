/** Converts the coverage logs that the service's processes write into positions in the project's source files. */
import type { Coverage, CoverageWindow, RanFunction } from "../../model/target/selection.ts";
import { senderOf } from "./line-notes.ts";
import { type MappedScript, mappedScript } from "./mapped-script.ts";

interface Ran {
  readonly sender: string;
  readonly path: string;
  /**
   * The recording is divided into numbered time windows. These are the first and the last window in which the code may
   * have run. A negative number means the end of the recording.
   */
  readonly windows: readonly [number, number];
}

interface OfNode extends Ran {
  readonly script: string;
  /** The script's code as V8 runs it, after any compilation. Only the first entry for a script has it. */
  readonly source?: string;
  readonly spans: readonly (readonly [number, number])[];
}

interface OfPython extends Ran {
  readonly line: number;
  readonly name: string;
}

export type CoverageEntry = OfNode | OfPython | { readonly package: string } | { readonly read: string };

interface Recorded {
  readonly windows: readonly CoverageWindow[];
  readonly roots: readonly string[];
  readonly senders: ReadonlySet<string>;
}

export function coverageOf(entries: readonly CoverageEntry[], { windows, roots, senders }: Recorded): Coverage {
  const inProject = (path: string): string => path.slice(roots.find((root) => path.startsWith(root))?.length);
  const [loadedFiles, unmappedFiles] = [new Set<string>(), new Set<string>()];
  const scripts = new Map<string, MappedScript | undefined>();
  const positionsOf = (entry: OfNode | OfPython): readonly Omit<RanFunction, "window">[] => {
    if ("line" in entry) {
      loadedFiles.add(inProject(entry.path));
      return [{ file: entry.path, line: entry.line, name: entry.name }];
    }
    if (entry.source !== undefined) {
      scripts.set(entry.script, mappedScript(entry.path, entry.source));
      for (const file of scripts.get(entry.script)?.files ?? []) loadedFiles.add(inProject(file));
    }
    const script = scripts.get(entry.script);
    if (script === undefined) unmappedFiles.add(inProject(entry.path));
    return entry.spans.flatMap(([from, to]) => script?.startOf(from, to) ?? []);
  };
  const ran = entries.filter((one) => "path" in one);
  const windowsOf = ({ windows: [first, last] }: Ran) => windows.slice(first, last < 0 ? undefined : last + 1);
  const functions = ran.flatMap((entry) => {
    const own = windowsOf(entry);
    return positionsOf(entry).flatMap((one) => own.map((window) => ({ ...one, file: inProject(one.file), window })));
  });
  const packages = new Set(entries.flatMap((one) => ("package" in one ? one.package : [])));
  const readFiles = new Set(entries.flatMap((one) => ("read" in one ? inProject(one.read) : [])));
  // A replica's command may run a migration with the hook, and then the server without it.
  const isReplica = (name: string): boolean => senderOf(name).replica !== undefined;
  const isServing = ran.some((one) => isReplica(one.sender) && windowsOf(one).some(({ kind }) => kind === "request"));
  const heard = new Set(ran.map(({ sender }) => sender));
  const silentProcesses = [...senders].filter((name) => !heard.has(name) || (isReplica(name) && !isServing));
  return { functions, loadedFiles, readFiles, unmappedFiles, packages, silentProcesses };
}
