/** Offers the lines for `.gitignore` and a workflow for GitHub Actions. `--yes` alone changes neither. */
import { existsSync } from "node:fs";
import { appendFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { shellWord } from "../core/shell-word.ts";
import type { Dialog } from "./dialog.ts";
import { unsetVariables } from "./summary.ts";

const IGNORED = [".idemproof/", "reports/"];
const TOOLS = { uv: "pipx install", poetry: "pipx install", pipenv: "pipx install", pnpm: "npm install --global" };

/** Resolves to what was written, or to how to get it. `isWanted`: `--ci`. `target`: the text of the target file. */
export async function repositoryNotes(
  file: string,
  target: string,
  isWanted: boolean,
  dialog: Dialog,
): Promise<string[]> {
  const notes: string[] = [];
  const root = repositoryRoot();
  const texts = await Promise.all([".", root].map((one) => readFile(join(one, ".gitignore"), "utf8").catch(() => "")));
  const lines = texts.flatMap((text) => text.split(/\r?\n/)).map((line) => line.trim().replaceAll(/^\/|\/\*?$/g, ""));
  const missing = IGNORED.filter((one) => !lines.includes(one.slice(0, -1)));
  if (missing.length > 0 && (isWanted || (await dialog.confirm(`Add ${missing.join(" and ")} to .gitignore?`)))) {
    await appendFile(".gitignore", `${/[^\n]$/.test(texts[0] ?? "") ? "\n" : ""}${missing.join("\n")}\n`);
    notes.push(`added ${missing.join(" and ")} to .gitignore`);
  } else if (missing.length > 0) notes.push(`for .gitignore: ${missing.join(" ")}`);
  const path = relative(".", join(root, ".github", "workflows", "idemproof.yml"));
  if (existsSync(path) || !/^start:/m.test(target)) return notes;
  if (!isWanted && !(await dialog.confirm(`Write ${path}, which runs the test for each pull request?`)))
    return [...notes, "init with --ci also writes a workflow for GitHub Actions"];
  await mkdir(dirname(resolve(path)), { recursive: true });
  await writeFile(path, workflowText(relative(root, "."), file, target), { flag: "wx" });
  const isListed = (await readFile("package.json", "utf8").catch(() => "")).includes('"idemproof"');
  return [
    ...notes,
    `wrote ${path}`,
    ...(isListed ? [] : ["the workflow takes idemproof from package.json: add it there"]),
  ];
}

/** Outside a repository: the working directory. */
function repositoryRoot(): string {
  for (let folder = resolve("."); folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, ".git"))) return folder;
  return resolve(".");
}

function installCommand(): string {
  if (existsSync("pnpm-lock.yaml")) return "npx --yes pnpm install --frozen-lockfile";
  if (existsSync("yarn.lock")) return "yarn install --frozen-lockfile";
  return existsSync("package-lock.json") ? "npm ci" : "npm install";
}

/** GitHub's runners have Python with pipx, Go, Java, Yarn, and Docker. */
export function workflowText(folder: string, file: string, target: string): string {
  const variables = unsetVariables(target, {});
  const programs = [
    ...(target.includes("${redis") ? ["redis-server"] : []),
    ...(target.includes("${mysql") ? ["mariadb-server"] : []),
    ...(target.includes("${amqp") ? ["rabbitmq-server"] : []),
  ];
  const commands = target.replaceAll(/(^| )#.*/gm, "");
  const tools = Object.entries(TOOLS).filter(([name]) =>
    new RegExp(`(?<!--yes )\\b${name} (install|run|sync)\\b`).test(commands),
  );
  const steps = [
    { uses: "actions/checkout@v5" },
    // The cache would need pnpm before it is installed.
    { uses: "actions/setup-node@v5", with: { "node-version": 24, "package-manager-cache": false } },
    ...tools.map(([name, installer]) => ({ run: `${installer} ${name}` })),
    ...(programs.length === 0 ? [] : [{ run: `sudo apt-get update && sudo apt-get install -y ${programs.join(" ")}` }]),
    { name: "Install the packages, with idemproof among them", run: installCommand() },
    ...(/\bplaywright test\b/.test(commands) ? [{ run: "npx --no-install playwright install --with-deps" }] : []),
    ...(/^ {2}compose:/m.test(target) ? [{ run: "npm install --no-save testcontainers@11.14" }] : []),
    {
      // Without the option, npx would download any package of this name.
      run: `npx --no-install idemproof run ${shellWord(file)} --quick`,
      ...(variables.length > 0 && {
        env: Object.fromEntries(variables.map((name) => [name, `\${{ secrets.${name} }}`])),
      }),
    },
    { if: "always()", uses: "actions/upload-artifact@v7", with: { name: "idemproof", path: join(folder, "reports") } },
  ];
  const job = {
    "runs-on": "ubuntu-latest",
    ...(folder !== "" && { defaults: { run: { "working-directory": folder } } }),
    steps,
  };
  return stringify({ name: "Idemproof", on: "pull_request", jobs: { idemproof: job } }, { lineWidth: 0 });
}
