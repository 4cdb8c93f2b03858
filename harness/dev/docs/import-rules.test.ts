import { cp, mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";

const UNSHIPPED = ["dev"];
const TOP = ["cli", "init", "api"];
const FEATURES = ["bench", "load", "recordings", "journeys", "client"];
/** Files of features. Some are in a subfolder named like a shared folder, which an import rule could wrongly allow. */
const FEATURE_FILES = [
  "bench/report/bench-report.ts",
  "load/report/load-report.ts",
  "recordings/recorded.ts",
  "journeys/run-journeys.ts",
  "journeys/judge/policy.ts",
  "journeys/report/route-table.ts",
  "journeys/trials/journey-route.ts",
  "client/judge/judge-client.ts",
];

/** Folders, each with something that it must not import. */
const FORBIDDEN = [
  ["scenarios", "pg"],
  ["scenarios", "node:fs"],
  ["harness/core", "../model/run/event.ts"],
  ["harness/model/run", "../../environment/environment.ts"],
  ["harness/api", "../cli/program.ts"],
  ["harness/judge/invariants", "../../environment/environment.ts"],
  ["harness/judge", "../../environment/environment.ts"],
  ["harness/runner", "../../judge/judge.ts"],
  ["harness/runner", "../../judge/evidence/responses.ts"],
  ["harness/init", "../cli/program.ts"],
  ["harness/recordings", "../init/init.ts"],
  ["harness/recordings", "../judge/judge.ts"],
  ["harness/recordings", "../faults/list.ts"],
  ["harness/recordings", "../store-proxy/access.ts"],
  ["harness/judge", "../recordings/recorded.ts"],
  ["harness/report", "../recordings/recorded.ts"],
  ["harness/report", "../load/load.ts"],
  ["harness/runner", "../recordings/recorded.ts"],
  ["harness/stores/postgres", "pg"],
  ["harness/stores/mysql", "../postgres/session.ts"],
  ["harness/environment", "../stores/list.ts"],
  ["harness/runner", "../stores/redis/faults.ts"],
  ["harness/load", "./sender/llhttp.ts"],
  ["harness/history", "./attempts/attempt-row.ts"],
  ["harness/report/reporters/html", "../../../judge/judge.ts"],
  ["harness/journeys/play", "../judge/policy.ts"],
  ["harness/journeys/play", "../trials/journey-route.ts"],
  ["harness/journeys/play/gate", "../../trials/journey-route.ts"],
  ["harness/journeys/play", "../record/recorder.ts"],
  ["harness/journeys/record", "../trials/journey-route.ts"],
  ["harness/journeys/plans", "../play/play.ts"],
  ["harness/load/command", "../../cli/options/options.ts"],
  ["harness/journeys/trials", "../../judge/judge.ts"],
  ["harness/journeys/plans", "node:timers/promises"],
  ["harness/journeys/judge", "node:fs"],
  ["harness/journeys/judge", "../play/play.ts"],
  ["harness/journeys/report", "../play/play.ts"],
  ["harness/client/judge", "node:fs"],
  ["harness/load", "../bench/report/bench-report.ts"],
  ["harness/a-folder-without-a-rule", "../../environment/environment.ts"],
] as const;

test("the check refuses a forbidden import in every folder, and names the rule", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-imports-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  for (const name of ["biome.json", ".gitignore", "harness/import-rules.json"]) {
    await cp(join(PROJECT, name), join(directory, name));
  }
  const folders = (await readdir(join(PROJECT, "harness"), { withFileTypes: true })).flatMap((entry) =>
    entry.isDirectory() && !UNSHIPPED.includes(entry.name) ? entry.name : [],
  );
  const everyFolder = folders.map((name) => [`harness/${name}`, "../dev/testing/command.ts"] as const);
  const sharedToFeature = folders
    .filter((name) => ![...TOP, ...FEATURES].includes(name))
    .flatMap((name) => FEATURE_FILES.map((file) => [`harness/${name}`, `../${file}`] as const));
  const files = await Promise.all(
    [...FORBIDDEN, ...everyFolder, ...sharedToFeature].map(async ([folder, imported], number) => {
      const file = `${folder}/wrong-${number}.ts`;
      await mkdir(dirname(join(directory, file)), { recursive: true });
      await writeFile(join(directory, file), `export { thing } from "${imported}";\n`);
      return file;
    }),
  );
  const biome = join(PROJECT, "node_modules", ".bin", "biome");
  const { stdout } = await runProcess(biome, ["lint", "--reporter=github", "--max-diagnostics=none"], { directory });
  const refusals = stdout.split("\n").filter((line) => line.includes("What may import what"));
  expect(files.filter((file) => !refusals.some((line) => line.includes(file)))).toEqual([]);
});
