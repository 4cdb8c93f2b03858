/**
 * Tracks the files of a compose stack's replicas and workers. Finds the volumes that can be restored, and detects
 * changed files elsewhere.
 */
import { constants } from "node:fs";
import { mayAccess } from "../machine/files.ts";
import type { StackContainer } from "./stack-container.ts";

export interface Volume {
  /** The path on this machine. */
  readonly source: string;
  /** The path in a container. */
  readonly target: string;
}

const MINUTE_MS = 60_000;
const OF_RUNTIME =
  /\/(hsperfdata_[^/]*|node_modules|__pycache__|\.next|\.npm|node-compile-cache|celerybeat-schedule[^/]*)(\/|$)/;

export class ContainerFiles {
  /** The paths that have changed outside of `volumes`, during a `watch`. */
  readonly written = new Set<string>();
  readonly #containers: readonly StackContainer[];
  readonly #project: string;

  constructor(containers: readonly StackContainer[], project: string) {
    this.#containers = containers;
    this.#project = project;
  }

  /** The volumes that this process can write to. With a usual engine, that requires root on the engine's machine. */
  async volumes(): Promise<readonly Volume[]> {
    const mounts = (await Promise.all(this.#containers.map((one) => one.writableMounts()))).flat();
    const own = mounts.filter(({ Name = "", Source }) => Name.startsWith(`${this.#project}_`) && isInReach(Source));
    return [
      ...new Map(own.map(({ Source, Destination }) => [Source, { source: Source, target: Destination }])).values(),
    ];
  }

  /**
   * Watches for changed files until the returned function is called. The search is too slow to run at each checkpoint.
   */
  async watch(): Promise<() => Promise<void>> {
    const [fromMs, volumes] = [Date.now(), await this.volumes()];
    const search = (ms: number) => Promise.all(this.#containers.map((one) => recentFiles(one, volumes, ms)));
    // `find` rounds to minutes, so the first search reaches further back than the second.
    const before = await search(4 * MINUTE_MS);
    return async () => {
      for (const [at, files] of (await search(Date.now() - fromMs + MINUTE_MS)).entries())
        for (const [path, mark] of files)
          if (before[at]?.get(path) !== mark && !OF_RUNTIME.test(path)) this.written.add(path);
    };
  }
}

/** The modification time and size of each recently changed file, by path. */
async function recentFiles(
  container: StackContainer,
  restored: readonly Volume[],
  ms: number,
): Promise<ReadonlyMap<string, string>> {
  const mounts = (await container.writableMounts()).filter(
    ({ Source }) => !restored.some(({ source }) => source === Source),
  );
  const script = `command -v find && command -v stat || exit; find "$@" -xdev -type f -mmin -${Math.ceil(ms / MINUTE_MS)} -exec stat -c '%y %s %n' {} +; exit 0`;
  const command = ["sh", "-c", script, "sh", "/", ...mounts.map(({ Destination }) => Destination)];
  // The command fails if the container has stopped or has no shell. Then ask the engine for the changed files.
  const found = await container.exec(command, undefined, "0").catch(() => null);
  if (found?.code !== 0) return new Map((await container.changedPaths()).map((path) => [path, ""]));
  return new Map([...found.output.matchAll(/^(\d[^/\n]*)(\/.*)$/gm)].map(([, mark = "", path = ""]) => [path, mark]));
}

function isInReach(folder: string): boolean {
  return mayAccess(folder, constants.W_OK) && process.getuid?.() === 0;
}
