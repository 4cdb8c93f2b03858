/**
 * The reaper is a small process that starts everything a run needs, and outlives Idemproof by seconds. When the
 * harness ends in any way, even by SIGKILL, the channel between them closes. Then the reaper ends the processes, runs
 * the cleanups, and removes the directories.
 */
import { chownSync, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { noteTokenNews } from "../../model/target/tokens.ts";
import { isOpenToAll } from "../machine/open-to-all.ts";
import { retry } from "../retry.ts";
import type { Confinement } from "../sandbox/confinement.ts";
import { type CleanupCommand, cleanUp } from "./cleanup-command.ts";
import { addToList, listOf, removeAbandoned } from "./directory-list.ts";
import { launch } from "./launch.ts";
import { endLeftovers, MARKER } from "./leftover-processes.ts";
import { ProcessLog } from "./process-log.ts";
import type { FromReaper, StartCommand, ToReaper } from "./reaper-messages.ts";
import { sendSignal } from "./send-signal.ts";

/** A process that was asked to end is killed after this time. */
const GRACE_MS = 1_000;
/** How long to wait after a process exits for its remaining output to reach the log. */
const LAST_LINES_MS = 1_000;
/** Limit for the thread of the sandbox to finish a start, and to end. */
const THREAD_MS = 5_000;
/** How often to try removing a directory. An exiting process may still write to it. */
const REMOVE_TRIES = 20;
/**
 * How often an exited process's group is checked. This is often enough, because the kernel reuses a pid only after all
 * others.
 */
const BETWEEN_LOOKS_MS = 500;

interface Kept {
  readonly pid: number;
  readonly stopSignal: NodeJS.Signals;
  readonly log: ProcessLog;
  hasExited: boolean;
  /**
   * True once the process group is empty. It must get no more signals, because the kernel may reuse its id for another
   * program.
   */
  isGone: boolean;
}

const marker = process.argv[2] ?? "";
const kept = new Map<number, Kept>();
const directories = new Set<string>();
const cleanups: CleanupCommand[] = [];
const starts = new Set<Promise<void>>();
let confinement: Promise<Confinement> | undefined;
let opened: Confinement | undefined;
let isEnding = false;
/** The removal of what killed runs have left. */
let abandoned: Promise<void> | undefined;

process.on("disconnect", () => void end());
process.on("message", (message) => void receive(message as ToReaper));
// Ignore these signals. Ctrl-C reaches every process of the terminal, and Idemproof then asks the reaper to end.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => undefined);
// The reaper cannot print an error, but it must still stop the processes that it started.
process.on("uncaughtException", () => void end());
// Check the channel once, because Idemproof may have been killed before the `disconnect` handler was installed.
if (!process.connected) void end();

async function receive(message: ToReaper): Promise<void> {
  if (message.do === "end") return end();
  if (message.do === "note-token") return noteTokenNews(message.news);
  try {
    await carryOut(message);
  } catch (error) {
    reply({ to: message.id, ok: false, error: error instanceof Error ? error.message : String(error) });
  }
}

async function carryOut(message: Exclude<ToReaper, { do: "end" | "note-token" }>): Promise<void> {
  switch (message.do) {
    case "start": {
      const started = start(message.id, message.command);
      starts.add(started);
      return started.finally(() => {
        starts.delete(started);
        reapOrphans();
      });
    }
    case "signal": {
      const found = kept.get(message.process);
      if (found && !found.isGone) sendSignal(-found.pid, message.signal);
      reply({ to: message.id, ok: true });
      return;
    }
    case "make-directory":
      reply({ to: message.id, ok: true, directory: makeDirectory(message) });
      return;
    case "remove-at-end":
      directories.add(message.directory);
      reply({ to: message.id, ok: true });
      return;
    case "run-at-end":
      if (isEnding) throw new Error("the environment is being removed");
      cleanups.push(message.command);
      reply({ to: message.id, ok: true });
  }
}

/**
 * Creates a temporary directory and registers it for removal. It is synchronous, so that shutdown cannot come between
 * the two steps.
 */
function makeDirectory({ prefix, owner }: Extract<ToReaper, { do: "make-directory" }>): string {
  if (isEnding) throw new Error("the environment is being removed");
  // Fall back to `/tmp` if the directory is for another user who cannot access our temporary directory.
  const base = owner === undefined || isOpenToAll(tmpdir()) ? tmpdir() : "/tmp";
  const directory = mkdtempSync(join(base, prefix));
  directories.add(directory);
  addToList(directory);
  abandoned ??= removeAbandoned();
  if (owner) chownSync(directory, owner.uid, owner.gid);
  return directory;
}

async function start(id: number, command: StartCommand): Promise<void> {
  if (isEnding) throw new Error("the environment is being removed");
  const marked = { ...command, env: { ...command.env, [MARKER]: marker } };
  const { pid, outputs, exited } = await (command.policy ? (await confined()).launch(marked) : launch(marked));
  const log = new ProcessLog(command.log, command.secrets);
  const entry: Kept = { pid, stopSignal: command.stopSignal, log, hasExited: false, isGone: false };
  for (const output of outputs) log.take(output);
  kept.set(id, entry);
  reply({ to: id, ok: true, pid });
  void exited.then(async (exit) => {
    entry.hasExited = true;
    watchGroup(entry);
    // Limit the wait, because a child of the process may keep the output open forever.
    await Promise.race([log.close(), sleep(LAST_LINES_MS)]);
    reply({ exited: id, ...exit });
  });
}

/** Loads the sandbox lazily, because it needs native code that runs without a sandbox do not need. */
function confined(): Promise<Confinement> {
  confinement ??= import("../sandbox/confinement.ts").then(async ({ Confinement }) => {
    opened = await Confinement.open((blocked, isOfService) => reply({ blocked, isOfService }));
    process.on("SIGCHLD", reapOrphans);
    return opened;
  });
  return confinement;
}

/** Does nothing during a start or the cleanups, because their processes would look like orphans. */
function reapOrphans(): void {
  if (starts.size > 0 || isEnding) return;
  opened?.reapOrphans(new Set([...kept.values()].flatMap(({ pid, hasExited }) => (hasExited ? [] : pid))));
}

async function end(): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  await Promise.race([Promise.allSettled(starts), sleep(THREAD_MS)]);
  const running = () => [...kept.values()].filter(({ hasExited }) => !hasExited);
  for (const { pid, stopSignal } of running()) {
    sendSignal(-pid, "SIGCONT");
    sendSignal(-pid, stopSignal);
  }
  for (let waited = 0; running().length > 0 && waited < GRACE_MS; waited += 20) await sleep(20);
  // Kill every remaining process group, because members can outlive their leader.
  for (const { pid, isGone } of kept.values()) if (!isGone) sendSignal(-pid, "SIGKILL");
  await endLeftovers(marker, [...directories]);
  await Promise.race([Promise.all([...kept.values()].map(({ log }) => log.close())), sleep(LAST_LINES_MS)]);
  for (const left of await Promise.all(cleanups.map(cleanUp))) if (left !== null) reply({ left });
  for (const path of [...directories, listOf(process.pid)]) await remove(path);
  await Promise.race([abandoned, sleep(GRACE_MS)]);
  opened?.saveLeftFiles();
  if (process.connected) process.disconnect();
  setTimeout(() => process.kill(process.pid, "SIGKILL"), THREAD_MS);
  await opened?.close();
  process.exit(0);
}

/** Polls a process group, and sets `isGone` when it is empty. Until then the kernel cannot reuse its id. */
function watchGroup(entry: Kept): void {
  if (sendSignal(-entry.pid, 0)) setTimeout(watchGroup, BETWEEN_LOOKS_MS, entry).unref();
  else entry.isGone = true;
}

async function remove(directory: string): Promise<void> {
  const once = () => rm(directory, { recursive: true, force: true });
  await retry(once, { pauseMs: 100, triesMax: REMOVE_TRIES }).catch(() => undefined);
}

function reply(message: FromReaper): void {
  // Ignore send errors, because Idemproof may have exited.
  if (process.connected) process.send?.(message, undefined, undefined, () => undefined);
}
