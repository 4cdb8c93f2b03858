import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { filledIn } from "../../../core/placeholder.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Written } from "../../../http/samples/sample.ts";
import { ProjectFiles } from "../../../service/source/project-files.ts";
import { withUrlParts } from "../../../service/start/start-names.ts";
import { mapIn } from "../../../target-file/file-value.ts";
import { withPortInCopy, withStoresInCopy } from "./edited-copy.ts";

const POSTGRES = "postgres://run:word@127.0.0.1:41001/test";
const OF_THE_RUN = { host: "127.0.0.1", port: 41001, password: "word" };

/** Returns what a started process reads from the file `path`. The project's own port is 8080. */
async function seenIn(path: string, project: Readonly<Record<string, string>>, libraries = "postgres") {
  const [directory, folder] = [await temporaryFiles(project), await temporaryFiles({})];
  const files = new ProjectFiles(directory);
  const plain = { command: `cat ${path}`, env: { TOKEN: "test" } };
  const led = withStoresInCopy(plain, files, { title: "", command: "", libraries }) ?? plain;
  const start: Written = withPortInCopy(led, "8080", files) ?? led;
  const stores = { postgres: POSTGRES, redis: "redis://127.0.0.1:41002" };
  const names = withUrlParts({ ...stores, port: "41000", files: folder, scratch: "/scratch" });
  for (const [name, text] of Object.entries(mapIn(start, ["files"])))
    writeFileSync(join(folder, name), filledIn(String(text), names));
  const env = { PATH: process.env["PATH"], TOKEN: "test" };
  const text = execFileSync("sh", ["-c", filledIn(String(start["command"]), names)], { cwd: directory, env });
  for (const [name, before] of Object.entries(project))
    expect(readFileSync(join(directory, name), "utf8")).toBe(before);
  expect(JSON.stringify(start)).not.toContain("hunter2");
  return { text: String(text), start };
}

test("the copy of a sample in YAML has the stores and the port of the run, and keeps the other settings", async () => {
  const sample = `name: shop
server:
  host: 0.0.0.0
  port: 8080
database:
  host: db # in Docker
  port: 5432
  user: 'shop'
  password:
  name: shop
redis:
  addr: "localhost:6379"
  password: hunter2
  db: 0
mail:
  host: smtp
  user: shop
`;
  const { text } = await seenIn("config/app.yml", { "config/app.example.yml": sample });
  expect(parse(text)).toEqual({
    name: "shop",
    server: { host: "0.0.0.0", port: 41000 },
    database: { ...OF_THE_RUN, user: "run", name: "test" },
    redis: { addr: "127.0.0.1:41002", password: "", db: 0 },
    mail: { host: "smtp", user: "shop" },
  });
});

test("settings in JSON that leave the port to the driver get a hook for it", async () => {
  const one = { username: "root", password: null, database: "shop", host: "localhost" };
  const project = { "config.json": JSON.stringify({ development: one, test: one }, null, 2), "package.json": "{}" };
  const { text, start } = await seenIn("config.json", project);
  expect(JSON.parse(text).development).toEqual({
    username: "run",
    password: "word",
    database: "test",
    host: "127.0.0.1",
  });
  expect(start["files"]).toHaveProperty(["postgres-port.cjs"]);
});

test("an INI file gets an SQLite file of the run", async () => {
  const project = { "app.cfg": "[general]\ndbpath = comments.db\nhost = http://localhost:1234/\n" };
  const { text } = await seenIn("app.cfg", project, "");
  expect(text).toBe("[general]\ndbpath = /scratch/app.db\nhost = http://localhost:1234/\n");
});

test("code gets the address as a URL, as arguments, and in the result of its build", async () => {
  const python = `a = connect(host=HOST, dbname="shop", user="shop")\nb = "postgres://shop:hunter2@db/shop"\n`;
  expect((await seenIn("db.py", { "db.py": python })).text).toBe(
    `a = connect(host=HOST, dbname="test", user="run")\nb = "${POSTGRES}"\n`,
  );
  const pool = "Pool({\n  host: 'db',\n  port: 5432,\n});\nlisten({\n  port: 3000,\n});\n";
  const project = { "src/db.ts": `new ${pool}`, "dist/db.js": `"use strict";\nnew pg_1.${pool}` };
  expect((await seenIn("dist/db.js", project)).text).toMatch(/'127.0.0.1',\s+port: 41001,.*port: 3000/s);
});

test("an env file has the variables of the run, also if the project has only its sample", async () => {
  expect((await seenIn(".env", { ".env.example": "TOKEN=hunter2\n" })).text).toBe("TOKEN=test\n");
  expect((await seenIn(".env", { ".env": "TOKEN=hunter2\nMODE=dev" })).text).toBe("MODE=dev\nTOKEN=test\n");
});
