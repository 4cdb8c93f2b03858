import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { ReportDirectory } from "../../../history/report-directory.ts";
import { DataFiles } from "./data-files.ts";
import { RestorableFolder } from "./restorable.ts";

test("a build and an output that came with the copy are no tables, but a file that the service has written is one", async () => {
  const root = await temporaryFiles({ ".idemproof/server": "built", "out.txt": "running" });
  const copiedMs = Date.now() + 1;
  await sleep(30);
  await writeFile(join(root, "orders.csv"), "1\n");
  await using folder = new RestorableFolder(new DataFiles(root, [], root, copiedMs));
  expect([...(await folder.read()).tables.keys()]).toEqual(["file:orders.csv"]);
});

test("the reports of another run are no changes, but those of the service are", async () => {
  const root = await temporaryFiles({});
  await mkdir(join(root, "reports/other"), { recursive: true });
  using files = new DataFiles(root, []);
  await using _ = await ReportDirectory.claim(join(root, "reports/other"));
  for (const name of ["other/report.json", "sales.csv"]) await writeFile(join(root, "reports", name), "1");
  expect((await files.changedUntilNow()).map((path) => files.nameOf(path))).toEqual(["reports/sales.csv"]);
});
