import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { liveStores } from "./live-stores.ts";

async function foundIn(files: Readonly<Record<string, string>>) {
  return liveStores(await temporaryFiles(files), []);
}

test.each([
  ["knexfile.js", 'connection: "pg://me@127.0.0.1:PORT/shop"'],
  ["config/config.json", '"port": PORT,'],
  ["package.json", '"seed": "load -p PORT rows.sql"'],
  [".env", "DB_PORT=PORT"],
  ["main.go", 'sql.Open("db", "me@tcp(localhost:PORT)/shop")'],
])("a port in %s counts only while a server listens there", async (name, line) => {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const text = line.replace(/\bPORT\b/, String(port));
  const directory = await temporaryFiles({ [name]: `# ${text}\n${text}`, "README.md": text });
  const whileOpen = await liveStores(directory, []);
  await once(server.close(), "close");
  expect(whileOpen).toEqual([{ kind: "port", port, place: `${name}:2` }]);
  expect(await liveStores(directory, [])).toEqual([]);
});

test("a socket counts by its path or its folder, and a database file in the project or by its name", async () => {
  const outside = await temporaryFiles({ "shop.sqlite3": "" });
  const socket = join(outside, ".s.PGSQL.9");
  await using server = createServer();
  await once(server.listen(socket), "listening");
  for (const text of [`connect(host="${outside}")`, `path = "${socket}"`, `db://${encodeURIComponent(outside)}`])
    expect(await foundIn({ "app.py": text })).toEqual([{ kind: "socket", path: socket, place: "app.py:1" }]);
  const files = { "app.py": `sqlite:///${outside}/shop.sqlite3 new.db`, "data/rows": "SQLite format 3\0" };
  expect(await foundIn(files)).toMatchObject([
    { kind: "file", path: join(outside, "shop.sqlite3") },
    { kind: "file", path: expect.stringMatching(/data\/rows$/) },
  ]);
});

test("a store on another machine counts, and so does any address of an env file", async () => {
  const files = {
    ".env": "PARTNER=https://partner.test/v1\nSAMPLE=https://api.example.com",
    "app.js": 'connect({ host: "db.test" }, { host: config.host }); // see https://docs.test',
    "db.js": '"sqlserver://me:mine@other.test/shop"; "sqlserver://db/shop"',
  };
  expect((await foundIn(files)).map(({ place }) => place)).toEqual([".env:1", "app.js:1", "db.js:1"]);
});
