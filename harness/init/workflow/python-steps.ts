/** The steps that set up Python, and install the packages that `start.install` assumes are already there. */
import { join, relative } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import type { CiProject } from "./ci-project.ts";
import { pythonTestsOf } from "./python-tests.ts";
import { type Step, verbatim } from "./step.ts";

const USUAL_PYTHON = "3.12";
const MARKS = ["requirements.txt", "pyproject.toml", "Pipfile", "setup.py", "manage.py", ".python-version"];

/**
 * The version of the developer's virtual environment is preferred to a range, whose newest version may lack packages.
 */
const VERSIONS = [
  [".python-version", /^(3\.\d+)/m],
  [".tool-versions", /^python +(3\.\d+)/m],
  ["runtime.txt", /^python-(3\.\d+)/],
  ["Pipfile", /^python_(?:full_)?version *= *["'](3\.\d+)/m],
  ["Dockerfile", /^FROM +(?:\S*\/)?python:(3\.\d+)/im],
  [".venv/pyvenv.cfg", /^version(?:_info)? *= *(3\.\d+)/m],
  ["venv/pyvenv.cfg", /^version(?:_info)? *= *(3\.\d+)/m],
] as const;

export function pythonSteps(project: CiProject): readonly Step[] {
  const isOfService = !project.isCompose && project.find(...MARKS) !== undefined;
  if (!isOfService && pythonTestsOf(project).length === 0) return [];
  return [{ uses: "actions/setup-python@v6", with: versionOf(project) }];
}

function versionOf(project: CiProject): NonNullable<Step["with"]> {
  const version = project.firstMatch(VERSIONS);
  const file = /^(requires-)?python *=/m.test(project.read("pyproject.toml")) && project.find("pyproject.toml");
  if (version === undefined && file) return { "python-version-file": verbatim(file) };
  return { "python-version": version ?? USUAL_PYTHON };
}

export function pythonPackageSteps(project: CiProject): readonly Step[] {
  const commands = [...new Set([...(project.isCompose ? [] : serviceCommands(project)), ...testCommands(project)])];
  if (commands.length === 0) return [];
  const folder = relative(project.root, project.serviceFolder);
  return [
    {
      name: "Install the packages of Python",
      run: verbatim(commands.join("\n")),
      ...(folder !== project.folder && { "working-directory": verbatim(folder || ".") }),
    },
  ];
}

function serviceCommands(project: CiProject): readonly string[] {
  const tool = /\b(uv|poetry|pipenv) run\b/.exec(project.values)?.[1];
  if (installsItself(project) || tool === "uv") return [];
  if (tool !== undefined) return [`${tool} install${tool === "poetry" ? " --no-root" : ""}`];
  const [venv, wanted] = [serviceVenv(project), requirementsOf(project)];
  return wanted.length === 0 ? [] : [...creationOf(venv), ...pipCommands(venv, wanted)];
}

/**
 * Installs each test's packages into the Python that runs the test. Plain `python` cannot import from the service's
 * virtual environment.
 */
function testCommands(project: CiProject): readonly string[] {
  return pythonTestsOf(project).flatMap(({ venv, lists, packages }) => {
    const ofTest = [...lists.map((list) => `-r ${shellWord(pathOf(list, project))}`), ...packages];
    if (venv === undefined || venv !== serviceVenv(project) || !installsItself(project))
      return [...creationOf(venv), ...pipCommands(venv, [...requirementsOf(project), ...ofTest])];
    // Runs `start.install` now, because the run would create the environment too late for the test's packages. A uv
    // environment has no pip.
    const own = project.start("install");
    return ofTest.length === 0 || /\buv\b/.test(own) ? [] : [own, ...pipCommands(venv, ofTest)];
  });
}

function installsItself(project: CiProject): boolean {
  return /\b(pip3?|uv|poetry|pipenv|make)\b/.test(project.start("install"));
}

function serviceVenv(project: CiProject): string | undefined {
  return /(?<![\w./-])([\w.][\w./-]*)\/bin\/\w/.exec(project.start("command"))?.[1];
}

/** The `pip install` arguments for the project's dependencies. */
function requirementsOf(project: CiProject): readonly string[] {
  const [list, manifest] = [project.find("requirements.txt"), project.find("pyproject.toml", "setup.py")];
  if (list !== undefined) return [`-r ${shellWord(pathOf(list, project))}`];
  const isPackage =
    manifest?.endsWith("setup.py") || /^\[(project|tool\.poetry)\]/m.test(project.read("pyproject.toml"));
  if (manifest === undefined || !isPackage) return [];
  // Skip projects that use uv or Poetry, because they are often applications that pip cannot build.
  const isManaged = /\b(uv|poetry) /.test(project.values);
  return isManaged ? [] : [`-e ${shellWord(`./${pathOf(join(manifest, ".."), project)}`)}`];
}

function creationOf(venv: string | undefined): readonly string[] {
  return venv === undefined ? [] : [`python -m venv ${shellWord(venv)}`];
}

function pipCommands(venv: string | undefined, wanted: readonly string[]): readonly string[] {
  const pip = venv === undefined ? "python -m pip" : shellWord(`${venv}/bin/pip`);
  return wanted.map((one) => `${pip} install ${one}`);
}

function pathOf(file: string, { serviceFolder, root }: CiProject): string {
  return relative(serviceFolder, join(root, file));
}
