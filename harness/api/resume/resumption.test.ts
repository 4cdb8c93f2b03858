import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { expectValidCommands } from "../../dev/testing/printed-commands.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";
import type { Milestone, RouteEntry } from "../../model/run/saved-progress.ts";
import { partsAt } from "../target/target-parts.ts";
import { type ResumeChoices, withKeptOptions } from "./kept-options.ts";
import { resumptionOf } from "./resumption.ts";

const TARGET = `name: till
start: { command: cluster server.mjs, ready: GET /health, env: { PORT: "\${port}", TOKEN: "\${env:TILL_TOKEN}" } }
tables: { ignore: [visits] }
journeys: { smoke: { command: node smoke.mjs } }
`;
const RACES = "races with other requests";
const OF_A_NEW_JOB = [
  "GITHUB_ENV",
  "INVOCATION_ID",
  "BUILD_NUMBER",
  "BASH_ENV",
  "LC_TERMINAL",
  "SSH_TTY",
  "WT_SESSION",
];
const PROGRESS = "out/progress.ndjson";

afterEach(() => void vi.unstubAllEnvs());

function trial(place: string, ...sent: string[]): RouteTrial {
  const end = { responses: [], changes: [{ kind: "insert", place, cells: {} }] } as const;
  return {
    reference: `${place} ${sent}`,
    kind: "repeat",
    words: "",
    sent,
    refused: {},
    isUnfinished: false,
    values: {},
    end,
  };
}

function entry(name: string, ...milestones: Partial<Milestone>[]): RouteEntry {
  return {
    type: "route",
    name,
    record: 0,
    behaviour: "",
    group: { name, obstacles: [] },
    facts: { journey: "smoke", route: name, onceBy: {} },
    newBaselines: [],
    discarded: [],
    milestones: milestones.map((one) => ({ trials: [], gaps: [], pairs: [], ...one })),
    lessons: { stops: [], wrongStops: [], keptTimes: [], opened: [] },
  };
}

const SAVED = [
  entry("POST /pay", { phase: "repeats", finishes: "repeats", trials: [trial("payments", "POST /pay")] }),
  entry(
    "POST /ship",
    { phase: RACES, part: "pay", finishes: "pay", trials: [trial("parcels", "POST /ship", "POST /pay")] },
    { phase: RACES, part: "ship", finishes: "ship", trials: [trial("parcels", "POST /ship", "POST /ship")] },
    { phase: RACES, finishes: RACES, needs: ["pay", "ship"] },
  ),
];
const ALL = ["repeats", "pay", "ship", RACES];

/** Creates a project whose last run has saved these entries in its progress file. */
async function project(saved = SAVED) {
  vi.stubEnv("TILL_TOKEN", "a-long-password");
  const root = await temporaryFiles({
    "target.yaml": TARGET,
    "server.mjs": "process.env.TILL_MODE; settings.lock_keys",
    "smoke.mjs": "",
  });
  const [path, directory] = [join(root, "target.yaml"), join(root, "out")];
  const add = (name: string, text: string): void => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    appendFileSync(join(root, name), text);
  };
  const run = async (
    given: Partial<ResumeChoices> = {},
    compared = {},
    install = () => {},
    images = {},
    startMs = 0,
  ) => {
    const [parts, said] = [await partsAt(path), [] as string[]];
    using _ = redirectWarnings((text) => said.push(text));
    const choices = withKeptOptions(parts, { resume: true, reportDir: directory, ...given });
    const resumption = resumptionOf(parts[0], choices, { directory, path, compared });
    install();
    const log = resumption?.open(images, Date.now() - startMs);
    const records = log?.earlier.routes.flatMap((one) => one.records) ?? [];
    const finished = records.flatMap((one) => [...one.finished.keys()]);
    return { log, records, finished, said: said.join(), command: resumption?.command };
  };
  add("out/history.ndjson", "");
  add("node_modules/.package-lock.json", "{}");
  add("node_modules/cluster/index.js", "process.env.WEB_CONCURRENCY");
  add("node_modules/ci-names/index.js", "process.env.BUILD_NUMBER");
  add("node_modules/indirect/index.js", "process.env.POOL_MODE");
  (await run({ resume: false, quick: true, seed: 7 })).log?.append(saved);
  return { root, run, add };
}

const anew = (why: string) => ({ finished: [], said: expect.stringMatching(`^starting anew .*, because .*${why}`) });

test("a resumed run keeps the options, and ignores what no service reads", async () => {
  const { run, add, root } = await project();
  for (const name of ["README.md", "run.log", ".git/index", "out/report.md", "target.yaml"]) add(name, "# new\n");
  vi.stubEnv("PATH", `${root}/node_modules/.bin:${process.env["PATH"]}:/another/folder`);
  for (const name of ["OF_ANOTHER_TOOL", ...OF_A_NEW_JOB]) vi.stubEnv(name, "another-long-value");
  expect(await run()).toMatchObject({
    finished: ALL,
    said: "resuming the last run (--quick --seed 7): it keeps 3 trials",
    command: expect.stringMatching(/target.yaml --resume --quick --seed 7 --report-dir \S+out$/),
  });
  expect(readFileSync(join(root, PROGRESS), "utf8")).not.toContain("a-long-password");
});

test("the command that continues a run has its options, even if the run can save no progress", async () => {
  const { run, root } = await project();
  writeFileSync(join(root, "target.yaml"), TARGET.replace("cluster", "conda run cluster"));
  const chosen = { quick: true, seed: 8, route: ["POST /o'clock"], against: "origin/main", only: ["race"] };
  const { log, command } = await run({ resume: false, ...chosen, bail: true, workers: 2, minimise: false });
  expect(log).toBeUndefined();
  expect(await expectValidCommands(command ?? "")).toEqual([
    ...["run", join(root, "target.yaml"), "--resume", "--quick", "--seed", "8", "--route", "POST /o'clock"],
    ...["--against", "origin/main", "--only", "race", "--report-dir", join(root, "out")],
    ...["--bail", "--workers", "2", "--no-minimise"],
  ]);
});

test("the command of an earlier run takes no option from a later run", async () => {
  const { run } = await project();
  await run({ resume: false, seed: 8, route: "/pay" });
  expect((await run({ quick: true, seed: 7 })).said).toMatch(/^starting anew \(--quick --seed 7\)/);
});

test("packages count as `start.install` leaves them", async () => {
  const { run, add, root } = await project();
  rmSync(join(root, "node_modules/indirect"), { recursive: true });
  const install = (text: string) => () => add("node_modules/indirect/index.js", text);
  expect((await run({}, {}, install("process.env.POOL_MODE"))).finished).toEqual(ALL);
  expect(await run({}, {}, install(" "))).toMatchObject(anew("node_modules/indirect changed"));
});

test("a run that built the service resumes, unless the build has another result", async () => {
  const { run, root } = await project();
  const build = (text: string) => () => {
    mkdirSync(join(root, "dist"), { recursive: true });
    writeFileSync(join(root, "dist/server.js"), text);
  };
  (await run({ resume: false }, {}, build("one"))).log?.append(SAVED);
  expect((await run({}, {}, build("one"))).finished).toEqual(ALL);
  expect((await run()).finished).toEqual(ALL);
  expect(await run({}, {}, build("two"))).toMatchObject(anew("dist/server.js changed"));
});

test("an edit while the service starts does not count as tested", async () => {
  const { run, add } = await project();
  (await run({ resume: false }, {}, () => add("server.mjs", " "), {}, 1_000)).log?.append(SAVED);
  expect(await run()).toMatchObject(anew("server.mjs changed"));
});

test("another value of a variable in the target file starts anew", async () => {
  const { run } = await project();
  vi.stubEnv("TILL_TOKEN", "another-long-value");
  expect(await run()).toMatchObject(anew("`start.env.TOKEN` of the target file"));
});

test("a rebuilt image starts anew", async () => {
  const { run } = await project();
  const withImage = (api: string, resume = true) => run({ resume }, {}, undefined, { api });
  (await withImage("one", false)).log?.append(SAVED);
  expect((await withImage("one")).finished).toEqual(ALL);
  expect(await withImage("two")).toMatchObject(anew("the image of api changed"));
});

test("a run that cannot tell what the service uses starts anew", async () => {
  const { run, root } = await project();
  writeFileSync(join(root, "target.yaml"), TARGET.replace("cluster", "conda run cluster"));
  expect(await run()).toMatchObject({
    log: undefined,
    said: expect.stringContaining("which packages `conda run` uses"),
  });
});

test.each(["server.mjs", "smoke.mjs", ".env", "reports/sales.mjs", "node_modules/.package-lock.json"])(
  "a change of %s starts anew",
  async (name) => {
    const { run, add } = await project();
    add(name, " ");
    expect(await run()).toMatchObject(anew(`${name} changed`));
    expect((await run()).finished).toEqual([]);
  },
);

test.each(["TILL_MODE", "RAILS_ENV", "LOCK_KEYS", "PGOPTIONS", "WEB_CONCURRENCY", "POOL_MODE"])(
  "another value of %s starts anew",
  async (name) => {
    const { run } = await project();
    vi.stubEnv(name, "another-long-value");
    expect(await run()).toMatchObject(anew(`the variable ${name}`));
  },
);

test.each([
  [{ seed: 0 }, {}, "--seed"],
  [{ quick: false }, {}, "--quick"],
  [{ route: "/pay" }, {}, "--route"],
  [{ shard: { index: 1, count: 2 } }, {}, "--shard"],
  [{}, { "the merge base": "a1" }, "the merge base"],
])("the options %j %j start anew", async (choices, compared, name) => {
  expect(await (await project()).run(choices, compared)).toMatchObject(anew(`${name} changed`));
});

test.each([
  ["target.yaml", "node smoke.mjs", "node smoke.mjs all", "`journeys.smoke.command` of the target file"],
  ["target.yaml", "[visits]", "[hits]", "`tables.ignore.visits`"],
  [PROGRESS, '"version":"', '"version":"0', "the version of Idemproof"],
  [PROGRESS, '"idemproof":"', '"idemproof":"0', "Idemproof changed"],
  [PROGRESS, '"format":1', '"format":2', "another version"],
  [PROGRESS, '{"type":"route"', "", "is damaged"],
])("an edit of %s at %s starts anew", async (name, from, to, why) => {
  const { run, root } = await project();
  writeFileSync(join(root, name), readFileSync(join(root, name), "utf8").replace(from, to));
  expect(await run()).toMatchObject(anew(why));
});

test("a folder without progress says why", async () => {
  const { run, root } = await project();
  rmSync(join(root, PROGRESS));
  expect(await run()).toMatchObject(anew("saved no progress"));
  for (const name of [PROGRESS, "out/history.ndjson"]) rmSync(join(root, name));
  expect(await run()).toMatchObject(anew("has no earlier run"));
});

test("a torn last line costs no earlier line, and no later one", async () => {
  const { run, add } = await project();
  add(PROGRESS, '{"type":"rou');
  (await run()).log?.append([entry("POST /void", { phase: "kills", finishes: "kills" })]);
  expect((await run()).finished).toEqual([...ALL, "kills"]);
});

test.each([
  ["smoke.routes.yaml", "POST /pay: once\n"],
  ["target.yaml", 'journeys.smoke.routes: { "POST /pay": allowed }\n'],
  ["target.yaml", "tables.count: [payments.amount]\n"],
])("an answer in %s, %j, reopens its route and the races with it for good", async (name, line) => {
  const { run, add } = await project();
  add(name, line);
  expect(await run()).toMatchObject({ finished: ["ship"], said: expect.stringContaining("tests POST /pay again") });
  expect((await run()).finished).toEqual(["ship"]);
});

test("a phase counts only with the parts of its helpers, and of unfinished work only a failure stays", async () => {
  const [passed, failed] = [trial("a"), trial("b")];
  const { run } = await project([
    entry(
      "POST /pay",
      { phase: RACES, trials: [passed] },
      { isFailure: true, trials: [failed] },
      { phase: RACES, finishes: RACES, needs: ["ship"] },
    ),
  ]);
  expect(await run()).toMatchObject({ finished: [], records: [{ group: { trials: [failed] } }] });
});
