/** The steps that set up Python, and install the packages that `start.install` leaves to the developer's machine. */
import { join, relative } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";
import { type Step, verbatim } from "./step.ts";

const USUAL_PYTHON = "3.12";
const MARKS = ["requirements.txt", "pyproject.toml", "Pipfile", "setup.py", "manage.py", ".python-version"];
const TEST_REQUIREMENTS = ["requirements-test.txt", "requirements-dev.txt", "dev-requirements.txt"];

/** The developer's environment comes before a range, whose newest version may lack packages. */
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
  if (project.find(...MARKS) === undefined) return [];
  return [{ uses: "actions/setup-python@v6", with: versionOf(project) }];
}

function versionOf(project: CiProject): NonNullable<Step["with"]> {
  const version = project.firstMatch(VERSIONS);
  const file = /^(requires-)?python *=/m.test(project.read("pyproject.toml")) && project.find("pyproject.toml");
  if (version === undefined && file) return { "python-version-file": verbatim(file) };
  return { "python-version": version ?? USUAL_PYTHON };
}

export function pythonPackageSteps(project: CiProject): readonly Step[] {
  const commands = installCommands(project);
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

function installCommands(project: CiProject): readonly string[] {
  const { values, root, serviceFolder } = project;
  const own = project.start("install");
  const installs = /\b(pip3?|uv|poetry|pipenv|make)\b/.test(own);
  const tool = /\b(uv|poetry|pipenv) run\b/.exec(values)?.[1];
  if (tool !== undefined)
    return installs || tool === "uv" ? [] : [`${tool} install${tool === "poetry" ? " --no-root" : ""}`];
  if (/\buv\b/.test(own)) return [];
  const venv = /(?<![\w./-])([\w.][\w./-]*)\/bin\/\w/.exec(project.start("command"))?.[1];
  const pip = venv === undefined ? "python -m pip install" : `${shellWord(`${venv}/bin/pip`)} install`;
  const pathOf = (file: string): string => shellWord(relative(serviceFolder, join(root, file)));
  const hasPythonTest = /\b(pytest|python[\d.]*)\b/.test(JSON.stringify(valueIn(project.target, ["journeys"]) ?? ""));
  const ofTests = hasPythonTest ? project.find(...TEST_REQUIREMENTS) : undefined;
  const forTests = ofTests === undefined ? [] : [`${pip} -r ${pathOf(ofTests)}`];
  // A test that starts with plain `python` does not see the packages in the environment of the service.
  const isOutside =
    venv !== undefined && /"command":"python[\d.]* /.test(JSON.stringify(valueIn(project.target, ["journeys"]) ?? ""));
  const lists = isOutside ? [project.find("requirements.txt") ?? [], ofTests ?? []].flat() : [];
  const forOtherPython = lists.map((file) => `python -m pip install -r ${pathOf(file)}`);
  // The run would make the environment too late for the packages of the test.
  if (installs) return [...(forTests.length === 0 ? [] : [own, ...forTests]), ...forOtherPython];
  const [list, manifest] = [project.find("requirements.txt"), project.find("pyproject.toml", "setup.py")];
  const isPackage =
    manifest?.endsWith("setup.py") || /^\[(project|tool\.poetry)\]/m.test(project.read("pyproject.toml"));
  const wanted = list
    ? `-r ${pathOf(list)}`
    : manifest && isPackage && `-e ${shellWord(`./${relative(serviceFolder, join(root, manifest, ".."))}`)}`;
  if (!wanted) return forTests;
  return [
    ...(venv === undefined ? [] : [`python -m venv ${shellWord(venv)}`]),
    `${pip} ${wanted}`,
    ...forTests,
    ...forOtherPython,
  ];
}
