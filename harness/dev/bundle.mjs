/**
 * Joins the compiled command line and the judge of a load into a few files in `dist/bundle`, because Node.js is slow to load 2,000 small ones.
 * The bundle has only our own code, with its names. A `//#region` comment names the file of each part.
 * The API, other threads, and child processes load the compiled files, and share no state with the command line.
 */
import { readdirSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve } from "node:path";
import { build } from "rolldown";

const FOLDER = resolve("dist/bundle");
/** Each entry point that starts the bundle, with the module beside it that does its work. */
const ENTRIES = {
  "dist/harness/cli/main.js": "start.js",
  "dist/harness/load/judging/judge-worker.js": "judge-loop.js",
};
/** How `api/scenarios.ts` loads a scenario. Left as it is, it would load a second copy of the modules that they use. */
const SCENARIO_IMPORT = "import(__rewriteRelativeImportExtension(pathToFileURL(join(FOLDER, file)).href))";
const SCENARIOS = "\0scenarios";

/** Each entry point gets a bundle of its own, because shared parts would split the judge into 150 files. */
export async function bundle() {
  for (const [entry, name] of Object.entries(ENTRIES)) {
    await bundleFrom(resolve(dirname(entry), name));
    writeFileSync(entry, starterOf(entry, name));
  }
}

/** @param {string} input */
async function bundleFrom(input) {
  await build({
    input,
    platform: "node",
    external: (name) => name !== SCENARIOS && !name.startsWith(".") && !isAbsolute(name),
    plugins: [
      { name: "own-place", transform: withOwnPlace },
      {
        name: "scenarios",
        transform: (code) => code.replace(SCENARIO_IMPORT, `import("\\0scenarios").then((all) => all.default[file])`),
        resolveId: (name) => (name === SCENARIOS ? name : null),
        load: (name) => (name === SCENARIOS ? scenariosByFile() : null),
      },
    ],
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    output: { dir: FOLDER, comments: false, keepNames: true, strictExecutionOrder: true },
  });
}

/**
 * Any later run of the compiler overwrites this text, so an outdated bundle never starts.
 * @type {(entry: string, name: string) => string}
 */
function starterOf(entry, name) {
  return `#!/usr/bin/env node
import { existsSync } from "node:fs";

const bundled = new URL("${relative(dirname(entry), FOLDER)}/${name}", import.meta.url);
await import(existsSync(bundled) ? bundled.href : "./${name}");
`;
}

/**
 * Gives a module the `import.meta` of its compiled file, so that it still finds the files beside it.
 * @type {(code: string, path: string) => string}
 */
function withOwnPlace(code, path) {
  if (!code.includes("import.meta")) return code;
  const [other] = /import\.meta(?!\.url|\.dirname|\.resolve\("\w).*/.exec(code) ?? [];
  if (other) throw new Error(`${path}: found ${other}, expected import.meta.url or import.meta.dirname`);
  return code
    .replaceAll("import.meta.url", `new URL("${relative(FOLDER, path)}", import.meta.url).href`)
    .replaceAll("import.meta.dirname", `joinPath(import.meta.dirname, "${relative(FOLDER, dirname(path))}")`)
    .concat('\nimport { join as joinPath } from "node:path";');
}

function scenariosByFile() {
  const files = readdirSync("dist/scenarios").filter((name) => /(?<!\.test)\.js$/.test(name));
  const imports = files.map(
    (file, at) => `import * as s${at} from ${JSON.stringify(resolve("dist/scenarios", file))};`,
  );
  return `${imports.join("\n")}\nexport default { ${files.map((file, at) => `"${file}": s${at}`).join(", ")} };`;
}
