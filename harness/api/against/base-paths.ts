/** Points the paths and the search paths of the service at the code of the base. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { isMap } from "../../core/json.ts";
import { mapValues } from "../../core/map-values.ts";
import { orElse } from "../../core/or-else.ts";
import type { Target } from "../../model/target/target.ts";
import { migrationOf } from "../../model/target/target-start.ts";
import { programsOf } from "../../service/inputs/command-programs.ts";
import { pythonPackagesOf } from "../../service/inputs/python-packages.ts";
import { isLasting } from "../../service/inputs/shell-variables.ts";
import { ownEnvironment, type Reaper } from "../../service/process/reaper.ts";
import { pathPattern, withoutLinks } from "../../service/sandbox/paths.ts";
import { type ProjectCopy, variablesInCopy } from "../../service/sandbox/project-copy.ts";
import { packageFoldersIn } from "./base-packages.ts";
import type { CodeVersions } from "./code-versions.ts";
import { copyForBase, outsideCopiesIn } from "./outside-copies.ts";
import { pythonRoots, rootsOfChangedPackages } from "./python-roots.ts";

type Start = NonNullable<Target["file"]["start"]>;
type Variables = Readonly<Record<string, string>>;

const VARIABLE = /\$\{?([A-Za-z_]\w*)\}?/g;

export class BasePaths {
  /** The variables of the shell, as the base gets them. */
  readonly variables: Variables;
  /** The folders of the base, by those of the user. */
  readonly #moves: ReadonlyMap<string, string>;
  /** The folders of the base that Python must search before its installed packages. */
  readonly python: readonly string[];

  private constructor(
    moves: ReadonlyMap<string, string>,
    python: readonly string[],
    read: Variables,
    copy: ProjectCopy,
  ) {
    this.#moves = moves;
    this.python = python;
    const variables = variablesInCopy(ownEnvironment(), copy);
    this.variables = this.#withPython({ ...variables, ...this.moved(read) });
  }

  static async make(reaper: Reaper, start: Start, copy: ProjectCopy, versions: CodeVersions): Promise<BasePaths> {
    const commands = [start.command ?? "", ...Object.values(start.beside), ...stepsOf(start)];
    const programs = programsOf(commands.map(withValues), copy.directory, start.env["PATH"]);
    const text = [...commands, programs.scripts, ...Object.values(start.env)].join("\n");
    const names = [...text.matchAll(VARIABLE)].map(([, name]) => name);
    const isRead = (name: string): boolean => names.includes(name) && isLasting(name) && name !== "HOME";
    const read = Object.fromEntries(Object.entries(ownEnvironment()).filter(([name]) => isRead(name)));
    const moves = new Map([[versions.changes.root, versions.baseRoot]]);
    for (const one of outsideCopiesIn([text, ...Object.values(read)].join("\n"), versions))
      moves.set(one.folder, copyForBase(one, withoutLinks(await reaper.makeDirectory("idemproof-outside-")), versions));
    const own = packageFoldersIn(versions.changes.root).filter((one) => existsSync(join(one, "pyvenv.cfg")));
    const found = orElse(() => pythonPackagesOf(programs, copy, own.length > 0), []);
    const places = [...own, ...(copy.venv ? [copy.venv] : []), ...found];
    const roots = places.length > 0 ? pythonRoots(places, copy.copied, versions) : rootsOfChangedPackages(versions);
    const python = roots.map((root) => join(versions.baseRoot, root));
    return new BasePaths(moves, python, read, copy);
  }

  /** Rewrites each absolute path in `value` that leads to the branch's code. */
  moved<Value>(value: Value): Value {
    const pattern = pathPattern([...this.#moves.keys()]);
    return withTexts(value, (text) => text.replace(pattern, (path) => this.#moves.get(path) ?? path));
  }

  /** A `PYTHONPATH` in `start.env` or in a command hides that of the shell, so it needs the folders of the base too. */
  withSearchPath(start: Start): Start {
    if (this.python.length === 0) return start;
    const kept = withTexts(start, (text) => text.replace(/(?<=^|[\s;&|(])PYTHONPATH=/g, '$&"$$PYTHONPATH":'));
    return { ...kept, env: "PYTHONPATH" in start.env ? this.#withPython(start.env) : start.env };
  }

  /** The programs and files that the steps of the base name. */
  namedBy(start: Start, directory: string): readonly string[] {
    return programsOf(stepsOf(start).map(withValues), directory, start.env["PATH"]).paths;
  }

  #withPython(variables: Variables): Variables {
    if (this.python.length === 0) return variables;
    return { ...variables, PYTHONPATH: [variables["PYTHONPATH"], ...this.python].filter(Boolean).join(delimiter) };
  }
}

function withTexts<Value>(value: Value, change: (text: string) => string): Value {
  if (Array.isArray(value)) return value.map((one) => withTexts(one, change)) as Value;
  if (isMap(value)) return mapValues(value, (one) => withTexts(one, change)) as Value;
  return (typeof value === "string" ? change(value) : value) as Value;
}

function stepsOf(start: Start): readonly string[] {
  return [migrationOf(start)?.command, start.prepare, start.seed].filter((one) => one !== undefined);
}

function withValues(command: string): string {
  return command.replace(VARIABLE, (whole, name: string) => process.env[name] ?? whole);
}
