import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { CiProject } from "./ci-project.ts";
import { jobNeeds } from "./job-needs.ts";
import { packageSourceOf } from "./own-package.ts";
import { planStep } from "./plan-step.ts";
import type { Step } from "./step.ts";
import { gateWorkflow, nightlyWorkflow } from "./workflow.ts";
import { workflowFileOf } from "./workflow-file.ts";

type Files = Readonly<Record<string, string>>;

async function projectOf(files: Files, target = "start: {}", file = "target.yaml"): Promise<CiProject> {
  return new CiProject(await temporaryFiles({ ".git/HEAD": "", ...files }), file, target);
}

async function workflowsOf(...given: Parameters<typeof projectOf>) {
  const project = await projectOf(...given);
  return [gateWorkflow, nightlyWorkflow].map((textOf) => parse(textOf(project, packageSourceOf(project))));
}

async function jobsOf(...given: Parameters<typeof projectOf>) {
  const [gate, nightly] = await workflowsOf(...given);
  return { ...gate.jobs, ...nightly.jobs };
}

async function stepsOf(...given: Parameters<typeof projectOf>): Promise<readonly Step[]> {
  return (await jobsOf(...given)).idemproof.steps;
}

const commandsIn = (steps: readonly Step[]): readonly string[] => steps.flatMap(({ run }) => run ?? []);
const listing = (spec: string): Files => ({ "package.json": JSON.stringify({ devDependencies: { idemproof: spec } }) });

const JOURNEYS = "start: {}\njourneys: { a: { command: ./a }, b: { command: ./b, snapshot: $(exit) b.yaml }, c: {} }";

test("a pull request gets its history, and the shell gets its base branch only in a variable", async () => {
  const steps = await stepsOf({}, JOURNEYS);
  expect(steps[0]?.with).toEqual({ "fetch-depth": 0 });
  expect(commandsIn(steps).at(-1)).toContain('--quick --against "$IDEMPROOF_BASE"');
  expect(commandsIn(steps).join()).not.toContain("${{");
});

test("a merge queue gets the required check against its base commit, and the gate has no schedule", async () => {
  const [gate, nightly] = await workflowsOf({}, JOURNEYS);
  expect(Object.keys(gate.on)).toEqual(["pull_request", "merge_group", "workflow_dispatch"]);
  expect(Object.keys(nightly.on)).toEqual(["schedule", "workflow_dispatch"]);
  expect(Object.keys(gate.jobs)).toEqual(["idemproof", "key-cost"]);
  expect(gate.jobs.idemproof.if).toBeUndefined();
  expect(JSON.stringify(gate.jobs)).toContain('"IDEMPROOF_BASE":"${{ github.event.merge_group.base_sha || ');
});

test.each([
  [JOURNEYS, true],
  ["start: {}\noperations: { pay: {} }", true],
  ["start: {}\noperations: { pay: { pending: {} } }", false],
  ["start: {}\njourneys: { a: { suite: npm test } }", false],
  ["urls: [http://localhost:3000]\noperations: { pay: {} }", false],
])("a job of its own compares the cost of a key with the base: %j", async (target, hasJob) => {
  const steps: readonly Step[] | undefined = (await jobsOf({}, target))["key-cost"]?.steps;
  expect(steps && [steps[0]?.with, commandsIn(steps).at(-1)]).toEqual(
    hasJob
      ? [{ "fetch-depth": 0 }, expect.stringMatching(/ bench target.yaml --against "\$IDEMPROOF_BASE"/)]
      : undefined,
  );
});

test.each([
  ["${postgres}", ""],
  ["sqlite:${scratch}/app.db", " --threshold 'p50 <= base + 10%'"],
])("that job needs counts of statements only if it can get them: %s", async (database, limit) => {
  const target = `start: { env: { DATABASE_URL: "${database}" } }\noperations: { pay: {} }`;
  const command = commandsIn((await jobsOf({}, target))["key-cost"].steps).at(-1);
  expect(command?.replace(/.* bench /, "")).toBe(`target.yaml --against "$IDEMPROOF_BASE"${limit}`);
});

/** Evaluates the expressions in a text. They use only the operators that JavaScript has too. */
const filled = (text: string, context: object): string =>
  text.replaceAll(/\$\{\{(.*?)\}\}/g, (_, code: string) => String(runInNewContext(code, context)));

test("only a later run of the same pull request cancels a run", async () => {
  const [{ concurrency }, nightly] = await workflowsOf({}, JOURNEYS);
  const groupOf = (event_name: string, ref: string, run_id: number) =>
    filled(concurrency.group, { github: { event_name, ref, run_id } });
  expect(concurrency["cancel-in-progress"]).toBe(true);
  expect(groupOf("pull_request", "a", 1)).toBe(groupOf("pull_request", "a", 2));
  expect(groupOf("pull_request", "a", 1)).not.toBe(groupOf("pull_request", "b", 2));
  for (const event of ["merge_group", "workflow_dispatch"])
    expect(groupOf(event, "a", 1)).not.toBe(groupOf(event, "a", 2));
  expect(nightly.concurrency).toBeUndefined();
});

test("a nightly workflow keeps its name for its service after the other file is deleted", async () => {
  const nightly = nightlyWorkflow(await projectOf({}, JOURNEYS), { kind: "tarball" });
  const root = await temporaryFiles({ ".git/HEAD": "", ".github/workflows/idemproof.nightly.yml": nightly });
  expect(addedWorkflow(root, "web", "target.yaml")).toContain("idemproof-web:");
  expect(addedWorkflow(root, "", "target.yaml")).toContain("  idemproof:");
});

/** Writes the workflow for a target file unless it has one, as `init --ci` does in `folder`. Returns its text. */
function addedWorkflow(root: string, folder: string, file: string): string {
  const project = new CiProject(join(root, folder), file, JOURNEYS);
  const path = join(root, workflowFileOf(project).path);
  mkdirSync(dirname(path), { recursive: true });
  if (!existsSync(path)) writeFileSync(path, gateWorkflow(project, packageSourceOf(project)));
  return readFileSync(path, "utf8");
}

test("each target file of a repository gets one workflow, from whichever folder it is named", async () => {
  const root = await temporaryFiles({ ".git/HEAD": "" });
  const services = [
    ["api", "target.yaml", "idemproof"],
    ["services/Billing", "target.yaml", "idemproof-services-billing"],
    ["", "services-billing/target.yaml", "idemproof-services-billing-2"],
    ["api", "admin.yaml", "idemproof-api-admin"],
    ["", "target.yaml", "idemproof-service"],
    ["${{ it's }} é", "target.yaml", "idemproof-it-s"],
  ] as const;
  for (const [folder, file, check] of services) {
    const text = addedWorkflow(root, folder, file);
    expect(Object.keys(parse(text).jobs)[0]).toBe(check);
    expect(text).toContain(`hashFiles('.github/workflows/${check}.yml', '.github/workflows/${check}.nightly.yml')`);
    expect(text).toContain(`restore-keys: ${check}-\${{ runner.os }}-`);
    expect(addedWorkflow(root, "", join(folder, file))).toBe(text);
  }
  const jobs = services.flatMap(([folder, file]) => {
    const nightly = nightlyWorkflow(new CiProject(join(root, folder), file, JOURNEYS), { kind: "tarball" });
    return [addedWorkflow(root, folder, file), nightly].flatMap((text) => Object.keys(parse(text).jobs));
  });
  expect(new Set(jobs).size).toBe(5 * services.length);
});

test("the workflow of e3d817d5 stays with its service", async () => {
  const text = readFileSync(join(FIXTURES, "e3d817d5", "idemproof.yml"), "utf8");
  const root = await temporaryFiles({ ".git/HEAD": "", ".github/workflows/idemproof.yml": text });
  expect(addedWorkflow(root, "api", "target.yaml")).toBe(text);
  expect(addedWorkflow(root, "web", "target.yaml")).toContain("idemproof-web:");
});

test.each(["", "jobs: [", "jobs: { a: null }"])("the workflow %j of another origin keeps its name", async (text) => {
  const project = await projectOf({ ".github/workflows/idemproof.yml": text }, JOURNEYS, "api/target.yaml");
  expect(workflowFileOf(project).path).toBe(".github/workflows/idemproof-api.yml");
});

test("each job that installs or runs the service gets its submodules", async () => {
  const { idemproof, shard, nightly } = await jobsOf({ ".gitmodules": '[submodule "lib"]\n\tpath = lib' });
  for (const { steps } of [idemproof, shard, nightly]) expect(steps[0].with).toEqual({ submodules: "recursive" });
});

test.for([
  ["*.db filter=lfs diff=lfs merge=lfs -text", true],
  ["# *.db filter=lfs", undefined],
] as const)("the attributes %j in any folder set `lfs` to %s", { tags: ["git"] }, async ([attributes, lfs]) => {
  const root = await temporaryFiles({ "seeds/.gitattributes": attributes });
  execFileSync("git", ["init", "--quiet"], { cwd: root });
  expect(parse(addedWorkflow(root, "api", "target.yaml")).jobs.idemproof.steps[0].with.lfs).toBe(lfs);
});

test("the nightly run is full, and each run ends before the time limit of its job", async () => {
  const { idemproof, shard } = await jobsOf({}, JOURNEYS);
  expect(commandsIn(shard.steps).join()).not.toMatch(/--quick|--against/);
  for (const job of [idemproof, shard])
    expect(Number(/--budget (\d+)m/.exec(commandsIn(job.steps).join())?.[1])).toBeLessThan(job["timeout-minutes"]);
});

test.each([
  [0, "refused", [1]],
  [5, "once", [1]],
  [6, "once", [1, 2]],
  [11, "refused", [1, 2, 3]],
  [11, "untested", [1]],
])("two snapshots with %i routes each that say `%s` get the shards %j", async (length, word, expected) => {
  const text = Array.from({ length }, (_, index) => `POST /r${index}: ${word}`).join("\n");
  const project = await projectOf(
    { "api/a.routes.yaml": text, "api/$(exit) b.yaml": text },
    JOURNEYS,
    "api/target.yaml",
  );
  const { run = "", env } = planStep(project);
  execFileSync("sh", ["-ec", run], { cwd: project.root, env: { ...process.env, ...env, GITHUB_OUTPUT: "output" } });
  expect(project.read("output")).toBe(`shards=[${expected}]\n`);
});

test("the workflow installs what the service needs and a runner lacks, and nothing that only a comment names", async () => {
  const target = 'start:\n  install: uv sync # or poetry install, ${redis}, ${env:NAME}\n  env: { BROKER: "${amqp}" }';
  const steps = await stepsOf({}, target);
  expect(commandsIn(steps).slice(0, 2)).toEqual(["pipx install uv", expect.stringMatching(/-y rabbitmq-server$/)]);
  expect(JSON.stringify(steps)).not.toContain("secrets");
});

test("a Node.js project that lists Idemproof runs it from its own packages", async () => {
  const steps = await stepsOf({ ...listing("github:acme/idemproof"), "package-lock.json": "{}" });
  expect(commandsIn(steps)).toEqual([
    "npm ci --allow-git=all",
    "npx --no-install idemproof run target.yaml --quick --budget 60m",
  ]);
});

test.each<[Files, object]>([
  [{ "requirements.txt": "", ".python-version": "3.10.4\n" }, { "python-version": "3.10" }],
  [{ "pyproject.toml": '[project]\nrequires-python = ">=3.11"' }, { "python-version-file": "pyproject.toml" }],
  [{ "go.mod": "go 1.24", "go.sum": "" }, { "go-version-file": "go.mod" }],
  [{ "pom.xml": "<java.version>17</java.version>" }, { "java-version": "17", cache: "maven" }],
  [{ "build.gradle": "sourceCompatibility = JavaVersion.VERSION_1_8" }, { "java-version": "8", cache: "gradle" }],
  [{ "build.gradle.kts": "languageVersion = JavaLanguageVersion.of(17)" }, { "java-version": "17" }],
  [{ ".nvmrc": "v22.3.0" }, { "node-version": "22.3.0" }],
  [{ ".nvmrc": "18" }, { "node-version": 24, "package-manager-cache": false }],
])("the files %j set up %j", async (files, settings) => {
  expect((await stepsOf(files)).map((step) => step.with)).toContainEqual(expect.objectContaining(settings));
});

test("the workflow installs the packages of Python that the target file leaves to the developer", async () => {
  const files = { "requirements.txt": "", "requirements-dev.txt": "" };
  expect(commandsIn(await stepsOf(files, "start: { command: gunicorn app }"))[0]).toBe(
    "python -m pip install -r requirements.txt",
  );
  const target =
    "start: { install: make venv, command: exec .venv/bin/flask run }\njourneys: { a: { command: .venv/bin/python a.py } }";
  expect(commandsIn(await stepsOf(files, target))[0]).toBe("make venv\n.venv/bin/pip install -r requirements-dev.txt");
});

test("neither GitHub nor the shell evaluates the name of the target file", async () => {
  const commands = commandsIn(await stepsOf({}, "start: {}", "-${{ secrets.A }} $(id).yaml"));
  expect(commands.at(-1)).toContain("run './-${{ '${{' }} secrets.A }} $(id).yaml' --quick");
});

test.each(["migrations", "bases"])("the %s of a service that gets a secret stay out of the cache", async (folder) => {
  const cached = async (target: string) => JSON.stringify(await stepsOf({}, target)).includes(`idemproof/${folder}`);
  expect(await cached('start: { env: { PATH: "bin:${env:PATH}" } }')).toBe(true);
  expect(await cached('start: { env: { A: "${env:TOKEN}" } }')).toBe(false);
  expect(await cached('start: {}\ncallers: { a: { headers: { a: "${env:TOKEN}" } } }')).toBe(true);
});

test.each([
  ["git+file:///clone", true],
  ["file:../clone", true],
  ["file:.github/idemproof.tgz", false],
  ["git+https://example.com/idemproof.git", false],
])("the dependency %s is out of the reach of CI: %s", async (spec, isLocal) => {
  expect(packageSourceOf(await projectOf(listing(spec)))).toEqual({ kind: "dependency", isLocal });
});

test.each([
  ["git+https://example.com/idemproof.git#abc", "url"],
  ["git+https://me:secret@example.com/idemproof.git#abc", "tarball"],
  ["git+file:///clone#abc", "tarball"],
])("an Idemproof that came from %s reaches CI as a %s", async (resolved, kind) => {
  const lock = JSON.stringify({ packages: { "node_modules/idemproof": { resolved } } });
  const prefix = await temporaryFiles({ "node_modules/.package-lock.json": lock });
  expect(packageSourceOf(await projectOf({}), join(prefix, "node_modules", "idemproof")).kind).toBe(kind);
});

const PIP = "python -m pip install";
const IN_VENV = "{ install: .venv/bin/pip install -r requirements.txt, command: .venv/bin/flask run }";

test.each<[string, string, Files, string]>([
  ["python3 smoke.py", IN_VENV, { "requirements.txt": "" }, `${PIP} -r requirements.txt`],
  ["pytest", IN_VENV, { "requirements-dev.txt": "" }, `${PIP} -r requirements-dev.txt\n${PIP} pytest`],
  ["python smoke.py", "{ command: ./server }", { "smoke.py": "import os, requests\nimport shop" }, `${PIP} requests`],
  ["./e2e/smoke.py", "{ compose: {} }", { "e2e/requirements.txt": "" }, `${PIP} -r e2e/requirements.txt`],
  ["env/bin/pytest", "{ command: ./server }", {}, "python -m venv env\nenv/bin/pip install pytest"],
])("the test `%s` gets Python and its packages beside the service %s", async (command, start, files, expected) => {
  const steps = await stepsOf(files, `start: ${start}\njourneys: { a: { command: ${command} } }`);
  expect(steps.map(({ uses }) => uses)).toContain("actions/setup-python@v6");
  expect(commandsIn(steps)[0]).toBe(expected);
});

test.each<[string, Files, string, string]>([
  ["pnpm@10.20.0+sha512.ab", { "pnpm-lock.yaml": "" }, "--global pnpm@10.20.0", "pnpm install --frozen-lockfile"],
  ["", { "pnpm-lock.yaml": "lockfileVersion: '6.0'" }, "--global pnpm@8", "pnpm install --frozen-lockfile"],
  ["yarn@4.9.2", { "yarn.lock": "" }, "@yarnpkg/cli-dist@4.9.2", "yarn install --immutable"],
  ["", { "yarn.lock": "__metadata:" }, "@yarnpkg/cli-dist@4", "yarn install --immutable"],
  ["", { "yarn.lock": "" }, "setup-node@v5", "yarn install --frozen-lockfile"],
  ["bun@1.3.0", { "bun.lock": "", "yarn.lock": "" }, "setup-bun@v2", "bun install --frozen-lockfile"],
])(
  "a workspace with the manager %j and %j sets it up before it installs",
  async (packageManager, lock, setup, install) => {
    const files = { ...lock, "package.json": JSON.stringify({ packageManager }), "api/package.json": "{}" };
    const lines = (await stepsOf(files, "start: { directory: api }")).map(({ run, uses }) => run ?? uses);
    expect(lines[lines.indexOf(install) - 1]?.slice(-setup.length)).toBe(setup);
  },
);

test.each<[Files, string, string]>([
  [{ "package.json": "{}", "pnpm-lock.yaml": "" }, "start: {}", "pnpm/store"],
  [{ "requirements.txt": "" }, "start: {}", ".cache/pip"],
  [{}, "start: { install: uv sync }", ".cache/uv"],
])("with %j and `%s`, the gate restores %s from the night before it installs", async (files, target, folder) => {
  const { idemproof, shard } = await jobsOf(files, target);
  const [, restore] = idemproof.steps;
  expect(restore.with.path).toContain(folder);
  expect(restore.with.path).not.toContain("yarn");
  expect(shard.steps[1]).toEqual(restore);
});

test("packages are saved before the run only if `start` gets a secret", async () => {
  const isSavedFirst = async (target: string) => {
    const steps = await stepsOf({}, target);
    const at = steps.findIndex(({ name }) => name === "Run Idemproof");
    return steps.slice(0, at).some(({ uses }) => uses?.includes("cache/save"));
  };
  expect(await isSavedFirst('start: { env: { A: "${env:NPM_TOKEN}" } }')).toBe(true);
  expect(await isSavedFirst("start: {}")).toBe(false);
});

test.each([
  ["pnpm-lock.yaml", 'npm install --prefix "$RUNNER_TEMP/idemproof"', "${{ runner.temp }}/idemproof/node_modules"],
  ["package-lock.json", "npm install --no-save", undefined],
])("a compose project with %s gets testcontainers by `%s`", async (lock, command, path) => {
  const steps = await stepsOf({ ...listing("1.0.0"), [lock]: "" }, "start: { compose: {} }");
  expect(commandsIn(steps).find((one) => one.includes("testcontainers"))).toContain(command);
  expect(steps.find(({ name }) => name === "Run Idemproof")?.env?.["NODE_PATH"]).toBe(path);
});

const WITH_SECRETS = `start: { env: { PATH: "bin:\${env:PATH}", HOOK: "\${env:GITHUB_HOOK}" } }
journeys: { a: { file: a.journey.yaml } }`;
const SAVED = { "a.journey.yaml": 'steps: [{ request: { headers: { a: "${env:TOKEN}" } } }]' };

test("the run gets the secrets of the target file and its journeys, and keeps the variables of the runner", async () => {
  const { env } = (await stepsOf(SAVED, WITH_SECRETS)).find(({ name }) => name === "Run Idemproof") ?? {};
  expect(env).toMatchObject({ TOKEN: "${{ secrets.TOKEN }}", GITHUB_HOOK: "${{ secrets.IDEMPROOF_GITHUB_HOOK }}" });
  expect(env).not.toHaveProperty("PATH");
  expect(jobNeeds(await projectOf(SAVED, WITH_SECRETS)).join("\n")).toMatch(
    /on GitHub: IDEMPROOF_GITHUB_HOOK, TOKEN\n.*Dependabot.*fork/,
  );
});

test("a job that lacks a secret fails at once, and names it", async () => {
  const [, { run = "", env = {} } = {}] = await stepsOf(SAVED, WITH_SECRETS);
  const checked = (secrets: object) =>
    spawnSync("sh", ["-ec", run], {
      env: { ...process.env, MISSING: filled(env["MISSING"] ?? "", { secrets }) },
      encoding: "utf8",
    });
  expect(checked({ TOKEN: "a", IDEMPROOF_GITHUB_HOOK: "b" })).toMatchObject({ status: 0, stdout: "" });
  expect(checked({ IDEMPROOF_GITHUB_HOOK: "b" })).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/^::error::This job lacks these secrets: TOKEN\. .*fork/),
  });
});

test.each([
  ['{ forward: "http://127.0.0.1:4010" }', "{}", /would lack the mock bank.*4010/],
  ['{ forward: "http://127.0.0.1:4010" }', '{ env: { A: "http://127.0.0.1:4010" } }', /would lack the mock bank/],
  ['{ forward: "http://127.0.0.1:4010" }', "{ beside: { bank: prism mock -p 4010 } }", /^$/],
  ['{ forward: "http://127.0.0.1:${sharedPort.bank}" }', '{ env: { BANK_PORT: "${sharedPort.bank}" } }', /^$/],
  ['{ forward: "https://me:hidden@bank.example.com" }', "{}", /^(?!.*hidden).*--allow-host bank.example.com/],
  ["{ openapi: ../bank/openapi.yaml }", "{}", /would lack ..\/bank\/openapi.yaml/],
  ["{ openapi: bank.yaml }", "{}", /^$/],
])("the mock %s with the start %s gets the note %s", async (mock, start, note) => {
  expect(jobNeeds(await projectOf({}, `start: ${start}\ndependencies: { bank: ${mock} }`)).join()).toMatch(note);
});
