/** Keeps the result of a migration for later runs, until its inputs change. */

import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { escaped } from "../../core/escaped.ts";
import { messageOf } from "../../core/fail.ts";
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
import type { ProjectCopy } from "../sandbox/project-copy.ts";
import { sayOnce } from "../sandbox/say-once.ts";
import { cachedFileOf, hasArchives, isUnpacked, pack, readNote, writeNote } from "./archives.ts";
import { type CopyEntries, entriesIn } from "./copy-entries.ts";
import { digestOfInputs } from "./inputs.ts";
import { cacheScope, withoutRoot, withRoot } from "./portable-inputs.ts";
import {
  type CopyUse,
  hasProjectChanges,
  logOf,
  type MigrationOptions,
  makeStateFolder,
  partsOf,
} from "./saved-state.ts";
import { changedSince, digestsOfUsed, type UsedInputs, usedInputsOf, withPaths } from "./used-inputs.ts";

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
    Object.entries(env).map(([name, value]) => [name, String(value).replaceAll(/(?<=\$\{dependency)\.\w+/g, "")]),
  );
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
    if (this.#inputs || !copy) return;
    const note = this.#noteOfInputs(copy);
    // Say nothing if the archives under this target name belong to another project.
    if (!existsSync(this.#noteOfProject(copy)) && this.#scope === undefined) return;
    const reason =
      this.#changedVariable !== undefined
        ? `it may read the variable ${escaped(this.#changedVariable)}, which has changed in your shell`
        : existsSync(note)
          ? "a file or a package that it uses has changed"
          : "a key of `start`, the date, or Idemproof has changed";
    const advice = this.#scope === undefined ? "" : ". With start.migrate.inputs, only the files that you name count";
    // Usually a file has changed, which needs no action. So show that reason only as a progress step.
    const say = this.#changedVariable !== undefined || advice ? sayOnce : this.#options.onStep;
    if (await hasArchives(dirname(note))) say(`the migration runs again, because ${reason}${advice}`);
  }

  get #isWanted(): boolean {
    return this.#options.start.cache !== false && partsOf(this.#reaper, this.#options).length > 0;
  }

  async #archiveBefore(): Promise<string | undefined> {
    if (this.#inputs) {
      this.#archiveOfInputs = await this.#archiveFor(this.#inputs);
      return this.#archiveOfInputs;
    }
    const copy = this.#options.sandbox?.copy;
    if (!copy) return undefined;
    const { start, triedVariables = [] } = this.#options;
    for (const env of [start.env, ...triedVariables]) {
      // Treat a missing input or a damaged note as a cache miss.
      const archive = await this.#archiveOfNote(copy, env).catch(() => undefined);
      if (archive !== undefined) return archive;
    }
    return undefined;
  }

  async #archiveOfNote(copy: ProjectCopy, env: object): Promise<string | undefined> {
    const noted = (await readNote(this.#noteOfInputs(copy, env))) as UsedInputs | undefined;
    if (noted === undefined || (noted.onlyAt ?? copy.root) !== copy.root) return undefined;
    const used = withPaths(noted, (path) => withRoot(path, copy.root));
    const { trees, digests } = this.#outsideInputs(used, copy);
    const archive = this.#archiveOfUsed(used, digests, copy, env);
    if (!existsSync(archive)) return undefined;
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

  async #unchangedArchive(inputs: readonly string[], folder: string): Promise<string> {
    // Changed project files cannot be cached, because they may depend on more than `inputs`, as build output does.
    if (hasProjectChanges(folder))
      throw new Error("it changes files of the project. Remove `inputs`, or move that step to start.install");
    const archive = await this.#archiveFor(inputs);
    if (archive !== this.#archiveOfInputs) throw new Error("its inputs changed while it ran");
    return archive;
  }

  async #archiveAfter(use: CopyUse, copy: ProjectCopy, folder: string): Promise<string> {
    const { start } = this.#options;
    const settings = [this.#command, ...Object.values(start.env), ...Object.values(templatesOf(start))];
    const searchPaths = [process.env["PYTHONPATH"], process.env["NODE_PATH"], process.env["CLASSPATH"]];
    const used = {
      ...usedInputsOf(use, copy, [...settings, ...searchPaths].join("\n")),
      ...(hasProjectChanges(folder) && { onlyAt: copy.root }),
      variables: this.#variables,
    };
    const { digests } = this.#outsideInputs(used, copy);
    const archive = this.#archiveOfUsed(used, digests, copy);
    const changed = changedSince(used, digests, copy.beganMs);
    if (changed !== undefined) throw new Error(`its input ${changed} changed while it ran`);
    await writeNote(
      this.#reaper,
      this.#noteOfInputs(copy),
      withPaths(used, (path) => withoutRoot(path, copy.root)),
    );
    await writeNote(this.#reaper, this.#noteOfProject(copy), true);
    return archive;
  }

  async #archiveFor(inputs: readonly string[]): Promise<string> {
    const { file, directory } = this.#options;
    return cachedFileOf(file.name, [...this.#settings(), await digestOfInputs(directory, inputs)]);
  }

  #archiveOfUsed(used: UsedInputs, outside: readonly PartDigest[], copy: ProjectCopy, env?: object): string {
    const digests = digestsOfUsed(used, outside, this.#before ?? new Map(), copy.root);
    const note = basename(this.#noteOfInputs(copy, env));
    return cachedFileOf(this.#options.file.name, [note, used.onlyAt, used.variables, digests]);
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

  /** A shared cache moves between home folders, and other people may read it. */
  get #variables(): VariableDigests {
    if (this.#scope === undefined) return variableDigests();
    const { HOME: _, ...others } = shortVariableDigests();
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

  /** A marker file that exists if the cache has ever held a result of this project. */
  #noteOfProject({ directory }: ProjectCopy): string {
    return cachedFileOf(this.#options.file.name, ["project", directory], "json");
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
