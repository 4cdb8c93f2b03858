/** Finds the code that uses a name. It does not check types, so it may find too much. */

import { onceFor } from "../../core/once-for.ts";
import { moduleNameOf, type ProjectCode } from "../project-code.ts";
import { declaredRoutesOf, methodsAmong } from "../syntax/declared-routes.ts";
import { isPython } from "../syntax/languages.ts";
import { type Chain, ownerOf, type Piece, piecesAround, piecesIn, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import type { Importers } from "./importers.ts";

export class References {
  readonly #code: ProjectCode;
  readonly #importers: Importers;

  /** Only the files in `importers.files` are searched, such as the files that the service may run. */
  constructor(code: ProjectCode, importers: Importers) {
    this.#code = code;
    this.#importers = importers;
  }

  /**
   * Lists the code that uses a definition or an import. If `member` is given, such as `fee` for the definition
   * `config`, it omits code that reads only other members, such as `config.port`.
   */
  usersOf(definition: Piece, member?: string): readonly Piece[] {
    return member === undefined ? this.#allUsersOf(definition) : this.#search(definition, member);
  }

  readonly #allUsersOf = onceFor((definition: Piece) => this.#search(definition, undefined));

  #search(definition: Piece, member: string | undefined): readonly Piece[] {
    const [named, users] = [new Set([definition]), new Set<Piece>()];
    for (const one of named) {
      const scope = scopeOf(one);
      for (const name of one.names) {
        const far = scope.kind === "file" ? this.#usersInOtherFiles(one, name, member) : [];
        for (const user of [...usersIn(scope, name, member), ...far])
          (user.kind === "import" ? named : users).add(user);
      }
    }
    return [...users].filter((user) => !piecesAround(user).includes(definition));
  }

  /**
   * Lists the code that reads a class or object member, such as `.total`. It matches by name only, so it may also find
   * the `.total` of another class. If several members share the name, `near` reduces such false matches: it keeps only
   * the member's own file, and the files that mention its class or its file.
   */
  usersOfMember(member: Piece, where: "near" | "anywhere"): readonly Piece[] {
    return this.#memberUsers(member)[where];
  }

  readonly #memberUsers = onceFor((member: Piece) => {
    const [name = ""] = member.names;
    const pieces = this.mentionsOf(name, member.file);
    const isUnique = pieces.every((one) => one === member || one.kind !== "member" || one.names[0] !== name);
    const words = [...(ownerOf(member)?.names.slice(0, 1) ?? []), moduleNameOf(member.file)];
    const isNear = ({ file }: Piece): boolean =>
      file === member.file || words.some((word) => this.#code.textOf(file).includes(word));
    const anywhere = pieces.filter((one) => readsMember(one, name) && !piecesAround(one).includes(member));
    return { anywhere, near: isUnique ? anywhere : anywhere.filter(isNear) };
  });

  /**
   * Lists the code that reads the field `name` of the class `owner`. It searches the file of that class, and the files
   * that mention the class or its file.
   */
  usersOfField(name: string, owner: Piece): readonly Piece[] {
    const words = [...owner.names.slice(0, 1), moduleNameOf(owner.file)];
    const isNear = ({ file }: Piece): boolean =>
      file === owner.file || words.some((word) => this.#code.textOf(file).includes(word));
    return this.mentionsOf(name, owner.file).filter((one) => readsMember(one, name) && isNear(one));
  }

  /** Lists all syntax nodes of each file that contains `word` and is in the same language as the file `like`. */
  mentionsOf(word: string, like: string): readonly Piece[] {
    return this.#filesWith(word, like).flatMap((file) => this.#code.piecesOf(file));
  }

  usersOfFile(file: string): readonly Piece[] {
    return this.#importers.of(file).filter((one) => this.#importers.mayRun(one.file));
  }

  /**
   * Finds the definition or the imported file that `name` refers to in the code `user`. Returns an empty list if the
   * name comes from a library.
   */
  meaningsOf(name: string, user: Piece): readonly Piece[] {
    const scopes = piecesAround(user).filter((one) => one === scopeOf(one));
    const found = scopes.map((scope) => definitionsIn(scope, name)).find((all) => all.length > 0) ?? [];
    return found.flatMap((one) => {
      if (one.kind !== "import") return one;
      const { files, name: imported } = this.#code.importsOf(one);
      return files.map(this.#code.treeOf).map((tree) => definitionsIn(tree, imported)[0] ?? tree);
    });
  }

  #usersInOtherFiles(definition: Piece, name: string, member: string | undefined): readonly Piece[] {
    const { file } = definition;
    const direct = this.usersOfFile(file).flatMap((one) => {
      const imported = this.#code.importsOf(one).name;
      if (one.kind !== "import" || imported === name || (name === "default" && imported === "*")) return one;
      return imported === "*" || imported === "default"
        ? one.names.flatMap((alias) => usersOfModule(one, alias, name))
        : [];
    });
    if (name === "default" || definition.kind === "import") return direct;
    // Also search all other files that contain the name. They may import it through `export *` or an unknown path
    // alias.
    const others = this.#filesWith(name, file).filter((one) => one !== file);
    return [...direct, ...others.flatMap((one) => this.#indirectUsers(one, name, member))];
  }

  #indirectUsers(file: string, name: string, member: string | undefined): readonly Piece[] {
    const [tree, pieces] = [this.#code.treeOf(file), this.#code.piecesOf(file)];
    const mayPassOn = (one: Piece): boolean =>
      this.#code.importsOf(one).files.every((source) => definitionsIn(this.#code.treeOf(source), name).length === 0);
    const imports = pieces.filter((one) => one.kind === "import" && mayPassOn(one));
    const modules = imports
      .filter((one) => this.#code.importsOf(one).name === "*" && this.#code.importsOf(one).files.length > 0)
      .flatMap(({ names }) => names);
    return [
      ...imports.filter(({ imported }) => imported === name),
      ...pieces.filter(({ uses }) =>
        uses.some(([root = "", ...members]) => modules.includes(root) && members.includes(name)),
      ),
      ...pieces.filter(({ strings }) =>
        strings.some((text) => /^[\w.]+[.:](\w+)$/.exec(text)?.[1] === name && isPython(file)),
      ),
      ...(definitionsIn(tree, "*").length > 0 && definitionsIn(tree, name).length === 0
        ? usersIn(tree, name, member)
        : []),
    ];
  }

  #filesWith(word: string, like: string): readonly string[] {
    const { files, mayRun } = this.#importers;
    return files.filter(
      (file) => isPython(file) === isPython(like) && this.#code.textOf(file).includes(word) && mayRun(file),
    );
  }
}

const allDefinitionsIn = onceFor((scope: Piece) =>
  piecesRunWith(scope).filter(({ kind }) => kind === "definition" || kind === "import"),
);

function definitionsIn(scope: Piece, name: string): readonly Piece[] {
  return allDefinitionsIn(scope).filter(({ names }) => names.includes(name));
}

function usersIn(scope: Piece, name: string, member: string | undefined): readonly Piece[] {
  const reads = (piece: Piece, chain: Chain): boolean =>
    chain[0] === name &&
    (member === undefined ||
      chain.length === 1 ||
      chain[1] === member ||
      (chain.length === 2 && isCalled(piece, chain)));
  return piecesIn(scope).filter((one) => one.uses.some((chain) => reads(one, chain)) && !isHidden(name, one, scope));
}

/** Whether a parameter or a local variable shadows the name. */
function isHidden(name: string, user: Piece, scope: Piece): boolean {
  const around = piecesAround(user.parent);
  // In Python, an assignment in a function may set a global variable, so it does not count as shadowing.
  const hasLocal = ({ children }: Piece): boolean =>
    !isPython(user.file) && children.some((one) => one.kind === "definition" && one.names.includes(name));
  return (
    user !== scope &&
    around
      .slice(0, around.indexOf(scope))
      .some((one) => one.kind === "function" && (one.names.includes(name) || hasLocal(one)))
  );
}

/**
 * Finds uses such as `orders.ship` after `import * as orders`, where `alias` is `orders` and `name` is `ship`. Code
 * that passes on the whole module, as in `register(orders)`, also counts as a use.
 */
function usersOfModule(imported: Piece, alias: string, name: string): readonly Piece[] {
  const reads = (chain: Chain): boolean =>
    chain[0] === alias && (chain.includes(name, 1) || (chain.length === 1 && imported.imported !== "default"));
  return usersIn(scopeOf(imported), alias, undefined).filter(({ uses }) => uses.some(reads));
}

function readsMember(piece: Piece, name: string): boolean {
  const chains = piece.uses.filter((chain) => chain.includes(name, 1));
  // Ignore a call such as `router.delete(…)`: it declares a route, and does not call a method of the project.
  return chains.some(
    (chain) => !(methodsAmong([name]).length > 0 && declaredRoutesOf(piece) && isCalled(piece, chain)),
  );
}

function isCalled({ calls }: Piece, chain: Chain): boolean {
  return calls.some((one) => one.join() === chain.join());
}
