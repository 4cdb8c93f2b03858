/** Histories from commit 508454c6 must still work. They cover groups and Stripe's events. */
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { readReport } from "../api/reports/report-file.ts";
import { idemproof } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";

async function checked(name: string) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-fourth-release-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const history = join(directory, "history.ndjson");
  await writeFile(history, gunzipSync(await readFile(join(FIXTURES, "508454c6", name, "history.ndjson.gz"))));
  const { stdout } = await idemproof(["check", history, "--report-dir", join(directory, "out")]);
  const { invariants } = await readReport(join(directory, "out", "report.json"));
  return { stdout, violations: invariants.flatMap(({ violations }) => violations) };
}

test("a refund that is refused before its payment is no harm, and a state that went back is called so", async () => {
  const { stdout, violations } = await checked("refund-group");
  expect(violations.map(({ message }) => message)).toEqual([expect.stringContaining('went back to "confirmed"')]);
  expect(stdout).toContain("The object ends in an old or wrong state");
});

test("an event that came before the commit of its request still fails", async () => {
  const { violations } = await checked("early-event");
  expect(violations.map(({ advice }) => advice?.id)).toContain("expect-early-events");
});
