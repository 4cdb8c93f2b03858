/**
 * Notes which code the processes of a service run, so that the merge base can prove that it ran its own. The notes go
 * to the folder in `IDEMPROOF_CODE_NOTES`, which worker processes inherit. Without that variable, nothing is noted.
 */
import { appendFileSync, readdirSync, rmSync } from "node:fs";
import { copyFile, mkdir } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { fileText } from "../machine/files.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import { copyPythonHook } from "../python/python-hook.ts";
import { type ProcessFacts, processesOf } from "./process-facts.ts";

/** A `step` is `start.migrate`, `start.prepare`, or `start.seed`. */
export type Role = "replica" | "worker" | "step";

export interface RanCode {
  readonly role: Role;
  /** The modules that Node.js and Python have loaded. */
  readonly loaded: readonly string[];
  /** The ids of the processes that report their modules. A command that sets a variable anew can drop the hooks. */
  readonly hooked: readonly number[];
  readonly processes: readonly ProcessFacts[];
  /** The containers' images, with the folder from which each was built. */
  readonly images: readonly NotedImage[];
}

export interface NotedImage {
  readonly name: string;
  readonly context?: string | undefined;
}

export const CODE_NOTES = "IDEMPROOF_CODE_NOTES";
const ROLES: readonly Role[] = ["replica", "worker", "step"];
const NODE_HOOK = "loaded-files.cjs";

/** The replicas and workers that this process has started, and that still run, with the folder of their notes. */
const running = new Map<number, { readonly command: StartCommand; readonly folder: string }>();

/** Puts the hooks into an empty folder. */
export async function prepareCodeNotes(folder: string): Promise<void> {
  await mkdir(join(folder, "notes"));
  await copyFile(join(import.meta.dirname, NODE_HOOK), join(folder, NODE_HOOK));
  await copyPythonHook(join(import.meta.dirname, "idemproof_loaded"), folder);
}

export function clearCodeNotes(folder: string): void {
  for (const name of readdirSync(join(folder, "notes"))) rmSync(join(folder, "notes", name));
}

export function readCodeNotes(folder: string): readonly RanCode[] {
  const linesOf = (name: string) => [...new Set(fileText(join(folder, "notes", name)).split("\n"))].filter(Boolean);
  return ROLES.map((role) => ({
    role,
    loaded: linesOf(`${role}.loaded`).filter((line) => line.startsWith("/")),
    hooked: linesOf(`${role}.loaded`).map(Number).filter(Boolean),
    processes: linesOf(`${role}.processes`).map((line): ProcessFacts => JSON.parse(line)),
    images: linesOf(`${role}.images`).map((line): NotedImage => JSON.parse(line)),
  }));
}

/** Adds the hooks to a command of the service. They come first, so that they see what the user preloads. */
export function withCodeHooks(command: StartCommand): StartCommand {
  const [folder, role, { env }] = [process.env[CODE_NOTES], roleOf(command), command];
  if (folder === undefined || role === undefined) return command;
  const added = {
    IDEMPROOF_LOADED: join(folder, "notes", `${role}.loaded`),
    NODE_OPTIONS: `--require ${JSON.stringify(join(folder, NODE_HOOK))} ${env["NODE_OPTIONS"] ?? ""}`.trim(),
    PYTHONPATH: [folder, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
  };
  return { ...command, env: { ...env, ...added } };
}

/** Makes `noteProcesses` look at a replica or a worker for as long as it runs. */
export function watchProcess({ pid, exited }: { pid: number; exited: Promise<unknown> }, command: StartCommand): void {
  const folder = process.env[CODE_NOTES];
  if (folder === undefined || command.sender === undefined) return;
  running.set(pid, { command, folder });
  void exited.then(() => running.delete(pid));
}

/** Call this when a replica is ready, and before the processes end. */
export function noteProcesses(): void {
  for (const [pid, { command, folder }] of running) {
    const classes = command.env["CLASSPATH"]?.split(delimiter) ?? [];
    for (const facts of processesOf(pid, command.directory))
      append(folder, `${roleOf(command)}.processes`, { ...facts, args: [...facts.args, ...classes] });
  }
}

export function noteImage(image: NotedImage): void {
  append(process.env[CODE_NOTES], "replica.images", image);
}

function append(folder: string | undefined, name: string, note: object): void {
  // Ignore a failure, which must not stop a cleanup. The proof then lacks this note.
  if (folder !== undefined)
    orElse(() => appendFileSync(join(folder, "notes", name), `${JSON.stringify(note)}\n`), undefined);
}

function roleOf({ sender, isStep }: StartCommand): Role | undefined {
  if (sender === undefined) return isStep ? "step" : undefined;
  return sender.replica === undefined ? "worker" : "replica";
}
