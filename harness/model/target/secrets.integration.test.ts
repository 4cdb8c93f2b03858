import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseJson } from "../../core/json.ts";
import { idemproof } from "../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { redacted, secretsOf } from "./secrets.ts";
import { targetSchema } from "./target.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-secrets-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

function secretsWith(headers: Readonly<Record<string, string>>, others: object = {}): readonly string[] {
  const operations = { create: { request: { method: "POST", path: "/orders" }, success: [201] } };
  const file = { name: "a", urls: ["http://localhost"], callers: { alice: { headers } }, operations, ...others };
  return secretsOf(targetSchema.parse(file));
}

test("a secret is replaced as a whole, as its last word, and as it appears in JSON and URLs", () => {
  const secrets = secretsWith({ authorization: 'Bearer to"ken/+1' });
  for (const text of ['Bearer to"ken/+1', 'to"ken/+1', 'to\\"ken/+1', 'to\\"ken\\/+1', "to%22ken%2F%2B1"]) {
    expect(redacted(`<${text}>`, secrets)).toMatch(/^<(Bearer )?\[redacted\]>$/);
  }
});

test("the password of a basic authorization and every value of a cookie are secrets", () => {
  expect(
    redacted("login of ann with pass-word", secretsWith({ authorization: `Basic ${btoa("ann:pass-word")}` })),
  ).toBe("login of ann with [redacted]");
  expect(redacted("session abcd-1234", secretsWith({ cookie: "theme=dark; session=abcd-1234" }))).toBe(
    "session [redacted]",
  );
});

test("passwords of databases and of the service's URLs are secrets", () => {
  const secrets = secretsWith(
    {},
    {
      urls: ["http://user:url-password@localhost"],
      effects: { sql: "select 1", on: "postgres://user:p%40ss-word@localhost/db" },
    },
  );
  const text = "url-password p%40ss-word p@ss-word";
  expect(redacted(text, secrets)).toBe("[redacted] [redacted] [redacted]");
});

test("every credential of a caller is a secret", () => {
  const alice = { headers: { "x-token": "first-token" }, also: [{ headers: { "x-token": "second-token" } }] };
  expect(redacted("first-token second-token", secretsWith({}, { callers: { alice } }))).toBe("[redacted] [redacted]");
});

test("callers' names, media types, short words, and small numbers are not secrets", () => {
  const secrets = secretsWith({
    "x-user": "alice",
    accept: "application/json",
    "x-mode": "on",
    "x-live": "true",
    "x-id": "1999",
  });
  expect(secrets).toEqual([]);
});

test("a body remains valid JSON when a number in it is a secret", () => {
  const secrets = secretsWith({ "x-account": "12345678" });
  expect(parseJson(redacted('{"account":12345678,"name":"12345678"}', secrets))).toEqual({
    account: 99999999,
    name: "99999999",
  });
});

test("no file and no output of a run contains a caller's secret, even if the service repeats it everywhere", async () => {
  const secrets = ["alice-s3cret/+token", "bob-s3cret-token"];
  const callers = {
    alice: { headers: { authorization: `Bearer ${secrets[0]}` } },
    bob: { headers: { authorization: `Bearer ${secrets[1]}` } },
  };
  const place = await writeTargetFolder(folder, {
    start: { command: misbehaving("echoes"), prepare: `echo preparing for ${secrets[0]}` },
    callers,
    effects: { http: "GET /ledger", rows: "/rows", columns: { operation: "/operation", caller: "/caller" } },
  });
  const reports = join(place, "report");
  const args = [
    "--rounds",
    "2",
    "--concurrency",
    "5",
    "--only",
    "retry-after-answer,duplicates-at-once,same-key-other-caller",
  ];
  const { code, stdout, stderr } = await idemproof(["run", place, "--report-dir", reports, ...args], {
    env: { IDEMPROOF_NO_MINIMISE: "" },
  });
  // The target executes every duplicate, so the report has much to show.
  expect(code).toBe(1);
  expect(stdout).toMatch(/replica \d logged.*order of \[redacted\]/s);
  const names = await readdir(reports, { recursive: true, withFileTypes: true });
  const files = names.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  expect(files.length).toBeGreaterThan(5);
  const texts = await Promise.all(files.map(async (file) => [file, await readFile(file, "utf8")] as const));
  const log = texts.find(([file]) => file.endsWith("replica-0.log"))?.[1] ?? "";
  expect(log).toContain("order of [redacted]");
  for (const [place, text] of [...texts, ["stdout", stdout], ["stderr", stderr]] as const) {
    for (const secret of secrets) {
      for (const spelling of [secret, encodeURIComponent(secret), secret.replaceAll("/", "\\/")]) {
        expect(text.includes(spelling), `${spelling} in ${place}`).toBe(false);
      }
    }
  }
});
