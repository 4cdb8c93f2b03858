/**
 * The facts about a project that are needed to write its CI workflow: its folders, and the commands in its target file.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { isWithin } from "../../service/sandbox/paths.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { YamlSource } from "../../target-file/text/yaml-source.ts";

export class CiProject {
  /** The root of the repository, or the working directory if there is no repository. */
  readonly root: string;
  /** The working directory, relative to the root. Empty for the root itself. */
  readonly folder: string;
  /** The target file, relative to the working directory. */
  readonly file: string;
  readonly text: string;
  readonly target: unknown;
  /** The target file as JSON, so that a search does not match its comments. */
  readonly values: string;
  /** The folder in which the commands of `start` run. */
  readonly serviceFolder: string;
  /** The folders to search: the service's folder and its parents, then the working directory and its parents. */
  readonly #folders: readonly string[];

  /** `text` is the content of the target file. */
  constructor(directory: string, file: string, text: string) {
    const around = foldersFrom(resolve(directory));
    this.root = around.find((one) => existsSync(join(one, ".git"))) ?? resolve(directory);
    this.folder = relative(this.root, directory);
    this.file = relative(directory, resolve(directory, file));
    this.text = text;
    this.target = new YamlSource(text).value;
    this.values = JSON.stringify(this.target ?? "");
    this.serviceFolder = resolve(directory, dirname(file), this.start("directory"));
    this.#folders = [...foldersFrom(this.serviceFolder), ...around].filter((one) => isWithin(one, [this.root]));
  }

  get isCompose(): boolean {
    return valueIn(this.target, ["start", "compose"]) !== undefined;
  }

  get journeys(): readonly string[] {
    return Object.keys(valueIn(this.target, ["journeys"]) ?? {});
  }

  /** Whether `bench --against` can start the service, and has a test or an operation to measure. */
  get canBench(): boolean {
    const has = (...path: readonly string[]): boolean => valueIn(this.target, path) !== undefined;
    const [operation] = Object.keys(valueIn(this.target, ["operations"]) ?? {});
    const hasRequest =
      operation === undefined
        ? this.journeys.some((name) => !has("journeys", name, "suite"))
        : !has("operations", operation, "pending");
    return has("start") && hasRequest;
  }

  /** The files from which journeys take their requests, relative to the target file. */
  get journeyFiles(): readonly string[] {
    const files = this.journeys.flatMap((name) => valueIn(this.target, ["journeys", name, "file"]));
    return files.filter((one) => typeof one === "string");
  }

  /** Resolves a path that the target file names. */
  beside(path: string): string {
    return resolve(this.root, this.folder, dirname(this.file), path);
  }

  /** The text of a file that the target file names. Empty if no such file exists. */
  readBeside(path: string): string {
    return orElse(() => readFileSync(this.beside(path), "utf8"), "");
  }

  /** A string setting of `start`, or an empty string if it is not set. */
  start(key: string): string {
    const value = valueIn(this.target, ["start", key]);
    return typeof value === "string" ? value : "";
  }

  /** The nearest file with one of these names, relative to the root. */
  find(...names: readonly string[]): string | undefined {
    const paths = this.#folders.flatMap((folder) => names.map((name) => join(folder, name)));
    const found = paths.find(existsSync);
    return found && relative(this.root, found);
  }

  /** The text of the nearest file with this name. Empty if no such file exists. */
  read(name: string): string {
    const path = this.find(name);
    return path === undefined ? "" : orElse(() => readFileSync(join(this.root, path), "utf8"), "");
  }

  /** The texts of all files with this name, the nearest first. */
  readAll(name: string): readonly string[] {
    return this.#folders.map((folder) => orElse(() => readFileSync(join(folder, name), "utf8"), ""));
  }

  /** Searches each named file with its pattern, and returns capture group 1 of the first match. */
  firstMatch(places: readonly (readonly [string, RegExp])[]): string | undefined {
    return places.map(([name, pattern]) => pattern.exec(this.read(name))?.[1]).find(Boolean);
  }
}

function foldersFrom(folder: string): readonly string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...foldersFrom(dirname(folder))];
}
