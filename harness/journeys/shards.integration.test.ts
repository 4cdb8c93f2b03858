import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const RUN = ["run", "target.yaml", "--quick", "--seed", "7", "--only", "retry-after-answer"];

test("shards divide the routes, and merge notices a route that none has taken", { timeout: 200_000 }, async () => {
  const target = studioTarget("other-id,released-lock,stored-refusal", {}, "teller");
  target.journeys.smoke.command = `export ROUTES=$(cat routes.txt); ${target.journeys.smoke.command}`;
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target) });
  const command = (...args: string[]) => idemproof(args, { directory });
  const shard = async (part: string, folder: string, routes: string) => {
    await writeFile(join(directory, "routes.txt"), routes);
    const { code, stdout, stderr } = await command(...RUN, "--shard", part, "--report-dir", folder);
    expect(code, stdout + stderr).toBe(0);
    const report: Report = JSON.parse(await readFile(join(directory, folder, "report.json"), "utf8"));
    return report.routes?.map(({ route }) => route);
  };
  expect(await shard("1/2", "first", "other-id,released-lock")).toEqual(["POST /other-id"]);
  expect(await shard("2/2", "second", "released-lock,other-id")).toEqual(["POST /released-lock"]);
  expect((await command("merge", "first", "second")).code).toBe(0);

  expect(await shard("2/2", "other", "released-lock,stored-refusal")).toEqual(["POST /stored-refusal"]);
  const stdout = expect.stringContaining("no shard tested POST /released-lock,");
  expect(await command("merge", "first", "other")).toMatchObject({ code: 3, stdout });
  await writeFile(join(directory, "known.json"), await readFile(join(directory, "reports/merged/report.json")));
  expect((await command("merge", "first", "other", "--known", "known.json")).code).toBe(3);
});
