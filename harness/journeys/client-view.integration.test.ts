import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const LIMIT = { timeout: 400_000 };
const ROUTES = "stored-refusal,timeout-as-decline,released-lock,other-id";
const ONLY = "each-field-changed,processor-faults,orders-of-equal-requests";

async function teller(env: Record<string, string>) {
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(studioTarget(ROUTES, env, "teller")) });
  const { code, stdout, stderr } = await idemproof(
    ["run", "target.yaml", "--quick", "--report-dir", "out", "--only", ONLY],
    { directory },
  );
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  const failed = routes.flatMap(({ route, cells = [] }) =>
    cells.flatMap(({ situation, state }) => (state === "fail" ? `${route} ${situation}` : [])),
  );
  return { code, failed, output: stdout + stderr };
}

test("no route that misleads its client passes", LIMIT, async () => {
  const { failed, output } = await teller({ BROKEN: "1" });
  expect(failed, output).toEqual(
    expect.arrayContaining([
      "POST /stored-refusal payload",
      "POST /timeout-as-decline errors",
      "POST /released-lock at-once",
      "POST /other-id retry",
    ]),
  );
  expect(output).toContain("the client got the final refusal 402, but POST /charges at bank took effect");
  expect(output).toContain("build the response of a retry from the stored row");
  expect(output).not.toMatch(/other-id.*runs again/);
});

test("their repairs pass, also with a trace id, a sharded counter, and a 409 for a repeat", LIMIT, async () => {
  const { code, output } = await teller({});
  expect(code, output).toBe(0);
});
