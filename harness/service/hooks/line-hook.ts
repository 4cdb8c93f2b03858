/**
 * A hook that makes the service's processes record which source lines send each statement and call. Recording is slow,
 * so the hook does nothing until it is switched on.
 */

import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { copyFile, mkdir, readdir } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { copyBaseOf } from "../../core/user-paths.ts";
import type { Variables } from "../../model/run/controls.ts";
import type { NewCalls } from "../../model/target/selection.ts";
import { entriesOf } from "../machine/files.ts";
import type { Reaper } from "../process/reaper.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import { copyPythonHook } from "../python/python-hook.ts";
import { withoutLinks } from "../sandbox/paths.ts";
import { sayOnce } from "../sandbox/say-once.ts";
import { blamesServiceVariable } from "../start/blamed-variables.ts";
import { CallWatch } from "./call-watch.ts";
import { CoverageLog } from "./coverage-log.ts";
import { type LineNote, notesIn, senderName } from "./line-notes.ts";
import { RouterLists } from "./router-lists.ts";
import { TimerSockets } from "./timer-sockets.ts";

const PREFIX = "idemproof-lines-";
/** The size limit of the hook's output file, so that a service that polls in a tight loop cannot fill the disk. */
const NOTES_BYTES_MAX = 16 * 1024 * 1024;
/**
 * Matches the log of a process that could not load the hook. Stack frames of the hook are excluded by their line
 * number.
 */
const NAMES_HOOK = new RegExp(`${PREFIX}\\S*/hook\\.cjs(?!:\\d)|in NODE_OPTIONS`);

export class LineHook implements Disposable {
  /** The user's folder to which the paths in the notes are relative. */
  readonly root: string;
  /** The log of the functions that ran. It is undefined until `addCoverage` is called. */
  coverage: CoverageLog | undefined;
  readonly timers: TimerSockets;
  readonly routers: RouterLists;
  /** The file for `UnmockedCalls`. */
  readonly portsFile: string;
  readonly #reaper: Reaper;
  readonly #directory: string;
  readonly #roots: readonly string[];
  /** The names of the replicas and workers that have started at least once. Used to detect a restart. */
  readonly #started = new Set<string>();
  #watchedCalls: Disposable | undefined;
  #linesRead = 0;
  #isLeftOut = false;

  /**
   * Adds the hook to every process that starts until the result is disposed. If `reach` is `senders`, only replicas and
   * workers get it. `project` may be a path in the sandbox's copy.
   */
  static async add(reaper: Reaper, project: string, reach: "all" | "senders"): Promise<LineHook> {
    const directory = await reaper.makeDirectory(PREFIX);
    const own = join(import.meta.dirname, "node");
    await mkdir(join(directory, "loaded"));
    await mkdir(join(directory, "timers"));
    await mkdir(join(directory, "routes"));
    await copyPythonHook(join(import.meta.dirname, "idemproof_lines"), directory);
    for (const file of await readdir(own))
      if (file.endsWith(".cjs")) await copyFile(join(own, file), join(directory, file));
    const hook = new LineHook(reaper, directory, project);
    reaper.addedVariables = (command) => (reach === "all" || command.sender ? hook.#variablesFor(command) : {});
    return hook;
  }

  private constructor(reaper: Reaper, directory: string, project: string) {
    const base = copyBaseOf(project);
    const original = withoutLinks(project.slice(base.length));
    this.root = repositoryOf(original) ?? original;
    this.timers = new TimerSockets(join(directory, "timers"));
    this.routers = new RouterLists(join(directory, "routes"));
    this.portsFile = join(directory, "ports");
    this.#reaper = reaper;
    this.#directory = directory;
    this.#roots = [join(base, this.root, "/"), join(this.root, "/")];
  }

  /**
   * False if the service uses an unsupported language, if its command overwrites the variables, or if its environment
   * has ended.
   */
  get isLoaded(): boolean {
    // The folder may be gone, because an environment can be removed before its trials are written to the history.
    return entriesOf(join(this.#directory, "loaded")).length > 0;
  }

  /** Makes each process that starts from now on report when it first runs one of these newly added function calls. */
  watchCalls(calls: Pick<NewCalls, "all">): void {
    if (calls.all.length > 0) this.#watchedCalls = CallWatch.of(calls).addFolder(this.#callsFolder);
  }

  /** Makes the processes that start from now on report which functions they run. Call `watchCalls` first. */
  addCoverage(): void {
    // Record the source line of each statement only if `watchCalls` is watching new function calls. No other user of
    // the coverage log needs those lines.
    const notes = this.#watchedCalls && this;
    this.coverage = new CoverageLog(join(this.#directory, "coverage"), this.#roots, this.#started, notes);
  }

  /** Each process notices the switch at its next request, statement, or call. */
  switchOn(): void {
    this.#linesRead = 0;
    writeFileSync(this.#notes, "");
  }

  switchOff(): void {
    rmSync(this.#notes, { force: true });
  }

  /** The notes since the previous call. Call this method before `switchOff`. */
  newNotes(): readonly LineNote[] {
    const lines = textAt(this.#notes).split("\n").slice(this.#linesRead, -1);
    this.#linesRead += lines.length;
    return notesIn(lines);
  }

  /** Runs `start`, and retries it without the hook if the hook may have caused a failure. */
  readonly orWithout = async <Started>(start: () => Promise<Started>): Promise<Started> => {
    const isHooked = !this.#isLeftOut;
    try {
      return await start();
    } catch (error) {
      if (!isHooked || !(error instanceof Failure) || error.service?.at !== "start") throw error;
      const namesHook = NAMES_HOOK.test(error.log ?? "");
      // Do not retry a start that only timed out, because that would double the wait for the error.
      if (error.service.isLate && !namesHook) throw error;
      const isInvolved = this.isLoaded || error.log?.includes(PREFIX);
      if (!namesHook && (!isInvolved || error.fix?.failsAnyStart || blamesServiceVariable(error.log))) throw error;
      this.#isLeftOut = true;
      // Prefer the first error, because the second contains the logs of both starts.
      const started = await start().catch((second: unknown) =>
        Promise.reject(second instanceof Failure && !namesHook ? error : second),
      );
      sayLeftOut("the service");
      return started;
    }
  };

  [Symbol.dispose](): void {
    this.#reaper.addedVariables = undefined;
    this.#watchedCalls?.[Symbol.dispose]();
    this.switchOff();
  }

  get #callsFolder(): string {
    return join(this.#directory, "calls");
  }

  get #notes(): string {
    return join(this.#directory, "notes.jsonl");
  }

  #variablesFor({ env, sender, log }: StartCommand): Variables {
    const name = senderName(sender);
    const loaded = join(this.#directory, "loaded", encodeURIComponent(name || "other"));
    const isAgain = sender?.worker !== undefined && this.#started.has(name);
    if (name !== "") this.#started.add(name);
    // A worker has no readiness check, so its failure is detected here, when its supervisor restarts it.
    const hasFailed = isAgain && NAMES_HOOK.test(textAt(log));
    if (hasFailed) sayLeftOut(`the ${name}`);
    if (this.#isLeftOut || hasFailed || (isAgain && !existsSync(loaded))) return {};
    const settings = { notes: this.#notes, bytesMax: NOTES_BYTES_MAX, loaded, sender: name, roots: this.#roots };
    const preload = `--require ${JSON.stringify(join(this.#directory, "hook.cjs"))}`;
    return {
      IDEMPROOF_LINES: JSON.stringify({
        ...settings,
        ports: this.portsFile,
        coverage: this.coverage?.folder,
        newCalls: this.#watchedCalls && this.#callsFolder,
        timers: name === "" ? undefined : this.timers.folder,
        hasClock: !process.env["IDEMPROOF_NO_CLOCK"],
        routes: sender?.replica === undefined ? undefined : this.routers.folder,
      }),
      NODE_OPTIONS: `${env["NODE_OPTIONS"] ?? ""} ${preload}`.trim(),
      PYTHONPATH: [this.#directory, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
    };
  }
}

function sayLeftOut(subject: string): void {
  sayOnce(
    `${subject} did not start with the hook that finds lines of code, so it runs without. To skip that try, add \`lines: false\` to start`,
  );
}

function textAt(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

export function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}
