import { readFileSync } from "node:fs";
import { cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";

/** The folders in the table of the map, from top to bottom. */
const FOLDERS = readFileSync(join(PROJECT, "harness", "README.md"), "utf8").match(/(?<=^\| `)[\w-]+(?=\/`)/gm) ?? [];

/** Folders, each with something that it must not import. */
const FORBIDDEN = [
  ["scenarios", "pg"],
  ["scenarios", "node:fs"],
  ["scenarios", "../harness/operations/run/stage.ts"],
  ["harness/operations/judge", "../../service/environment.ts"],
  ["harness/operations/judge/invariants", "../../../service/environment.ts"],
  ["harness/operations/judge/invariants", "../judge.ts"],
  ["harness/operations/judge/evidence", "../judge.ts"],
  ["harness/journeys", "../operations/run/stage.ts"],
  ["harness/journeys/trials/columns/retry", "../../schedule/agenda.ts"],
  ["harness/journeys/trials/experiments", "../schedule/agenda.ts"],
  ["harness/operations/plan", "../run/stage.ts"],
  ["harness/operations/run", "../judge/judge.ts"],
  ["harness/operations/run", "../../service/stores/redis/faults.ts"],
  ["harness/service/stores/postgres", "pg"],
  ["harness/service/stores/mysql", "../postgres/session.ts"],
  ["harness/service", "./stores/list.ts"],
  ["harness/load", "./sender/llhttp.ts"],
  ["harness/load", "./bench/report/bench-report.ts"],
  ["harness/history", "./attempts/attempt-row.ts"],
  ["harness/report", "node:fs"],
  ["harness/journeys/recordings", "../judge/policy.ts"],
  ["harness/journeys/play", "../judge/policy.ts"],
  ["harness/journeys/play", "../trials/journey-route.ts"],
  ["harness/journeys/play/gate", "../../trials/journey-route.ts"],
  ["harness/journeys/play", "../record/recorder.ts"],
  ["harness/journeys/record", "../trials/journey-route.ts"],
  ["harness/journeys/plans", "../play/play.ts"],
  ["harness/journeys/plans", "node:timers/promises"],
  ["harness/journeys/trials", "../judge/policy.ts"],
  ["harness/journeys/trials/schedule", "../../resume/milestones.ts"],
  ["harness/journeys/trials/columns", "../../resume/milestones.ts"],
  ["harness/journeys/judge", "node:fs"],
  ["harness/journeys/judge", "../play/play.ts"],
  ["harness/journeys/advice", "../play/play.ts"],
  ["harness/clients/judge", "node:fs"],
  ["harness/a-folder-without-a-rule", "../service/environment.ts"],
] as const;

test("the check refuses a forbidden import in every folder, and names the rule", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-imports-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  for (const name of ["biome.json", ".gitignore", "harness/import-rules.json"]) {
    await cp(join(PROJECT, name), join(directory, name));
  }
  const upward = FOLDERS.flatMap((name, rank) =>
    FOLDERS.slice(0, rank).map((above) => [`harness/${name}`, `../${above}/some/file.ts`] as const),
  );
  const files = await Promise.all(
    [...FORBIDDEN, ...upward].map(async ([folder, imported], number) => {
      const file = `${folder}/wrong-${number}.ts`;
      await mkdir(dirname(join(directory, file)), { recursive: true });
      await writeFile(join(directory, file), `export { thing } from "${imported}";\n`);
      return file;
    }),
  );
  const biome = join(PROJECT, "node_modules", ".bin", "biome");
  const { stdout } = await runProcess(biome, ["lint", "--reporter=github", "--max-diagnostics=none"], { directory });
  const refusals = stdout.split("\n").filter((line) => line.includes("see harness/README.md"));
  expect(files.filter((file) => !refusals.some((line) => line.includes(file)))).toEqual([]);
});
