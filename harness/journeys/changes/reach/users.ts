/** Finds the code that uses a name, in the name's file and in the files that import it. It checks no types. */
import { grouped } from "../../../core/grouped.ts";
import { onceFor } from "../../../core/once-for.ts";
import type { ImportGraph } from "../import-graph.ts";
import { onceForFile, type ProjectCode } from "../project-code.ts";
import { type Chain, functionsIn, nodesAround, type SyntaxNode, scopeOf } from "../syntax/syntax-node.ts";

/** The limit on unchanged code to parse in the search for a name's uses. This much takes about a second. */
const SEARCHED_CHARACTERS_MAX = 500_000;
const INDEX = /(^|\/)(index\.\w+|__init__\.py)$/;
const CONSTRUCTOR = /^(constructor|__\w+__)$/;

export class Users {
  readonly #code: ProjectCode;
  readonly #imports: ImportGraph;
  readonly #directImportersOf: (file: string) => readonly string[];
  readonly #searched = new Set<string>();
  #left = SEARCHED_CHARACTERS_MAX;

  constructor(code: ProjectCode, imports: ImportGraph, directImportersOf: (file: string) => readonly string[]) {
    this.#code = code;
    this.#imports = imports;
    this.#directImportersOf = directImportersOf;
  }

  /** The service's files that import a file, directly or through index files. */
  readonly importersOf = onceForFile((file): readonly string[] => {
    const found = new Set(this.#directImportersOf(file));
    for (const one of found) if (INDEX.test(one)) for (const next of this.#directImportersOf(one)) found.add(next);
    return [...found].filter((one) => one !== file);
  });

  /** Finds the code that uses a definition, a member, or an import in the same file. */
  nearUsersOf(named: SyntaxNode): readonly SyntaxNode[] {
    return this.#usersIn(named.file, named);
  }

  /** Finds the uses in other files. `unsearched` lists the files that may have uses, but exceeded the parsing limit. */
  readonly farUsersOf = onceFor(
    (named: SyntaxNode): { users: readonly SyntaxNode[]; unsearched: readonly string[] } => {
      const isShared = named.kind === "member" || (named.kind === "definition" && scopeOf(named).kind === "file");
      const words = [...named.names, ...(isMethod(named) ? [] : (ownerOf(named)?.names ?? []))];
      const files = (isShared ? this.importersOf(named.file) : []).filter((file) =>
        words.some((word) => word === "default" || this.#code.textOf(file).includes(word)),
      );
      const searched = files.filter((file) => this.#maySearch(file));
      return {
        users: searched.flatMap((file) => this.#usersIn(file, named)),
        unsearched: files.filter((file) => !this.#searched.has(file)),
      };
    },
  );

  #maySearch(file: string): boolean {
    const { length } = this.#code.textOf(file);
    if (this.#searched.has(file) || length > this.#left) return this.#searched.has(file);
    this.#left -= length;
    return !this.#code.treeOf(file).hasErrors && Boolean(this.#searched.add(file));
  }

  #usersIn(file: string, named: SyntaxNode): readonly SyntaxNode[] {
    const owner = ownerOf(named);
    const byWord = this.#usesIn(file);
    const usesOf = (names: readonly string[]) => names.flatMap((name) => byWord.get(name) ?? []);
    const wholes = owner && !isMethod(named) ? this.#namesIn(file, owner) : [];
    const uses =
      named.kind === "member"
        ? [...usesOf(named.names).filter(({ at }) => at > 0), ...usesOf(wholes).filter(takesWhole)]
        : usesOf(this.#namesIn(file, named)).filter(({ at }) => at === 0 || file !== named.file);
    return [...new Set(uses.map(({ node }) => node))].filter((one) => !nodesAround(one).includes(named));
  }

  /** The names of a definition in a file, which may import it under another name. */
  #namesIn(file: string, { names, file: source }: SyntaxNode): readonly string[] {
    const isMeant = (one: SyntaxNode): boolean => {
      const { files, name } = this.#imports.sourcesOf(one);
      return name === "*" || name === "default"
        ? names.includes("default") && files.includes(source)
        : names.includes(name);
    };
    const imports = file === source ? [] : this.#code.nodesOf(file).filter(({ kind }) => kind === "import");
    const aliases = imports.filter(({ imported = "" }) => names.includes(imported) || names.includes("default"));
    return [...names, ...aliases.filter(isMeant).flatMap((one) => one.names)];
  }

  readonly #usesIn = onceForFile((file) => {
    const chains = this.#code.nodesOf(file).flatMap((node) => node.uses.map((chain) => ({ node, chain })));
    const uses = chains.flatMap(({ node, chain }) => chain.map((word, at) => ({ node, chain, word, at })));
    return grouped(uses, ({ word }) => word);
  });
}

/**
 * Finds the named node through which other code reaches `node`, such as an import, a method, a field of a class, or an
 * entry of a constant. It skips the functions nested in `scope`, because no other code sees their variables.
 */
export function namedAround(node: SyntaxNode, scope: SyntaxNode): SyntaxNode | undefined {
  const named = outsideFunctions(node, scope).filter(({ names }) => names.length > 0);
  return named.findLast(isMethod) ?? named[1] ?? named[0];
}

/** Lists the nodes from `scope` down to `node`, without `scope`. Starts below the innermost nested function, if any. */
export function outsideFunctions(node: SyntaxNode, scope: SyntaxNode): readonly SyntaxNode[] {
  const around = nodesAround(node);
  const inside = around.slice(0, around.indexOf(scope));
  return inside.slice(inside.findLastIndex(({ kind }) => kind === "function") + 1).reverse();
}

function isMethod(node: SyntaxNode): boolean {
  const hasFunction = node.defines === "function" || (node.calls.length > 0 && functionsIn(node).length > 0);
  return node.kind === "member" && hasFunction && !CONSTRUCTOR.test(node.names[0] ?? "");
}

function ownerOf(named: SyntaxNode): SyntaxNode | undefined {
  return named.kind === "member" ? nodesAround(named).find(({ kind }) => kind === "definition") : undefined;
}

/** Whether code uses an object as a whole, as in `load(config)` or `schema.parse()`, and not a single entry of it. */
function takesWhole({ node, chain, at }: { node: SyntaxNode; chain: Chain; at: number }): boolean {
  return at === chain.length - 1 || (at === chain.length - 2 && node.calls.some((one) => `${one}` === `${chain}`));
}
