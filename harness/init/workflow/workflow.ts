/**
 * Generates the GitHub Actions workflow. It does not install pipx, Yarn, Docker, or database clients, because GitHub's
 * runners already have them.
 */

import { join } from "node:path";
import { stringify } from "yaml";
import { shellWord } from "../../core/shell-word.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { unsetVariables } from "../summary.ts";
import type { CiProject } from "./ci-project.ts";
import { goSteps, javaSteps, nodeSteps } from "./language-steps.ts";
import { managerSteps, nodePackageSteps, packageRunner } from "./node-packages.ts";
import { listedSpecOf, npmPermissionFor, type PackageSource, TARBALL } from "./own-package.ts";
import { pythonPackageSteps, pythonSteps } from "./python-steps.ts";
import { type Step, verbatim } from "./step.ts";

/** Relative to the root of the repository. */
export const WORKFLOW = ".github/workflows/idemproof.yml";

const TOOLS = { uv: "pipx install", poetry: "pipx install", pipenv: "pipx install" };
const SERVERS = { redis: "redis-server", mysql: "mariadb-server", amqp: "rabbitmq-server" };
const TESTCONTAINERS = "testcontainers@11.14";
const OWN_FOLDER = "$RUNNER_TEMP/idemproof";
const CACHE = "~/.cache/idemproof";

export function workflowText(project: CiProject, source: PackageSource): string {
  const { folder } = project;
  const cache = cacheOf(project);
  // Skip the Go and Java setup for a compose file, because its images include their runtimes and packages.
  const ofLanguages = project.isCompose ? [] : [goSteps, javaSteps];
  const steps: readonly Step[] = [
    { uses: "actions/checkout@v5" },
    ...[nodeSteps, managerSteps, pythonSteps, ...ofLanguages, toolSteps, serverSteps, nodePackageSteps].flatMap(
      (stepsOf) => stepsOf(project),
    ),
    ...pythonPackageSteps(project),
    ...installSteps(project, source),
    { uses: "actions/cache/restore@v5", with: { ...cache, "restore-keys": "idemproof-${{ runner.os }}-" } },
    runStep(project, source),
    { if: "${{ !cancelled() }}", uses: "actions/cache/save@v5", with: cache },
    {
      if: "always()",
      uses: "actions/upload-artifact@v7",
      with: { name: "idemproof", path: verbatim(join(folder, "reports")) },
    },
  ];
  const job = {
    "runs-on": "ubuntu-latest",
    ...(folder !== "" && { defaults: { run: { "working-directory": verbatim(folder) } } }),
    steps,
  };
  // Also runs on the main branch, because a pull request can read only its own cache and its base branch's cache.
  const on = { pull_request: null, push: { branches: mainBranches(project) } };
  const workflow = { name: "Idemproof", on, permissions: { contents: "read" }, jobs: { idemproof: job } };
  return stringify(workflow, { lineWidth: 0, nullStr: "", aliasDuplicateObjects: false });
}

/**
 * Whether `start` gets secrets. A cached migration may contain them, and the workflow of any pull request can read the
 * cache.
 */
export function startsWithSecrets({ target }: CiProject): boolean {
  return unsetVariables(JSON.stringify(valueIn(target, ["start"]) ?? ""), {}).length > 0;
}

/**
 * GitHub's cache entries are immutable, so each run saves a new one. Idemproof decides whether a cached result is still
 * valid.
 */
function cacheOf(project: CiProject) {
  const folders = ["toxiproxy-*", "postgres", ...(startsWithSecrets(project) ? [] : ["migrations"])];
  return {
    path: folders.map((name) => `${CACHE}/${name}`).join("\n"),
    key: "idemproof-${{ runner.os }}-${{ github.run_id }}-${{ github.run_attempt }}",
  };
}

function toolSteps({ values }: CiProject): readonly Step[] {
  return Object.entries(TOOLS)
    .filter(([name]) => new RegExp(`\\b${name} (install|run|sync|venv|pip|exec)\\b`).test(values))
    .map(([name, installer]) => ({ run: `${installer} ${name}` }));
}

function serverSteps({ values }: CiProject): readonly Step[] {
  const programs = Object.entries(SERVERS).flatMap(([name, program]) => (values.includes(`\${${name}`) ? program : []));
  return programs.length === 0 ? [] : [{ run: `sudo apt-get update && sudo apt-get install -y ${programs.join(" ")}` }];
}

function installSteps(project: CiProject, source: PackageSource): readonly Step[] {
  if (source.kind === "dependency")
    return project.isCompose
      ? [{ run: `npm install --no-save${npmPermissionFor(listedSpecOf(project) ?? "")} ${TESTCONTAINERS}` }]
      : [];
  const from = source.kind === "url" ? verbatim(shellWord(source.url)) : `"$GITHUB_WORKSPACE/${TARBALL}"`;
  const packages = [from, ...(project.isCompose ? [TESTCONTAINERS] : [])].join(" ");
  return [
    {
      name: "Install Idemproof outside the project",
      run: `npm install --prefix "${OWN_FOLDER}" --no-audit --no-fund${source.kind === "url" ? npmPermissionFor(source.url) : ""} ${packages}`,
    },
  ];
}

function runStep(project: CiProject, { kind }: PackageSource): Step {
  const { file, text } = project;
  const program =
    kind === "dependency" ? `${packageRunner(project)} idemproof` : `"${OWN_FOLDER}/node_modules/.bin/idemproof"`;
  const secrets = unsetVariables(text, {}).map((name) => [name, `\${{ secrets.${name} }}`]);
  return {
    name: "Run Idemproof",
    run: `${program} run ${verbatim(shellWord(file.replace(/^-/, "./-")))} --quick`,
    env: { IDEMPROOF_CACHE_SCOPE: `\${{ hashFiles('${WORKFLOW}') }}`, ...Object.fromEntries(secrets) },
  };
}

function mainBranches(project: CiProject): readonly string[] {
  const own = project.firstMatch([[".git/refs/remotes/origin/HEAD", /^ref: refs\/remotes\/origin\/([\w./-]+)$/m]]);
  return own === undefined ? ["main", "master"] : [own];
}
