/** Keeps the files that the build of the merge base wrote, for a later run that needs further trials of that base. */
import { lstatSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { withUserPaths } from "../../../core/user-paths.ts";
import { secretsOf } from "../../../model/target/secrets.ts";
import type { Target } from "../../../model/target/target.ts";
import { tar } from "../../../service/databases/snapshots.ts";
import { entriesIn } from "../../../service/migration/copy-entries.ts";
import { differing } from "../../../service/migration/saved-state.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import type { ProjectCopy } from "../../../service/sandbox/project-copy.ts";
import { type Present, type RunInputs, settingChangesOf } from "../../resume/run-inputs.ts";
import { entriesOf, keepEntry, markUsed, removeEntry } from "./cache-folder.ts";

/** A larger build has installed packages, which their own manager caches. */
const BYTES_MAX = 150 * 2 ** 20;

interface BuildNote {
  readonly inputs: RunInputs;
  /** The paths that the build has removed or replaced. */
  readonly outdated: readonly string[];
}

export class KeptBuild {
  readonly #subject: unknown;
  readonly #present: Present;
  #hasRun = false;
  #restored: string | undefined;
  #made: { readonly subject: unknown; readonly note: BuildNote; readonly archive: Buffer } | undefined;

  /** `subject` names the project and the commit. */
  constructor(subject: unknown, present: Present) {
    this.#subject = subject;
    this.#present = present;
  }

  /** Restores the build, or calls `run`. Returns whether it was restored. Only a first build has the known inputs. */
  async apply(target: Target, copy: ProjectCopy, run: () => Promise<void>): Promise<boolean> {
    const command = target.file.start?.install;
    const isKeepable = !this.#hasRun && command !== undefined;
    [this.#hasRun, this.#made] = [true, undefined];
    if (!isKeepable) return run().then(() => false);
    const subject = ["build", this.#subject, withUserPaths(command)];
    if (await this.#restores(subject, copy)) return true;
    const before = entriesIn(copy.base);
    await run();
    const after = entriesIn(copy.base);
    // A build that cannot be packed costs only time.
    const archive = await packed(differing(after, before), copy.base).catch(() => undefined);
    // The next run has another folder, and no secret may reach a cache.
    if (archive && ![basename(copy.base), ...secretsOf(target.file)].some((text) => archive.includes(text)))
      this.#made = { subject, archive, note: { inputs: this.#present.inputs, outdated: differing(before, after) } };
    return false;
  }

  /** Call this once the base has proved that it ran its own code. */
  keep(): void {
    if (this.#made) keepEntry(this.#made.subject, this.#made.note, this.#made.archive);
    this.#made = undefined;
  }

  /** Call this if the base has failed. Its build may do more than write files, so the next run builds again. */
  forget(): void {
    if (this.#restored) removeEntry(this.#restored);
  }

  async #restores(subject: unknown, { base }: ProjectCopy): Promise<boolean> {
    const now = this.#present;
    for (const { path, note, content } of entriesOf<BuildNote>(subject)) {
      const isOtherStart = settingChangesOf(note.inputs, now.inputs).some((one) => one.path[0] === "start");
      if (isOtherStart || now.changesSince({ ...note.inputs, options: now.inputs.options }).length > 0) continue;
      markUsed(path);
      this.#restored = path;
      for (const one of note.outdated) await rm(base + one, { recursive: true, force: true });
      // With `-m`, the files are newer than their sources, as after a build.
      await withArchive(base, async (file, run) => writeFile(file, content).then(() => run("-xpmf", file)));
      return true;
    }
    return false;
  }
}

/** Returns undefined if there is nothing to keep, or too much. A build that writes no file has its effect elsewhere. */
async function packed(written: readonly string[], base: string): Promise<Buffer | undefined> {
  const bytes = written.reduce((sum, path) => sum + lstatSync(base + path).size, 0);
  if (written.length === 0 || bytes > BYTES_MAX) return undefined;
  return withArchive(base, async (file, run) => {
    await writeFile(`${file}.list`, written.map((path) => `.${path}\0`).join(""));
    await run("-cf", file, "--no-recursion", "--null", "-T", `${file}.list`);
    return readFile(file);
  });
}

/** Gives `work` the path of a temporary archive, and a function that runs tar in `base`. */
async function withArchive<Result>(
  base: string,
  work: (file: string, run: (...words: string[]) => Promise<void>) => Promise<Result>,
): Promise<Result> {
  await using reaper = new Reaper();
  const file = join(await reaper.makeDirectory("idemproof-files-"), "build.tar");
  return await work(file, (...words) => tar(reaper, words, base, `${file}.log`));
}
