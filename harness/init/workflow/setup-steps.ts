/**
 * Builds the workflow steps that prepare a GitHub Actions runner. They do not install pipx, Yarn, Docker, or database
 * clients, because GitHub's runners already have them.
 */

import { shellWord } from "../../core/shell-word.ts";
import type { CiProject } from "./ci-project.ts";
import { goSteps, javaSteps, nodeSteps } from "./language-steps.ts";
import { managerSteps, nodePackageSteps, packageRunner, usesNpm } from "./node-packages.ts";
import { listedSpecOf, npmPermissionFor, type PackageSource, TARBALL } from "./own-package.ts";
import { pythonPackageSteps, pythonSteps } from "./python-steps.ts";
import { type Step, verbatim } from "./step.ts";

const TOOLS = { uv: "pipx install", poetry: "pipx install", pipenv: "pipx install" };
const SERVERS = { redis: "redis-server", mysql: "mariadb-server", amqp: "rabbitmq-server" };
const TESTCONTAINERS = "testcontainers@11.14";
const OWN_FOLDER = "$RUNNER_TEMP/idemproof";

/** Returns the steps that install Idemproof, and everything that the service and its test need. */
export function runSetup(project: CiProject, source: PackageSource): readonly Step[] {
  // Skip the Go and Java setup for a compose file, because its images include their runtimes and packages.
  const ofLanguages = project.isCompose ? [] : [goSteps, javaSteps];
  const ofTools = [nodeSteps, managerSteps, pythonSteps, ...ofLanguages, toolSteps, serverSteps];
  return [...ofTools, nodePackageSteps, pythonPackageSteps, installSteps].flatMap((stepsOf) =>
    stepsOf(project, source),
  );
}

/** Returns the steps that install only what the command `idemproof merge` needs. */
export function mergeSetup(project: CiProject, source: PackageSource): readonly Step[] {
  const ofPackage = source.kind === "dependency" ? [managerSteps, nodePackageSteps] : [installSteps];
  return [nodeSteps, ...ofPackage].flatMap((stepsOf) => stepsOf(project, source));
}

/** Returns the command that starts Idemproof after the steps of `runSetup` or `mergeSetup` have installed it. */
export function installedCommand(project: CiProject, { kind }: PackageSource): string {
  return kind === "dependency" ? `${packageRunner(project)} idemproof` : `"${OWN_FOLDER}/node_modules/.bin/idemproof"`;
}

/** Returns the variables with which Idemproof finds what the steps of `runSetup` have installed. */
export function setupVariables(project: CiProject, source: PackageSource): Step["env"] {
  return needsOwnFolder(project, source) ? { NODE_PATH: "${{ runner.temp }}/idemproof/node_modules" } : {};
}

/** Whether testcontainers must lie outside the project. npm cannot add it to the packages of another manager. */
function needsOwnFolder(project: CiProject, { kind }: PackageSource): boolean {
  return kind === "dependency" && project.isCompose && !usesNpm(project);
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
  if (needsOwnFolder(project, source))
    return [{ run: `npm install --prefix "${OWN_FOLDER}" --no-audit --no-fund ${TESTCONTAINERS}` }];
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
