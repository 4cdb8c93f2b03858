/**
 * Finds the calls that were added to the source code since the Git merge base. A call does not count as added if it has
 * only moved, if only its arguments have changed, or if the function that it calls was renamed.
 */
import { grouped } from "../../../core/grouped.ts";
import { LineStarts } from "../../../core/line-starts.ts";
import type { WatchedCall } from "../../../model/target/selection.ts";
import { onceForFile, type ProjectCode } from "../project-code.ts";
import { isLogger } from "../reach/roles.ts";
import { type CallSite, nodesIn, type SyntaxNode, scopeOf } from "../syntax/syntax-node.ts";
import { functionNameOf } from "./block-names.ts";
import { sqlIn } from "./sql-texts.ts";

const START_CHARACTERS = 3;
/** V8 needs minutes for thousands of breakpoints in one function. The report lists a file that exceeds this limit. */
const WATCHED_IN_FUNCTION_MAX = 200;
/**
 * Matches a string literal, or a variable whose name begins in lower case. It does not match property names (`.total`),
 * object keys (`total:`), or named arguments (`total=`).
 */
const TEXT_OR_VARIABLE = /(["'`])(?:\\.|(?!\1)[^\\])*\1|(?<![.\w$])[a-z_$][\w$]*(?![\w$]|\s*(?::|=(?![=>])))/g;

export class AddedCalls {
  /** The calls in the new or edited code of functions. A call's index in this list is its id. */
  readonly edited: readonly CallSite[];
  readonly #removed: readonly CallSite[];
  readonly #watched: readonly CallSite[];
  readonly #code: ProjectCode;
  /** The names that only the old or only the new code defines. They include both names of a renamed function. */
  readonly #renamed: ReadonlySet<string>;

  constructor(code: ProjectCode, files: readonly string[]) {
    const edits = files.filter((file) => code.isUnderstood(file)).flatMap(code.editsOf);
    this.#code = code;
    const sites = edits.flatMap(({ kind, node }) => (kind === "removed" ? [] : sitesIn(node, kind === "added")));
    const byFunction = [...grouped(sites, ({ node }) => scopeOf(node)).values()];
    this.#watched = byFunction.flatMap((all) => all.slice(0, WATCHED_IN_FUNCTION_MAX));
    this.edited = [...this.#watched, ...byFunction.flatMap((all) => all.slice(WATCHED_IN_FUNCTION_MAX))];
    const defined = (wanted: string) =>
      new Set(
        edits
          .flatMap(({ kind, node }) => (kind === wanted ? nodesIn(node) : []))
          .flatMap(({ defines, names }) => (defines ? names : [])),
      );
    const [old, now] = [defined("removed"), defined("added")];
    this.#renamed = new Set([...old, ...now].filter((name) => old.has(name) !== now.has(name)));
    this.#removed = edits.flatMap(({ kind, node, was }) =>
      kind === "removed" ? sitesIn(node, true) : was ? sitesIn(was, false) : [],
    );
  }

  get watched(): readonly WatchedCall[] {
    const linesOf = onceForFile((file) => new LineStarts(this.#code.textOf(file)));
    return this.#watched.map(({ node: { file }, from, calleeTo }) => {
      const [text, starts] = [this.#code.textOf(file), linesOf(file)];
      const at = (offset: number) =>
        [starts.lineOf(offset), offset - starts.offsetOf(starts.lineOf(offset), 0)] as const;
      return { file, from: at(from), to: at(calleeTo), start: text.slice(from, from + START_CHARACTERS).trimEnd() };
    });
  }

  /**
   * Lists the added calls that never ran, except in the `ignored` files. A call is added if it has no match in the old
   * code. Each old call can be matched only once, and calls that ran are matched first. So if an edit copies a call
   * into a new branch that never ran, the original takes the match, and the copy counts as added.
   */
  without(hasRun: (site: CallSite) => boolean, ignored: ReadonlySet<string>): readonly CallSite[] {
    const oldTextOf = onceForFile((file) => this.#code.changes.oldTextOf(file) ?? "");
    const counts = ({ node }: CallSite): boolean => !ignored.has(node.file);
    const [edited, unpaired] = [this.edited.filter(counts), new Set(this.#removed.filter(counts))];
    const unpairedAmong = (sites: readonly CallSite[], keyOf: typeof movedKeyOf): readonly CallSite[] => {
      const groups = grouped([...unpaired], (one) => keyOf(one, oldTextOf(one.node.file)));
      const byKey = new Map([...groups].map(([key, all]) => [key, all.toReversed()]));
      return sites.filter((site) => {
        const old = byKey.get(keyOf(site, this.#code.textOf(site.node.file)))?.pop();
        return old === undefined || !unpaired.delete(old);
      });
    };
    const [ran, others] = [edited.filter(hasRun), edited.filter((one) => !hasRun(one))];
    const withoutRenamed = (keyOf: typeof movedKeyOf) => (site: CallSite, text: string) =>
      keyOf(site, text).replace(/[\w$]+/g, (word) => (this.#renamed.has(word) ? "_" : word));
    const exact = [movedKeyOf, editedKeyOf, reshapedKeyOf];
    const keys = [...exact, ...exact.map(withoutRenamed)];
    keys.reduce(unpairedAmong, ran);
    return keys.reduce(unpairedAmong, others);
  }
}

function sitesIn(node: SyntaxNode, isWhole: boolean): readonly CallSite[] {
  // The top level of a file runs when the file is loaded, so its calls need no watching.
  const nodes = (isWhole ? nodesIn(node) : [node]).filter((one) => scopeOf(one).kind !== "file");
  return nodes.flatMap(({ sites }) => sites).filter(({ chain }) => !isLogger(chain));
}

/** Returns a key for matching an old call with a new call. The key ignores the position, whitespace, and quotes. */
function movedKeyOf({ from, to }: CallSite, text: string): string {
  return text
    .slice(from, to)
    .replace(/[\s"'`,;]+/g, " ")
    .replace(/ (?![\w$])|(?<![\w$]) /g, "");
}

/**
 * Returns a key that stays equal when only the arguments of a call change. The key consists of the enclosing
 * function, the called method, and the tables that the call's SQL writes.
 */
function editedKeyOf({ node, chain, from, to }: CallSite, text: string): string {
  return JSON.stringify([functionNameOf(node) ?? node.file, chain.at(-1), sqlIn(text.slice(from, to))]);
}

/**
 * Returns a key for matching a call that has moved to another function, where its variables have other names. If the
 * first argument is a URL or an SQL statement, the key consists only of that argument and the called method.
 */
function reshapedKeyOf({ chain, from, calleeTo, to }: CallSite, text: string): string {
  const [, , first = ""] = /^\s*\(\s*\w?(["'`])(.*?)\1\s*[,)]/.exec(text.slice(calleeTo, to)) ?? [];
  if (/\/\w|\s/.test(first)) return `${chain.at(-1)} to ${first}`;
  const shape = text.slice(from, to).replace(TEXT_OR_VARIABLE, (found) => (/^["'`]/.test(found) ? found : "_"));
  return `${chain.at(-1)} ${shape.replace(/[\s"'`,;]/g, "")}`;
}
