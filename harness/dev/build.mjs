/**
 * `npm run build`. Compiles from scratch, unless the sources and `dist` have the same content as after the last build.
 * It runs before anything is compiled, so it is JavaScript.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bundle } from "./bundle.mjs";

const STAMP = join("dist", ".stamp");
const SETTINGS = ["package.json", "package-lock.json", "tsconfig.json", "node_modules/typescript/package.json"];
/**
 * What `npm pack` leaves out of `dist`. These patterns cannot stand in `files` of package.json: there, npm 12 makes a
 * rule of each matching file, and tests each file against each rule for many minutes.
 */
const NOT_PACKED = `.*
*.map
*.test.*
/harness/dev
/scenarios/*.d.ts
/harness/@(cli|clients|http|init|journeys|load|operations|service)/**/*.d.ts
!/harness/load/report/*.d.ts
/harness/@(api/terminal|report/reporters)/**/*.d.ts
`;
/** The exports of these files spell out their types. Their imports lead to nearly all of the code. */
const API = ["index", "vitest", "idemproof-error"].map((name) => `../harness/api/${name}.ts`);
/** A user can import their types too, which the compiler has to infer. */
const INFERRED = [
  "../harness/api/public-types.ts",
  ...["reference", "zoo", "claims", "stores"].map((name) => `../targets/${name}/**/*.ts`),
];

/** npm sets this while it builds a package that is installed from Git. */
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
  if (isForUser) {
    // Types take most of the compiler's time, and only the declarations need them.
    compileShipped({ declaration: false, noResolve: true, types: [] });
    compileShipped({ emitDeclarationOnly: true, noResolve: true, types: [] }, API);
    compileShipped({ emitDeclarationOnly: true }, INFERRED);
  } else compile([]);
  writeFileSync(join("dist", ".npmignore"), NOT_PACKED);
  for (const path of python) cpSync(path, join("dist", path));
  await bundle();
  chmodSync("dist/harness/cli/main.js", 0o755);
  writeFileSync(STAMP, stamp());
}

/** @type {(options: object, include?: readonly string[]) => void} */
function compileShipped(options, include) {
  const path = join("dist", "tsconfig.json");
  const compilerOptions = { noCheck: true, sourceMap: false, ...options };
  const exclude = ["../harness/dev", "../**/*.test.*"];
  mkdirSync("dist", { recursive: true });
  writeFileSync(path, JSON.stringify({ extends: "../tsconfig.json", compilerOptions, include, exclude }));
  compile(["--project", path]);
  rmSync(path);
}

/** @param {readonly string[]} args */
function compile(args) {
  const { status, error } = spawnSync("tsc", args, { stdio: "inherit" });
  if (error) console.error(`tsc does not start (${error.message}): run npm ci, then npm run build`);
  if (status !== 0) process.exit(1);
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
