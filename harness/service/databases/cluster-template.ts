/**
 * Caches an initialised data folder for all servers of one kind on a machine. `initdb` takes a second of CPU time, and
 * unpacking its result a tenth of that. Three `initdb` runs on two cores would be a third of a quick run's start.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { cache, placeInCache } from "../machine/cache.ts";
import { type KeptProcess, ownEnvironment, type Reaper } from "../process/reaper.ts";

export interface ClusterMaker {
  readonly reaper: Reaper;
  /** The directory for the data. */
  readonly data: string;
  /** Everything that the result of `initdb` depends on. */
  readonly madeFrom: readonly unknown[];
  initialise(): Promise<void>;
  /** Runs `tar` as Idemproof's own system user, because no other user can access the cache. */
  tar(args: readonly string[]): Promise<KeptProcess>;
}

export class ClusterTemplate {
  #kept: Promise<Kept> | null = null;

  /** Fills a cluster's data folder from the cached archive, or else by running `initdb`. */
  async fill(cluster: ClusterMaker): Promise<void> {
    this.#kept ??= keep(cluster);
    const { archive, maker } = await this.#kept;
    if (maker === cluster) return;
    if (archive !== null && (await isUnpacked(cluster, archive))) return;
    await cluster.initialise();
  }
}

interface Kept {
  /** Null if the result could not be cached. */
  readonly archive: string | null;
  /** The cluster that ran `initdb` and so needs no copy of the data. Null if the archive was already cached. */
  readonly maker: ClusterMaker | null;
}

async function keep(cluster: ClusterMaker): Promise<Kept> {
  const { reaper, data, madeFrom } = cluster;
  const digest = createHash("sha256").update(JSON.stringify(madeFrom)).digest("hex").slice(0, 16);
  const archive = placeInCache(ownEnvironment(), "postgres", `${digest}.tar`);
  if (existsSync(archive)) return { archive, maker: null };
  await cluster.initialise();
  const pack = async (directory: string): Promise<string> => {
    const file = join(directory, "data.tar");
    const code = await codeOf(cluster, ["-cf", file, "-C", dirname(data), basename(data)]);
    if (code !== 0) throw new Error("tar has failed");
    return file;
  };
  // Ignore a failure to cache, as without a writable home directory. Each cluster then takes a second longer.
  return { archive: await cache(reaper, archive, pack).catch(() => null), maker: cluster };
}

async function isUnpacked(cluster: ClusterMaker, archive: string): Promise<boolean> {
  const code = await codeOf(cluster, ["-xpf", archive, "-C", dirname(cluster.data)]);
  if (code === 0) return true;
  await rm(cluster.data, { recursive: true, force: true });
  // Delete an archive that may be damaged, so that the next run recreates it. Keep it if `tar` was only interrupted.
  if (code !== null) await rm(archive, { force: true });
  return false;
}

/** The exit code of `tar`, or null if it was killed or is not installed. */
async function codeOf(cluster: ClusterMaker, args: readonly string[]): Promise<number | null> {
  try {
    return (await (await cluster.tar(args)).exited).code;
  } catch {
    return null;
  }
}
