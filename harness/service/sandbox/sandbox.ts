/**
 * The sandbox of one environment. It stops the service from changing the developer's data or calling real providers.
 */

import type { Target } from "../../model/target/target.ts";
import type { Reaper } from "../process/reaper.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import type { ServerOptions } from "../server-options.ts";
import { noteBlock } from "./blocks.ts";
import { serviceDirectory } from "./copy-extent.ts";
import { isWithin, TEMPORARY_FOLDERS } from "./paths.ts";
import { allowedPaths, policyOf, type UserFiles } from "./policy.ts";
import { copyProject, type ProjectCopy, variablesInCopy } from "./project-copy.ts";
import type { Confine } from "./proof.ts";
import { allowOf, type Protection, protectionOf } from "./protection.ts";
import { sayOnce } from "./say-once.ts";
import { filesBesideCopy, filesInPlace } from "./user-files.ts";

/**
 * The copy of a project. Its symbolic links may point to the user's files, so Idemproof must not write through them.
 */
export interface ServiceCopy {
  /** The copy of the repository or workspace. */
  readonly root: string;
  /** The copy of the target file's folder. */
  readonly targetDirectory: string;
  /** The user's original of the folder in which the service runs. */
  readonly original: string;
  /** True if `start.sandbox.allow` lets the service write to a path inside `original`. */
  readonly writesOriginal: boolean;
  /** When the copy was complete, by `Date.now()`. Only the commands of this environment change it later. */
  readonly madeMs?: number;
}

export class Sandbox {
  readonly #confine: Confine | null;
  readonly notes: readonly string[];
  readonly #allow: readonly string[];
  readonly #directory: string;
  /** Null if the commands run in the user's own folder. */
  readonly copy: ProjectCopy | null;
  readonly #userFiles: UserFiles;
  /** Set it when the service has started. From then on, a block may hide the effect of a request. */
  isServing = false;

  private constructor(
    { confine, notes }: Protection,
    allow: readonly string[],
    directory: string,
    copy: ProjectCopy | null,
  ) {
    this.#confine = confine;
    this.notes = notes;
    this.#allow = allow;
    this.#directory = directory;
    this.copy = copy;
    this.#userFiles = copy === null ? filesInPlace([directory]) : filesBesideCopy(copy);
  }

  /** Verifies the sandbox, calls `install`, and copies the project. Returns null if the target uses no sandbox. */
  static async open(
    reaper: Reaper,
    target: Target,
    options: ServerOptions,
    install: () => Promise<void>,
  ): Promise<Sandbox | null> {
    const { start } = target.file;
    if (start === undefined || start.sandbox === false) return null;
    if (start.compose !== undefined && !hasCommands(target)) return null;
    const [allow, directory] = [allowOf(target), serviceDirectory(target)];
    const protection = await protectionOf(reaper, target, options);
    await install();
    // A stack mounts the user's own folder, so the commands beside it run there too.
    const isInCopy = start.compose === undefined && isCopied(directory, allow);
    const sandbox = new Sandbox(
      protection,
      allow,
      directory,
      isInCopy ? await copyProject(reaper, target, options) : null,
    );
    reaper.onBlock = (block, isOfService) =>
      noteBlock(target, block, isOfService && sandbox.isServing ? "request" : "other");
    return sandbox;
  }

  /** The folder in which the commands run. */
  get directory(): string {
    return `${this.copy?.base ?? ""}${this.#directory}`;
  }

  get serviceCopy(): ServiceCopy | undefined {
    if (this.copy === null) return undefined;
    const { base, root, targetDirectory, directory } = this.copy;
    return {
      root: base + root,
      targetDirectory: base + targetDirectory,
      original: directory,
      madeMs: this.copy.madeMs,
      writesOriginal: allowedPaths(this.#allow, directory).some((path) => isWithin(path, [directory])),
    };
  }

  /** Wraps a command, so that it runs in the sandbox. `names` holds its `${name}` placeholder values. */
  confine(given: StartCommand, names: Readonly<Record<string, string>>): StartCommand {
    const { copy } = this;
    const command = copy === null ? given : { ...given, env: variablesInCopy(given.env, copy) };
    const policy = policyOf(names, [...this.#allow, ...(copy ? [copy.base] : [])], this.#directory);
    return this.#confine?.(command, { ...policy, userFiles: this.#userFiles }) ?? command;
  }
}

/** Whether anything but the installation runs on this machine beside a compose stack. */
function hasCommands({ file: { start, journeys } }: Target): boolean {
  return (start?.migrate ?? start?.prepare ?? start?.seed ?? start?.beside ?? journeys) !== undefined;
}

function isCopied(directory: string, allow: readonly string[]): boolean {
  if (isWithin(directory, allowedPaths(allow, directory))) return false;
  if (directory !== "/" && !TEMPORARY_FOLDERS.includes(directory)) return true;
  sayOnce(
    `${directory} is not copied, so all environments share the files that the service creates. Name the project's own folder in start.directory`,
  );
  return false;
}
