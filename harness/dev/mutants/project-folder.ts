/**
 * Writes a mutant's files to a project folder, and builds it. All mutants of a service share the installed packages.
 */
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hashOf } from "../../core/random.ts";
import { PROJECT, runProcess } from "../testing/command.ts";
import type { Mutant } from "./mutant.ts";
import type { Files } from "./service.ts";

const installs = new Map<string, Promise<void>>();

export function folderOf({ name }: Mutant, root: string): string {
  return join(root, name.replaceAll(/\W/g, "-"));
}

/** Returns the output of the build if that fails. */
export async function writeProject(mutant: Mutant, root: string): Promise<string | undefined> {
  const { install, build } = mutant.service;
  const folder = folderOf(mutant, root);
  rmSync(folder, { recursive: true, force: true });
  writeFiles(folder, mutant.files);
  const packages = install === undefined ? PROJECT : await installed(install, mutant.files, root);
  for (const name of ["node_modules", ".venv"])
    if (existsSync(join(packages, name))) symlinkSync(join(packages, name), join(folder, name));
  return build === undefined ? undefined : failureOf(build, folder);
}

async function installed(command: string, files: Files, root: string): Promise<string> {
  const folder = join(
    root,
    "packages",
    String(hashOf([command, files["package.json"], files["requirements.txt"]].join())),
  );
  const mark = join(folder, ".installed");
  const install = async (): Promise<void> => {
    writeFiles(folder, files);
    const failure = await failureOf(command, folder);
    if (failure !== undefined) throw new Error(`\`${command}\` failed: ${failure}`);
    writeFileSync(mark, "");
  };
  if (!installs.has(folder) && !existsSync(mark)) installs.set(folder, install());
  await installs.get(folder);
  return folder;
}

async function failureOf(command: string, directory: string): Promise<string | undefined> {
  const { code, stdout, stderr } = await runProcess("sh", ["-c", command], { directory });
  return code === 0 ? undefined : (stdout + stderr).trim();
}

export function writeFiles(folder: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}
