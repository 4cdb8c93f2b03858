/**
 * Measures whether `run --since` selects the routes that a change breaks. The correct service is committed to Git, and
 * each mutant adds a bug as an uncommitted change. A mutant "escapes" if a run of all routes finds its bug, but a run
 * with `--since` does not.
 */
import { execFileSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readReport } from "../../../api/reports/report-file.ts";
import type { Random } from "../../../core/random.ts";
import { PROJECT } from "../../testing/command.ts";
import { type Mutant, mutantOf, shuffled } from "../mutant.ts";
import { folderOf, writeFiles, writeProject } from "../project-folder.ts";
import type { Service } from "../service.ts";
import { idemproofIn, initTarget, judgementOf, limitsOf, type RunOptions } from "../user-run.ts";

export interface SinceScore {
  readonly result: "caught" | "escaped" | "fails neither run" | "no verdict";
  readonly lines: readonly string[];
}

/** The services on which `--since` is scored. Each has several routes, because with one there is nothing to select. */
export const SINCE_SERVICES = [
  ...["depot-node", "depot-python"].map((name) => join(PROJECT, "harness", "dev", "mutants", "since", name)),
  "gym",
  "market",
  "wallet",
  "outbox",
];

const IGNORED = ["node_modules", ".venv", "__pycache__", "reports", ".idemproof"];

/**
 * Lists the names of the mutants whose bug a run should find, in random order. Each of these mutants changes only the
 * code of its bug. Harmless rewrites are left out, because they would make `--since` select more routes.
 */
export function sinceNames(services: readonly Service[], random: Random): readonly string[] {
  const names = services.flatMap(({ name, mutations, harmless, unrelated, missed }) =>
    mutations.flatMap(({ id }) => (harmless[id] || unrelated[id] || missed[id] ? [] : `${name}/${id}`)),
  );
  return shuffled(names, random);
}

/**
 * Checks whether `run --since` finds a mutant's bug. Do not call this concurrently for one service, because all its
 * mutants are written into the same folder.
 */
export async function scoreSince(mutant: Mutant, service: Service, options: RunOptions): Promise<SinceScore> {
  if (service.build !== undefined || /[+@]/.test(mutant.name))
    throw new Error(`--since: found ${mutant.name}, expected a mutation alone, in a service without \`build\``);
  const directory = await committed(mutantOf(service, "none"), options);
  writeFiles(directory, mutant.files);
  const run = async (log: string, ...choice: readonly string[]) => {
    for (const name of ["reports", ".idemproof", "__pycache__"])
      rmSync(join(directory, name), { recursive: true, force: true });
    const args = ["run", "target.yaml", "--quick", "--no-minimise", ...limitsOf(mutant, options), ...choice];
    const { output } = await idemproofIn(directory, options, args, `${folderOf(mutant, options.root)}.${log}.txt`);
    return judgementOf(output);
  };
  const selected = await run("since", "--since", "HEAD");
  const lines = [...(await selectionIn(directory)), selected.line];
  if (selected.verdict === "fail") return { result: "caught", lines };
  const whole = await run("whole");
  const otherwise = [selected.verdict, whole.verdict].includes("error") ? "no verdict" : "fails neither run";
  return { result: whole.verdict === "fail" ? "escaped" : otherwise, lines: [...lines, `whole run: ${whole.line}`] };
}

async function selectionIn(directory: string): Promise<readonly string[]> {
  const path = join(directory, "reports", "latest", "report.json");
  const { since } = existsSync(path) ? await readReport(path) : {};
  if (since === undefined) return [];
  const { changed, unchanged } = since;
  const reasons = new Set(changed.flatMap((one) => one.reasons));
  return [`selected ${changed.length} of ${changed.length + unchanged.length} routes`, ...reasons];
}

/**
 * Returns a Git repository with the unmutated service, in which `idemproof init` has run and all files are committed.
 * It reuses the folder of an earlier call if possible.
 */
async function committed(correct: Mutant, options: RunOptions): Promise<string> {
  const directory = folderOf(correct, options.root);
  if (existsSync(join(directory, ".git"))) {
    writeFiles(directory, correct.files);
    if (git(directory, "status", "--porcelain").length === 0) return directory;
  }
  await writeProject(correct, options.root);
  const failure = await initTarget(correct, options);
  if (failure) throw new Error(`init failed for ${correct.name}: ${failure.line}`);
  commitAll(directory);
  return directory;
}

export function commitAll(directory: string): void {
  writeFiles(directory, { ".gitignore": IGNORED.join("\n") });
  git(directory, "init", "--quiet");
  git(directory, "add", "--all");
  git(directory, "commit", "--no-gpg-sign", "--message", "Add the correct service");
}

function git(directory: string, ...words: readonly string[]): Buffer {
  return execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.com", ...words], { cwd: directory });
}
