/**
 * The sandbox of one environment. It stops the service from changing the developer's data or calling real providers.
 */

import type { Target } from "../../model/target/target.ts";
import type { Reaper } from "../process/reaper.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import type { ServerOptions } from "../server-options.ts";
import { problemOf, provedSandbox } from "./availability.ts";
import { noteBlock } from "./blocks.ts";
import { isShipped, serviceDirectory } from "./copy-extent.ts";
import { isWithin, TEMPORARY_FOLDERS } from "./paths.ts";
import { allowedPaths, policyOf } from "./policy.ts";
import { copyProject, type ProjectCopy, variablesInCopy } from "./project-copy.ts";
import type { Confine } from "./proof.ts";
import { checkRisks } from "./risks.ts";
import { sayOnce } from "./say-once.ts";
import { userFilesOf } from "./user-files.ts";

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

const LIST = new Intl.ListFormat("en", { type: "disjunction" });
/** These steps run on this machine, even if the service is in a compose stack. */
const STEPS = ["install", "migrate", "prepare", "seed"] as const;
const AT_RISK = "so the service can reach your own databases and real providers";
export const NO_SANDBOX = `this machine has no sandbox, ${AT_RISK}`;
/** Caches the result of `checkRisks` for all environments of a run, because it reads the whole project. */
const riskChecks = new WeakMap<Target, Promise<void>>();

interface Protection {
  /** Null if this machine has no sandbox. The project's copy is then the only protection. */
  readonly confine: Confine | null;
  /** What this machine's sandbox lacks, for the reports. */
  readonly notes: readonly string[];
}

export class Sandbox {
  readonly #confine: Confine | null;
  readonly notes: readonly string[];
  readonly #allow: readonly string[];
  readonly #directory: string;
  /** Null if the commands run in the user's own folder. */
  readonly copy: ProjectCopy | null;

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
    if (start.compose !== undefined) {
      const outside = STEPS.filter((step) => start[step] !== undefined).map((step) => `start.${step}`);
      return outside.length === 0 ? null : sayOnce(`the isolation of the stack does not cover ${LIST.format(outside)}`);
    }
    const [allow, directory] = [start.sandbox === true ? [] : start.sandbox.allow, serviceDirectory(target)];
    const protection = await protectionOf(reaper, target, allow, options);
    await install();
    const copy = isCopied(directory, allow) ? await copyProject(reaper, target, options) : null;
    return new Sandbox(protection, allow, directory, copy);
  }

  /**
   * The sandbox for an installation in `copy`. It protects the user's files, and allows each connection. Returns null
   * if this machine has no sandbox.
   */
  static async forBuild(reaper: Reaper, copy: ProjectCopy): Promise<Pick<Sandbox, "confine" | "copy"> | null> {
    const proof = await provedSandbox(reaper, copy.directory);
    const policy = { ...policyOf({}, [copy.base], copy.directory), userFiles: userFilesOf(copy), isOnline: true };
    return typeof proof === "string" ? null : { copy, confine: (command) => proof.confine(command, policy) };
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
    return this.#confine?.(command, { ...policy, ...(copy && { userFiles: userFilesOf(copy) }) }) ?? command;
  }
}

/**
 * Checks the sandbox, and prints what it does not cover. Throws if there is no sandbox and the project mentions real
 * servers or files.
 */
async function protectionOf(
  reaper: Reaper,
  target: Target,
  allow: readonly string[],
  options: ServerOptions,
): Promise<Protection> {
  const proof = await provedSandbox(reaper, serviceDirectory(target));
  const problem = problemOf(proof);
  if (problem !== null && !options.skipAddressCheck && !isShipped(target)) {
    const check = riskChecks.get(target) ?? checkRisks(target, allow, `this machine has no sandbox (${problem})`);
    riskChecks.set(target, check);
    await check;
  }
  if (typeof proof === "string") {
    sayOnce(`${NO_SANDBOX}: ${proof}`);
    return { confine: null, notes: [NO_SANDBOX] };
  }
  reaper.onBlock = (block) => noteBlock(target, block);
  const gaps = [
    ...(usesGivenServer(options) ? ["other databases on a server that you gave to this run"] : []),
    ...proof.gaps,
  ];
  // Mention only the gaps specific to this machine or command. `start.install` and UDP are never covered.
  if (gaps.length > 0) sayOnce(`the sandbox is on. It does not cover ${LIST.format(gaps)}`, gaps);
  return {
    confine: proof.confine,
    notes: problem === null ? [] : [`the sandbox of this machine is incomplete: ${problem}`],
  };
}

function isCopied(directory: string, allow: readonly string[]): boolean {
  if (isWithin(directory, allowedPaths(allow, directory))) return false;
  if (directory !== "/" && !TEMPORARY_FOLDERS.includes(directory)) return true;
  sayOnce(
    `${directory} is not copied, so the service can change its files. Name the project's own folder in start.directory`,
  );
  return false;
}

function usesGivenServer({ database }: ServerOptions): boolean {
  const variables = ["IDEMPROOF_MYSQL_URL", "IDEMPROOF_REDIS_URL", "IDEMPROOF_AMQP_URL"];
  return database?.kind === "url" || variables.some((name) => process.env[name]);
}
