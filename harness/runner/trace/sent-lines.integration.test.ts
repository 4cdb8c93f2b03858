import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sourceText } from "../../core/source-line.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { hookLines } from "../../environment/lines/line-hook.ts";
import { Reaper } from "../../environment/process/reaper.ts";
import { startPostgres } from "../../stores/postgres/postgres.ts";
import { SentLines } from "./sent-lines.ts";

const FILES = {
  "db.cjs": `const pool = new (require("pg").Pool)({ connectionString: process.env.URL, max: 1 });
    exports.one = async (sql) => (await pool.query(sql)).rows[0];`,
  "app.mjs": `import { createServer, get } from "node:http"; import { one } from "./db.cjs";
    const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1", () => Promise.all([1, 2, 3].map(work)).then(() => process.exit()));
    async function work() {
      await one("SELECT 'secret' FROM pg_am");
      await inner();
      await fetch("http://127.0.0.1:" + server.address().port + "/charges?token=1", { method: "POST" });
    }
    async function inner() {
      await new Promise((done) => get({ host: "127.0.0.1", port: server.address().port, path: "/rates" }, done));
      await one(["select * from", "pg_language"].join(" "));
    }`,
  "sitecustomize.py": "print('own settings')",
  "app.py": `import http.client
def charge():
    http.client.HTTPConnection("127.0.0.1").putrequest("POST", "/charges")
charge()`,
};

async function sentBy(reaper: Reaper, directory: string, command: string, own: Record<string, string>) {
  await using hook = await hookLines(reaper, directory);
  const [env, log] = [{ PATH: process.env["PATH"] ?? "", ...own }, join(directory, "log")];
  const { exited } = await reaper.start({
    file: "/bin/sh",
    args: ["-c", command],
    env,
    directory,
    log,
    secrets: [],
    stopSignal: "SIGTERM",
  });
  expect((await exited).code).toBe(0);
  const sent = new SentLines(hook.root, []).read(await hook.newNotes());
  return [...new Set(sent.map(({ text, source }) => `${text}: ${sourceText(source.slice(0, 2))}`))].sort();
}

test("requests that wait for one connection keep their own lines, and a query wrapper gives way to its caller", async () => {
  const directory = await temporaryFiles(FILES);
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, directory);
  const env = { URL: url, NODE_PATH: join(import.meta.dirname, "../../../../node_modules") };
  expect(await sentBy(reaper, directory, "node app.mjs", env)).toEqual([
    "GET /rates: app.mjs:9, called from app.mjs:5",
    "POST /charges: app.mjs:6, called from app.mjs:2",
    "select * from pg_language: app.mjs:10, called from app.mjs:5",
    "select ? from pg_am: app.mjs:4, called from app.mjs:2",
  ]);
});

test("Python names its line, and still runs the sitecustomize of the project", async () => {
  const directory = await temporaryFiles(FILES);
  await using reaper = new Reaper();
  expect(await sentBy(reaper, directory, "python3 app.py > out", { PYTHONPATH: directory })).toEqual([
    "POST /charges: app.py:3",
  ]);
  expect(await readFile(join(directory, "out"), "utf8")).toBe("own settings\n");
});
