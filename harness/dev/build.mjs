/**
 * `npm run build`. Compiles from scratch, unless the sources and `dist` have the same content as after the last build.
 * It runs before anything is compiled, so it is JavaScript.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const STAMP = join("dist", ".stamp");
const SETTINGS = ["package.json", "package-lock.json", "tsconfig.json", "node_modules/typescript/package.json"];

/** npm sets this while it builds a package that is installed from git. Checking types is most of the compiler's work. */
const isForUser = process.env["_PACOTE_NO_PREPARE_"] !== undefined;

const code = ["harness", "scenarios", "targets"].flatMap(filesIn).filter((path) => /\.([cm]?ts|tsx|mjs)$/.test(path));
/** The hooks for Python, which the compiler does not copy. */
const python = filesIn("harness").filter(
  (path) => path.endsWith(".py") && !path.startsWith(join("harness", "dev", "/")),
);
// Read before the compiler runs, so that an edit during the build causes another build.
const sources = digestOf([...SETTINGS.filter(existsSync), ...code, ...python]);
const stamp = () => `${sources} ${digestOf(filesIn("dist"))}\n`;

if (!existsSync(STAMP) || readFileSync(STAMP, "utf8") !== stamp()) {
  rmSync("dist", { recursive: true, force: true });
  const { status, error } = spawnSync("tsc", isForUser ? ["--noCheck", "--sourceMap", "false"] : [], {
    stdio: "inherit",
  });
  if (error) console.error(`tsc does not start (${error.message}): run npm ci, then npm run build`);
  if (status !== 0) process.exit(1);
  for (const path of python) cpSync(path, join("dist", path));
  chmodSync("dist/harness/cli/main.js", 0o755);
  writeFileSync(STAMP, stamp());
}

/** @type {(folder: string) => string[]} */
function filesIn(folder) {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== "node_modules" && !name.startsWith("."))
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : [join(folder, entry.name)]));
}

/** @param {readonly string[]} paths */
function digestOf(paths) {
  const hash = createHash("sha256");
  for (const path of paths.toSorted()) hash.update(`\0${path}\0`).update(readFileSync(path));
  return hash.digest("hex");
}
