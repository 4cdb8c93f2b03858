/** Keeps the result of a migration for later runs, until its inputs change. */

import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { escaped } from "../../core/escaped.ts";
import { messageOf } from "../../core/fail.ts";
import { mapValues } from "../../core/map-values.ts";
import { orElse } from "../../core/or-else.ts";
import { withUserPaths } from "../../core/user-paths.ts";
import { warn } from "../../core/warning.ts";
import { migrationOf, templatesOf } from "../../model/target/target-start.ts";
import { isByproduct } from "../inputs/byproducts.ts";
import { outsideInputsOf, packageFoldersAmong } from "../inputs/outside-inputs.ts";
import {
  changedVariable,
  shortVariableDigests,
  type VariableDigests,
  variableDigests,
} from "../inputs/shell-variables.ts";
import { digestOfIdemproof, digestsOfTree, type PartDigest, type Tree } from "../inputs/tree-digests.ts";
import type { Reaper } from "../process/reaper.ts";
import { type ProjectCopy, variablesInCopy } from "../sandbox/project-copy.ts";
import { sayOnce } from "../sandbox/say-once.ts";
import { ARCHIVES_MAX, cachedFileOf, hasArchives, isUnpacked, pack, writeNote } from "./archives.ts";
import {
  changedInputs,
  changesInWords,
  type Digests,
  marksOf,
  type Noted,
  notedIn,
  shownInput,
} from "./changed-inputs.ts";
import { type CopyEntries, entriesIn } from "./copy-entries.ts";
import { digestsOfInputs } from "./inputs.ts";
import { cacheScope, withoutRoot, withRoot } from "./portable-inputs.ts";
import {
  type CopyUse,
  hasProjectChanges,
  logOf,
  type MigrationOptions,
  makeStateFolder,
  partsOf,
} from "./saved-state.ts";
import {
  changedSince,
  digestsOfOutside,
  digestsOfUsed,
  type UsedInputs,
  usedInputsOf,
  withPaths,
} from "./used-inputs.ts";

/**
 * A migration's inputs are detected for caching only if it takes at least this long. Otherwise the search is not worth
 * its cost.
 */
const SLOW_MS = 2_000;

/**
 * Matches `NAME=value` for variables that affect requests, but rarely the database schema: a secret, a rate limit, the
 * address of a mock, or a port.
 */
const OF_REQUESTS = /^\w*(SECRET|KEY|TOKEN|RATE_?LIMIT\w*)=|=.*\$\{(dependency|port|sharedPort)\b/;

/** The name of a mock does not count, because the migration sees only an address that differs in each run. */
function comparable(env: object): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(env).map(([name, value]) => [
      name,
      withUserPaths(String(value)).replaceAll(/(?<=\$\{dependency)\.\w+/g, ""),
    ]),
  );
}

const INPUTS_ADVICE = ". With start.migrate.inputs, only the files that you name count";

interface NotedUse extends Noted, UsedInputs {
  readonly outsideMarks: Digests;
}

export class MigrationCache {
  readonly #reaper: Reaper;
  readonly #options: MigrationOptions;
  readonly #command: string;
  /**
   * The inputs that the target file names. Without them, the inputs are the files that the migration reads in the
   * project's copy.
   */
  readonly #inputs: readonly string[] | undefined;
  readonly #before: CopyEntries | undefined;
  readonly #scope = cacheScope();
  #archiveOfInputs: string | undefined;
  #changedVariable: string | undefined;
  /** The inputs that differ from those of an earlier migration. */
  #changed: readonly string[] = [];

  /** Create the cache before the migration command runs. */
  constructor(reaper: Reaper, options: MigrationOptions, command: string) {
    this.#reaper = reaper;
    this.#options = options;
    this.#command = command;
    this.#inputs = migrationOf(options.start)?.inputs;
    this.#before = options.sandbox?.copy ? entriesIn(options.sandbox.copy.base, true) : undefined;
  }

  /** Call this method after the command. Returns undefined if the project was not copied. */
  useOfCopy(): CopyUse | undefined {
    const base = this.#options.sandbox?.copy?.base;
    return base && this.#before ? { before: this.#before, after: entriesIn(base) } : undefined;
  }

  /** Resolves to the folder with the saved state, or to null if no earlier run had these inputs. */
  async find(): Promise<string | null> {
    if (!this.#isWanted) return null;
    const archive = await this.#archiveBefore();
    const folder = archive && (await makeStateFolder(this.#reaper));
    if (!archive || !folder || !(await isUnpacked(this.#reaper, archive, folder, logOf(this.#options)))) {
      await this.#sayWhyAgain();
      return null;
    }
    this.#options.onStep(`the migration is reused. To run it again, delete ${dirname(archive)}`);
    return folder;
  }

  /** Stores the result. A failure is only a warning, because it costs nothing but time. */
  async keep(folder: string, use: CopyUse | undefined, tookMs: number): Promise<void> {
    const { sandbox, signal } = this.#options;
    if (!this.#isWanted) return;
    try {
      let archive: string | undefined;
      if (this.#inputs) archive = await this.#unchangedArchive(this.#inputs, folder);
      else if (use && sandbox?.copy && tookMs >= SLOW_MS) archive = await this.#archiveAfter(use, sandbox.copy, folder);
      if (archive !== undefined) await pack(this.#reaper, archive, folder, logOf(this.#options));
    } catch (error) {
      signal.throwIfAborted();
      warn(`the result of the migration is not cached: ${messageOf(error)}`);
    }
  }

  async #sayWhyAgain(): Promise<void> {
    const copy = this.#options.sandbox?.copy;
    const directory = withUserPaths(copy?.directory ?? this.#options.directory);
    const note = this.#noteOfProject;
    // Say nothing if the archives under this target name belong to another project.
    if ((!existsSync(note) && this.#scope === undefined) || !(await hasArchives(dirname(note)))) return;
    const say = (reason: string) => sayOnce(escaped(`the migration runs again, because ${reason}`));
    const changed = this.#changed.map((name) => shownInput(name, directory, withUserPaths(copy?.root ?? directory)));
    if (this.#changedVariable !== undefined)
      say(`it may read the variable ${this.#changedVariable}, which has changed in your shell`);
    else if (changed.length > 0) say(changesInWords(changed) + (this.#inputs ? "" : INPUTS_ADVICE));
    else this.#options.onStep("the migration runs again, because a key of `start`, the date, or Idemproof has changed");
  }

  get #isWanted(): boolean {
    return this.#options.start.cache !== false && partsOf(this.#reaper, this.#options).length > 0;
  }

  async #archiveBefore(): Promise<string | undefined> {
    if (this.#inputs) {
      const digests = await digestsOfInputs(this.#options.directory, this.#inputs);
      const [last] = await notedIn<Noted>(this.#noteOfNamedInputs);
      if (last) this.#changed = changedInputs(last.marks, digests);
      this.#archiveOfInputs = this.#archiveFor(digests);
      return this.#archiveOfInputs;
    }
    const copy = this.#options.sandbox?.copy;
    if (!copy) return undefined;
    const { start, triedVariables = [] } = this.#options;
    for (const env of [start.env, ...triedVariables])
      for (const noted of await notedIn<NotedUse>(this.#noteOfInputs(copy, env))) {
        // Treat a missing input or a damaged note as a cache miss.
        const archive = orElse(() => this.#archiveOfNote(noted, copy, env), undefined);
        if (archive !== undefined) return archive;
      }
    return undefined;
  }

  #archiveOfNote(noted: NotedUse, copy: ProjectCopy, env: object): string | undefined {
    if (noted.onlyAt !== undefined && noted.onlyAt !== withUserPaths(copy.root)) return undefined;
    const used = withPaths(noted, (path) => withRoot(path, copy.root));
    const own = digestsOfUsed(used, this.#before ?? new Map(), copy.root);
    if (this.#differs(noted.marks, own)) return undefined;
    const { trees, digests } = this.#outsideInputs(used, copy);
    const outside = digestsOfOutside(digests, copy.root);
    const archive = this.#archiveOfUsed(used, [own, outside], copy, env);
    if (this.#differs(noted.outsideMarks, outside) || !existsSync(archive)) return undefined;
    const code = {
      settings: JSON.stringify([this.#command, this.#options.start.files, this.#options.start.beside]),
      files: used.files,
      project: [...(this.#before ?? [])].flatMap(([path, { kind }]) =>
        kind === "file" && !isByproduct(path) ? path : [],
      ),
      trees,
    };
    const { start, isFirstLook } = this.#options;
    const counted = Object.entries(start.env).filter(
      ([name, value]) => !isFirstLook || name in env || !OF_REQUESTS.test(`${name}=${value}`),
    );
    if (changedVariable(comparable(env), comparable(Object.fromEntries(counted)), code) !== undefined) return undefined;
    this.#changedVariable = used.variables && changedVariable(used.variables, this.#variables, code);
    return this.#changedVariable === undefined ? archive : undefined;
  }

  /** Remembers the shortest list of changes, which is that since the most similar migration. */
  #differs(marks: Digests, now: Digests): boolean {
    const changed = changedInputs(marks, now);
    if (changed.length > 0 && changed.length < (this.#changed.length || Infinity)) this.#changed = changed;
    return changed.length > 0;
  }

  async #unchangedArchive(inputs: readonly string[], folder: string): Promise<string> {
    // Changed project files cannot be cached, because they may depend on more than `inputs`, as build output does.
    if (hasProjectChanges(folder))
      throw new Error("it changes files of the project. Remove `inputs`, or move that step to start.install");
    const digests = await digestsOfInputs(this.#options.directory, inputs);
    const archive = this.#archiveFor(digests);
    if (archive !== this.#archiveOfInputs) throw new Error("its inputs changed while it ran");
    await this.#note(this.#noteOfNamedInputs, { marks: marksOf(digests) });
    return archive;
  }

  async #archiveAfter(use: CopyUse, copy: ProjectCopy, folder: string): Promise<string> {
    const { start } = this.#options;
    const settings = [this.#command, ...Object.values(start.env), ...Object.values(templatesOf(start))];
    const searchPaths = [process.env["PYTHONPATH"], process.env["NODE_PATH"], process.env["CLASSPATH"]];
    const used = {
      ...usedInputsOf(use, copy, [...settings, ...searchPaths].join("\n")),
      ...(hasProjectChanges(folder) && { onlyAt: withUserPaths(copy.root) }),
      variables: this.#variables,
    };
    const { digests } = this.#outsideInputs(used, copy);
    const [own, outside] = [digestsOfUsed(used, use.before, copy.root), digestsOfOutside(digests, copy.root)];
    const changed = changedSince(used, digests, copy.beganMs);
    if (changed !== undefined) throw new Error(`its input ${changed} changed while it ran`);
    const portable = withPaths(used, (path) => withoutRoot(path, copy.root));
    const noted: NotedUse = { ...portable, marks: marksOf(own), outsideMarks: marksOf(outside) };
    await this.#note(this.#noteOfInputs(copy), noted);
    return this.#archiveOfUsed(used, [own, outside], copy);
  }

  /** The earlier entries stay, so that a branch and its merge base do not displace each other. */
  async #note(file: string, noted: Noted): Promise<void> {
    await writeNote(this.#reaper, file, [noted, ...(await notedIn(file))].slice(0, ARCHIVES_MAX));
    await writeNote(this.#reaper, this.#noteOfProject, true);
  }

  #archiveFor(digests: Digests): string {
    return cachedFileOf(this.#options.file.name, [...this.#settings(), digests]);
  }

  #archiveOfUsed(used: UsedInputs, digests: readonly Digests[], copy: ProjectCopy, env?: object): string {
    const note = basename(this.#noteOfInputs(copy, env));
    const sorted = digests.map((one) => Object.entries(one).sort());
    return cachedFileOf(this.#options.file.name, [note, used.onlyAt, used.variables, sorted]);
  }

  /** A package loads other packages from the user's folder, where the access times of the copy show nothing. So all count. */
  #outsideInputs(used: UsedInputs, copy: ProjectCopy): { trees: readonly Tree[]; digests: readonly PartDigest[] } {
    const { trees } = outsideInputsOf({
      ...copy,
      commands: [this.#command],
      start: this.#options.start,
      sources: used.files,
      packages: packageFoldersAmong([...(this.#before?.keys() ?? [])], copy),
      more: used.trees,
      comparesSources: false,
    });
    return { trees, digests: trees.flatMap((tree) => digestsOfTree(tree, copy.root)) };
  }

  /** The variables as the command gets them in a copy. Those of the merge base are then equal to the branch's. */
  get #variables(): VariableDigests {
    const [shell, copy] = [process.env as Record<string, string>, this.#options.sandbox?.copy];
    const env = mapValues(copy ? variablesInCopy(shell, copy) : shell, withUserPaths);
    if (this.#scope === undefined) return variableDigests("", env);
    // A shared cache moves between home folders, and other people may read it.
    const { HOME: _, ...others } = shortVariableDigests("", env);
    return others;
  }

  /**
   * The file that lists the inputs. Its key includes the date, because a migration may create rows or partitions for
   * today.
   */
  #noteOfInputs({ directory, root }: ProjectCopy, env?: object): string {
    const place = this.#scope === undefined ? [directory] : [withoutRoot(directory, root), this.#scope];
    const today = new Date().toISOString().slice(0, 10);
    const { file, start } = this.#options;
    return cachedFileOf(file.name, [...this.#settings(env), start.beside, ...place, today], "json");
  }

  get #noteOfNamedInputs(): string {
    return cachedFileOf(this.#options.file.name, [...this.#settings(), this.#inputs], "json");
  }

  /** A marker file that exists if the cache has ever held a result of this project. */
  get #noteOfProject(): string {
    const { file, directory, sandbox } = this.#options;
    return cachedFileOf(file.name, ["project", sandbox?.copy?.directory ?? directory], "json");
  }

  #settings(env: object = this.#options.start.env): readonly unknown[] {
    const { file, start, sandbox } = this.#options;
    const shellValues = [...this.#command.matchAll(/\$\{?(\w+)/g)].map(([, name = ""]) => process.env[name]);
    // Without `inputs`, the install command need not be in the key, because its output is among the used files.
    const install = this.#inputs && start.install;
    return [
      [
        this.#command,
        shellValues,
        install,
        comparable(env),
        start.files,
        start.skipMigrations,
        file.versions,
        Boolean(sandbox?.copy),
        digestOfIdemproof(),
      ],
      partsOf(this.#reaper, this.#options).map(({ name, madeFrom }) => [name, madeFrom]),
    ];
  }
}
