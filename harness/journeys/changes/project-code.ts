/** The code of a repository, and how it has changed. Each file is parsed when it is first needed. */
import { posix } from "node:path";
import { type Changes, UNREADABLE } from "./git-changes.ts";
import { type Edit, editsBetween } from "./syntax/edits.ts";
import { isCode, nodesOf } from "./syntax/languages.ts";
import { fileNode, nodesIn, type SyntaxNode } from "./syntax/syntax-node.ts";

/** Larger source files are not parsed. They are usually generated, and parsing one would take seconds. */
const FILE_CHARACTERS_MAX = 300_000;
/** The limit on changed code to parse, for old and new versions together. This much takes about two seconds. */
const CHANGED_CHARACTERS_MAX = 2_000_000;
const MANIFEST = /(^|\/)(package\.json|pyproject\.toml|setup\.py|requirements\.txt|Pipfile|Dockerfile)$/;

export class ProjectCode {
  readonly changes: Changes;
  /** The source files in JavaScript, TypeScript, and Python. */
  readonly files: readonly string[];
  /** The folders that have a manifest, such as `package.json`. */
  readonly packages: ReadonlySet<string>;
  readonly textOf = onceForFile((file) => this.changes.textOf(file) ?? "");
  readonly treeOf = onceForFile((file) => this.#parsed(file, this.textOf(file)));
  readonly oldTreeOf = onceForFile((file) => this.#parsed(file, this.changes.oldTextOf(file) ?? ""));
  readonly nodesOf = onceForFile((file) => nodesIn(this.treeOf(file)));
  readonly editsOf = onceForFile((file): readonly Edit[] => editsBetween(this.oldTreeOf(file), this.treeOf(file)));
  readonly #unparsed = new Set<string>();

  /** If the changes are too large to parse them all, the files for which `goesFirst` holds are preferred. */
  constructor(changes: Changes, goesFirst = (_file: string): boolean => true) {
    this.changes = changes;
    this.files = changes.files.filter(
      (file) => isCode(file) && !/(^|\/)node_modules\/|\.(min\.js|d\.[cm]?ts)$/.test(file),
    );
    this.packages = new Set(changes.files.filter((file) => MANIFEST.test(file)).map(posix.dirname));
    let left = CHANGED_CHARACTERS_MAX;
    for (const file of changes.changed.filter(isCode).sort((a, b) => Number(goesFirst(b)) - Number(goesFirst(a)))) {
      const sizes = [this.textOf(file).length, changes.oldTextOf(file)?.length ?? 0] as const;
      if (Math.max(...sizes) > FILE_CHARACTERS_MAX || sizes[0] + sizes[1] > left) this.#unparsed.add(file);
      else left -= sizes[0] + sizes[1];
    }
  }

  /** Whether both versions of a changed file could be parsed. Otherwise its edits are unknown. */
  isUnderstood(file: string): boolean {
    return !this.treeOf(file).hasErrors && !this.oldTreeOf(file).hasErrors;
  }

  /** The innermost folder around a path that has a manifest, or `.` for the repository's root. */
  packageOf(path: string): string {
    const folder = posix.dirname(path);
    return folder === path || this.packages.has(folder) ? folder : this.packageOf(folder);
  }

  #parsed(file: string, text: string): SyntaxNode {
    const isSkipped = text === UNREADABLE || text.length > FILE_CHARACTERS_MAX || this.#unparsed.has(file);
    return isSkipped ? { ...fileNode(file, text), hasErrors: true } : nodesOf(file, text);
  }
}

export function onceForFile<Value>(compute: (file: string) => Value): (file: string) => Value {
  const known = new Map<string, Value>();
  return (file) => {
    if (!known.has(file)) known.set(file, compute(file));
    return known.get(file) as Value;
  };
}
