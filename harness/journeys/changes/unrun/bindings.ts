/** Finds the definition behind an expression such as `orders.save`, following imports. It checks no types. */
import { onceFor } from "../../../core/once-for.ts";
import { moduleNameOf } from "../import-graph.ts";
import { onceForFile } from "../project-code.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isCode, isPython } from "../syntax/languages.ts";
import {
  type CallSite,
  type Chain,
  isClass,
  nodesAround,
  nodesIn,
  nodesRunWith,
  type SyntaxNode,
  scopeOf,
} from "../syntax/syntax-node.ts";
import { COMMON_METHOD, methodOf, receiversOf } from "./seen-calls.ts";

interface Binding {
  /** The code that declares the name: a definition, a function with that parameter, or an import of a library. */
  readonly node: SyntaxNode;
  /** The members that follow the name, such as `policy` and `keyless` in `config.policy.keyless`. */
  readonly rest: Chain;
}

export const SELF = /^(this|self|cls)$/;

/** Finds the definition of an expression's first name, such as `config` in `config.fee`. Empty for a global name. */
export function bindingsOf(
  [name = "", ...rest]: Chain,
  user: SyntaxNode,
  evidence: Evidence,
  via: readonly SyntaxNode[] = [],
): readonly Binding[] {
  const scopes = nodesAround(user).filter((one) => one === scopeOf(one));
  const find = (word: string) =>
    scopes.map((scope) => declaredIn(scope).filter(({ names }) => names.includes(word))).find((all) => all.length > 0);
  return (find(name) ?? find("*") ?? []).flatMap((node) => {
    if (via.includes(node)) return [];
    const { files, name: imported } = evidence.imports.sourcesOf(node);
    if (node.kind !== "import" || files.length === 0) return { node, rest };
    // Parse only the files that may export the name, because an index file may re-export hundreds of files.
    const inFiles = (chain: Chain) =>
      files
        .filter((file) =>
          ["* from", "import *", "exports", chain[0] ?? ""].some((word) => evidence.code.textOf(file).includes(word)),
        )
        .flatMap((file) => bindingsOf(chain, evidence.code.treeOf(file), evidence, [...via, node]));
    if (node.names.includes("*")) return inFiles([name, ...rest]);
    // In CommonJS, an import of the whole module and an import of its default export give the same value.
    const ways = imported === "*" || imported === "default" ? [rest, ["default", ...rest]] : [[imported, ...rest]];
    const found = ways.flatMap(inFiles);
    return found.length > 0 ? found : { node, rest };
  });
}

const declaredIn = onceFor((scope: SyntaxNode) =>
  nodesRunWith(scope).filter(({ kind, names }) => kind !== "member" && names.length > 0),
);

/** The functions of the project that a call may run. */
export function functionsCalled(site: CallSite, evidence: Evidence): readonly SyntaxNode[] {
  const { chain, node: user } = site;
  const bindings = bindingsOf(chain, user, evidence).filter(({ node }) => node.kind === "definition");
  const defined = bindings.flatMap(({ node, rest }) => {
    if (rest.length === 0)
      return isClass(node) ? ["constructor", "__init__"].flatMap((one) => methodsOf(node, one)) : node;
    const makers = node.calls.flatMap((one) => bindingsOf(one, node, evidence)).map((one) => one.node);
    return [node, ...makers].flatMap((one) => methodsOf(one, methodOf(site)));
  });
  const isOwn = chain.length === 2 && SELF.test(chain[0] ?? "");
  const found = isOwn ? inheritedMethods(site, evidence) : defined;
  return (found.length > 0 || chain.length < 2 ? found : guessedMethods(site, evidence)).flatMap(({ children }) =>
    children.filter(({ kind }) => kind === "function"),
  );
}

function methodsOf(owner: SyntaxNode, name: string): readonly SyntaxNode[] {
  return nodesIn(owner).filter(({ kind, names }) => kind === "member" && names[0] === name);
}

/** The method that `this.save()` calls, in the call's class or object, or else in the nearest parent that has it. */
function inheritedMethods(site: CallSite, evidence: Evidence): readonly SyntaxNode[] {
  const method = nodesAround(scopeOf(site.node)).find(({ kind }) => kind === "member");
  const owners = new Set([method?.parent?.parent ?? []].flat());
  for (const owner of owners) {
    const found = methodsOf(owner, methodOf(site));
    if (found.length > 0) return found;
    for (const chain of owner.uses)
      for (const { node } of bindingsOf(chain, owner, evidence)) if (isClass(node)) owners.add(node);
  }
  return [];
}

/**
 * The class of an injected object is unknown, so guess it from the object's name. For `orders.save()`, look for the
 * method `save` in a class or a file named like `Orders`. An uncommon method that is defined only once always matches.
 */
function guessedMethods(site: CallSite, evidence: Evidence): readonly SyntaxNode[] {
  const [name, receivers] = [methodOf(site), receiversOf(site).map(stemOf)];
  const isAlike = (owner = ""): boolean =>
    stemOf(owner) !== "" && receivers.some((one) => one.includes(stemOf(owner)) || stemOf(owner).includes(one));
  const files = (definersOf(evidence).get(name) ?? []).filter((file) => isPython(file) === isPython(site.node.file));
  const isRare = files.length === 1 && !COMMON_METHOD.test(name);
  const mayHave = (file: string): boolean =>
    isRare || isAlike(moduleNameOf(file)) || classesOf(evidence)(file).some(isAlike);
  const methods = files.filter(mayHave).flatMap((file) => methodsOf(evidence.code.treeOf(file), name));
  const meant = methods.filter(
    (one) => isAlike(nodesAround(one).find(isClass)?.names[0]) || isAlike(moduleNameOf(one.file)),
  );
  return meant.length === 0 && isRare && methods.length === 1 ? methods : meant;
}

const METHOD =
  /^[ \t]+(?:(?:async|static|public|private|protected|override|def) )*([\w$]+)(?:[(<].*[({:,]$|\(.*\) ?[{:]| ?[=:] (?:async )?\()/gm;

/** Maps the name of each method to the service's files whose text seems to define it. */
const definersOf = onceFor(({ code, serviceFiles }: Evidence): ReadonlyMap<string, readonly string[]> => {
  const found = new Map<string, string[]>();
  for (const file of [...serviceFiles].filter(isCode))
    for (const name of new Set([...code.textOf(file).matchAll(METHOD)].map(([, one = ""]) => one)))
      if (!found.get(name)?.push(file)) found.set(name, [file]);
  return found;
});

const classesOf = onceFor(({ code }: Evidence) =>
  onceForFile((file): readonly string[] => code.textOf(file).match(/(?<=\bclass )\w+/g) ?? []),
);

function stemOf(name: string): string {
  return name.toLowerCase().replace(/[^a-z]|s\b/g, "");
}
