/**
 * Runs the commands on a page of the manual as a reader would: in one shell, in a new project that has Idemproof
 * installed.
 */
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../../service/network/port.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { PROJECT, runProcess } from "../testing/command.ts";
import { type ManualPage, stepsOf } from "./manual.ts";

const END_OF_STEP = "-- end of a step --";
/** The manual's examples start their servers on port 3000. We replace that number with a free port to run them. */
const PORT = /(?<=PORT=|127\.0\.0\.1:)3000\b/g;
/**
 * Shell setup. It replaces `npx` with a function that needs no registry. On exit, it kills the servers that are still
 * running.
 */
const PRELUDE = `exec 2>&1
npx() { node "node_modules/.bin/$@"; }
trap 'kill $(jobs -p) 2>/dev/null' EXIT`;
/** Restores the defaults that a user has, because the test suite overrides them. A user also has a name in Git. */
const ENV = {
  IDEMPROOF_VERBOSE: "0",
  IDEMPROOF_NO_MINIMISE: "",
  NO_COLOR: "1",
  GITHUB_ACTIONS: "",
  GITHUB_STEP_SUMMARY: "",
  GIT_CONFIG_GLOBAL: "/dev/null",
  GIT_AUTHOR_NAME: "Reader",
  GIT_AUTHOR_EMAIL: "reader@example.com",
  GIT_COMMITTER_NAME: "Reader",
  GIT_COMMITTER_EMAIL: "reader@example.com",
};
const INSTALLED = {
  idemproof: ".",
  fastify: "node_modules/fastify",
  pg: "node_modules/pg",
  ".bin/idemproof": "dist/harness/cli/main.js",
};

/**
 * Returns the output of each `bash` block. Starts a database if the page tells the reader to export `DATABASE_URL`.
 */
export async function runPage(page: ManualPage): Promise<readonly string[]> {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-page-"));
  try {
    await using reaper = new Reaper();
    const port = String(await freePort());
    await mkdir(join(directory, "node_modules", ".bin"), { recursive: true });
    for (const [name, path] of Object.entries(INSTALLED))
      await symlink(join(PROJECT, path), join(directory, "node_modules", name));
    for (const { savedAs, text } of page.blocks)
      if (savedAs) await writeFile(join(directory, savedAs), text.replace(PORT, port));
    const options = { secrets: [], signal: new AbortController().signal, showsChanges: true };
    const database =
      page.markdown.includes("export DATABASE_URL=") && (await startPostgres(reaper, directory, options));
    const steps = stepsOf(page).map(({ text }) => `${text.replace(PORT, port)}echo "${END_OF_STEP}"`);
    const env = { ...ENV, ...(database && { DATABASE_URL: database.url }) };
    const { stdout } = await runProcess("bash", ["-c", [PRELUDE, ...steps].join("\n")], { directory, env });
    return stdout.split(`${END_OF_STEP}\n`);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
