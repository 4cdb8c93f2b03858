/** What runs before the replicas start: `install` and `migrate` once for a run, and `prepare` for each environment. */

import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { escaped } from "../../core/escaped.ts";
import { Failure } from "../../core/fail.ts";
import { namesIn } from "../../core/placeholder.ts";
import type { Target } from "../../model/target/target.ts";
import type { SharedStack } from "../compose/shared-stack.ts";
import type { Stack } from "../compose/stack.ts";
import type { EnvironmentOptions } from "../environment-options.ts";
import type { MigrationOptions } from "../migration/saved-state.ts";
import { SharedMigration } from "../migration/shared-migration.ts";
import { StartMigration } from "../migration/start-migration.ts";
import { Reaper } from "../process/reaper.ts";
import { buildSandbox } from "../sandbox/build-sandbox.ts";
import type { ProjectCopy } from "../sandbox/project-copy.ts";
import { sayOnce } from "../sandbox/say-once.ts";
import { checkUnbuilt, dateBack, hasBuildStep, markBuilt, whyBuild } from "./built-program.ts";
import { withConfigFiles } from "./config-files.ts";
import { checkMigrations } from "./omitted-migrations.ts";
import { runStep, type StepOptions } from "./start-step.ts";

/** The folders with the saved result of `start.migrate`, and of a migration at the start. Null if there is none. */
export interface Prepared {
  readonly migrated: string | null;
  readonly started: string | null;
}

type InstallOptions = Omit<StepOptions, "names"> & Pick<EnvironmentOptions, "skipAddressCheck" | "database">;

/** All environments of a process share one instance. */
export class Preparation {
  readonly ofStart: StartMigration;
  /** The `Date.now()` at which `start.install` has ended. Undefined if the target has none. */
  installedMs: number | undefined;
  readonly #migration: SharedMigration;
  #installed: Promise<void> | null;
  #stack: Promise<SharedStack> | null = null;

  /** In a worker process, `done` is what the main process has already installed and migrated. */
  constructor(done?: Prepared) {
    this.ofStart = new StartMigration(done?.started);
    this.#migration = new SharedMigration(done?.migrated);
    this.#installed = done ? Promise.resolve() : null;
  }

  /** Read this after the first environment has started. */
  get done(): Prepared {
    return { migrated: this.#migration.saved, started: this.ofStart.saved };
  }

  /** Runs `install` first, because the build may need its result. Returns null if the target has no compose file. */
  async openStack(reaper: Reaper, target: Target, options: EnvironmentOptions): Promise<Stack | null> {
    const { file, directory: base } = target;
    const { start } = file;
    if (start?.compose === undefined) return null;
    const directory = resolve(base, start.directory ?? ".");
    await this.install(target, options);
    this.#stack ??= import("../compose/shared-stack.ts").then(({ SharedStack }) => new SharedStack());
    return (await this.#stack).open(
      reaper,
      {
        file,
        start,
        compose: start.compose,
        isBench: options.isBench ?? false,
        showsChanges: options.showsChanges ?? false,
      },
      directory,
      options,
    );
  }

  /** Runs `start.install` in the user's folder, so that the next run can reuse its downloads. */
  async install(target: Target, options: EnvironmentOptions): Promise<void> {
    const {
      file: { start },
      directory: base,
    } = target;
    if (start === undefined) return;
    const directory = resolve(base, start.directory ?? ".");
    this.#installed ??= installUnlessBuilt(target, { ...options, start, directory });
    await this.#installed;
    if (start.install !== undefined) this.installedMs ??= Date.now();
  }

  async apply(reaper: Reaper, given: MigrationOptions, onMigrated?: () => Promise<void>): Promise<void> {
    const options = { ...given, names: await withConfigFiles(reaper, given.start, given.names) };
    await this.#migration.apply(reaper, options);
    await onMigrated?.();
    await runStep(reaper, options, "prepare", options.start.prepare);
  }
}

async function installUnlessBuilt(target: Target, options: InstallOptions): Promise<void> {
  const {
    start: { built, install: command },
    directory,
  } = options;
  checkMigrations(options.start, directory);
  if (target.isInstalled) return;
  if (built === undefined) return install(target, options);
  if (!hasBuildStep(command)) {
    // Install first, because a `prepare` script of the package may build the program.
    if (command === undefined || whyBuild(target, built) !== null) await install(target, options);
    return checkUnbuilt(target, built);
  }
  const reason = whyBuild(target, built);
  if (reason === null)
    return void sayOnce(escaped(`start.install is skipped, because ${built} is newer than its sources`));
  sayOnce(escaped(`start.install runs, because ${reason}`));
  const [program, beganMs] = [resolve(directory, built), Date.now()];
  await install(target, options).catch((error: unknown) => {
    // Mark the program as outdated, because a failed build may leave a partial result.
    dateBack(program, 0);
    throw error;
  });
  markBuilt(target, program, beganMs);
}

/** The installation gets no environment-specific variables. With `copy`, it runs there, and always in a sandbox. */
export async function install(target: Target, options: InstallOptions, copy?: ProjectCopy): Promise<void> {
  const { start, directory } = options;
  const found = await stat(directory).catch(() => null);
  if (!found?.isDirectory()) throw new Failure("usage", `start.directory: found no folder ${directory}`);
  if (start.install === undefined) return;
  const env = Object.fromEntries(Object.entries(start.env).filter(([, text]) => namesIn(text).length === 0));
  await using reaper = new Reaper();
  const sandbox = start.sandbox === false && !copy ? null : await buildSandbox(reaper, target, options, copy);
  await runStep(reaper, { ...options, start: { ...start, env }, names: {}, sandbox }, "install", start.install);
}
