// @module-tag toxiproxy
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { reportSchema } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/odd-keys-server.js");
const CORRECT = [
  "/hashes",
  "/hashes-to-long",
  "/shards",
  "/only-uuids",
  "/overflows",
  "/refuses-repeats",
  "/folds-hex",
  "/validates-first",
  "/sorts-tags",
];
const BROKEN = {
  "/skips-long": "a repeat with a long key",
  "/claims-late": "a repeat with a long key",
  "/skips-short": "a repeat with an unusual key",
  "/drops-long-reply": "a repeat with a long text",
  "/cuts": "a second request with a key that differs only at its end",
  "/keeps-end": "a second request with a key that differs only at its start",
  "/sorts": "a second request with the values of two fields swapped",
  "/sorts-parties": "a second request with the values of two fields swapped",
  "/strips": "a second request with a key that differs only in punctuation",
  "/folds-mixed": "a second request with a key that differs only in case",
  "/locks-by-suffix": "a second request with the first key and a suffix",
  "/hashes-to-hex": "a second request with a key that has the same short hash",
  "/hashes-to-int": "a second request with a key that has the same short hash",
  "/rounds": "a second request with a fraction in a number",
  "/joins": "a second request with a digit moved between two fields",
  "/keeps-claim": "a second request with a refused payload",
  "/forgets-refusal": "a second request with a refused payload",
  "/frees-used-key": "a repeat that follows a refused payload",
  "/overwrites-reply": "a repeat that follows a refused payload",
};

test("without a contract, an odd key or a refused request fails a route only if it does harm", async () => {
  const steps = [...CORRECT, ...Object.keys(BROKEN)].map((path, index) => {
    const uuid = `37e6f344-1667-44cd-b527-6d43a0f0c1${index + 10}`;
    const key = path === "/folds-mixed" ? "q83vEjRWeJCrze8SNFZ4kA" : uuid;
    const body = {
      item: "book",
      amount: 1999,
      ...(path === "/sorts" && { a: 1999, b: 1999, c: 1999, d: 1999, gift: "pen" }),
      ...(path === "/sorts-parties" && { from: { bank: "north", id: "ann" }, to: { bank: "south", id: "bob" } }),
      ...(path === "/sorts-tags" && { tags: ["new", "gift"] }),
    };
    return { request: { path, headers: { "idempotency-key": key }, body } };
  });
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
  const start = { command: `exec "${process.execPath}" "${SERVER}"`, env, ready: "GET /" };
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify({ name: "odd-keys", start, journeys: { smoke: { file: "a.yaml" } } }),
    "a.yaml": JSON.stringify({ steps }),
  });

  const { stdout } = await idemproof(["run", ".", "--quick", "--json", "--only", "malformed-keys"], { directory });
  const { routes = [], invariants } = reportSchema.parse(JSON.parse(stdout));
  const failures = invariants.flatMap(({ violations }) => violations.flatMap(({ route }) => route ?? []));
  expect(failures.map(({ name, identity }) => [name.replace("POST ", ""), identity?.name]).sort()).toEqual(
    Object.entries(BROKEN).sort(),
  );
  for (const path of CORRECT) expect(routes.find(({ route }) => route === `POST ${path}`)?.result, path).toBe("pass");
  expect(stdout).toContain("a corrected request needs a new key");
  expect(stdout).toContain("differ only in letter case count as one");
}, 480_000);
