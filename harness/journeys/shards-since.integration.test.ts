// @module-tag git
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { mutantOf } from "../dev/mutants/mutant.ts";
import { folderOf, writeFiles, writeProject } from "../dev/mutants/project-folder.ts";
import { readService } from "../dev/mutants/service.ts";
import { commitAll, SINCE_SERVICES } from "../dev/mutants/since/score-since.ts";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const RUN = ["run", "target.yaml", "--quick", "--seed", "7", "--only", "retry-after-answer", "--since", "HEAD"];
const TARGET = `name: depot
start:
  command: exec node server.mjs
  env: { PORT: "\${port}", DATABASE_URL: "\${postgres}", BANK_URL: "\${dependency.bank}" }
  ready: GET /health
dependencies: { bank: { key: { header: Idempotency-Key }, respond: { "POST /*": { body: {} } } } }
journeys: { smoke: { command: node smoke.mjs } }
known: known.json
`;
const KNOWN = { invariant: "ends-as-clean-sequence", operation: "POST /parcels/:id/ship", scenarios: ["journey"] };

test("shards with --since merge to the changed routes, and keep other known failures", {
  timeout: 300_000,
}, async () => {
  const [depot, root] = [mutantOf(readService(SINCE_SERVICES[0] ?? ""), "none"), await temporaryFiles({})];
  const directory = folderOf(depot, root);
  await writeProject(depot, root);
  writeFiles(directory, { "target.yaml": TARGET, "known.json": JSON.stringify({ format: 1, failures: [KNOWN] }) });
  commitAll(directory);
  const output = async (expected: number, ...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await idemproof(args, { directory });
    expect(code, stdout + stderr).toBe(expected);
    return stdout + stderr;
  };
  const merged = async (folder: string): Promise<string> => {
    for (const index of [1, 2]) await output(0, ...RUN, "--shard", `${index}/2`, "--report-dir", `${folder}/${index}`);
    return output(0, "merge", folder);
  };

  writeFiles(directory, { "README.md": "A depot" });
  expect(await merged("reports/text")).toMatch(/^SKIP .*no service was started/m);
  expect(await output(0, "accept", "all", "--report", "reports/merged/report.json")).toContain("nothing was saved");
  expect(await output(3, "merge", "reports/text/1")).toContain("shard 2/2 is missing");

  writeFiles(directory, { "server.mjs": String(depot.files["server.mjs"]).replace("stock + 2", "stock + 3") });
  const ofCode = await merged("reports/code");
  expect(ofCode).toMatch(/selected POST \/orders\/:id\/cancel.*^PASS +1 route/ms);
  expect(ofCode).not.toContain("fixed");
  await output(0, "accept", "all", "--report", "reports/merged/report.json");
  expect(JSON.parse(await readFile(join(directory, "known.json"), "utf8")).failures).toEqual([KNOWN]);

  expect(await output(3, "merge", "reports/code/1", "reports/text/2")).toContain(
    "no shard tested POST /orders/:id/cancel,",
  );
});
