import { appendFileSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { addChangedColumns, summedWrites } from "../../../operations/probes/tables/summed-writes.ts";
import type { Commit } from "../changes/change-log.ts";
import { livesIn } from "../changes/row-lives.ts";
import { FileLog } from "./change-log.ts";
import { openFileLog } from "./open-log.ts";

const [A, B] = ["ip0a1b2c3d-0123456789abcdef", "ip0a1b2c3d-fedcba9876543210"];

function folderWith(files: Readonly<Record<string, string>> = {}) {
  const root = mkdtempSync(join(tmpdir(), "idemproof-files-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const at = (name: string): string => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    return join(root, name);
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text);
  return { root, at };
}

function watched(files: Readonly<Record<string, string>> = {}, ignored: readonly string[] = []) {
  const { root, at } = folderWith(files);
  const log = new FileLog([{ root, isShared: false, skipped: [join(root, "reports")], ignored }], false);
  onTestFinished(() => log[Symbol.asyncDispose]());
  const commits: Commit[] = [];
  /** Reads the log after each step, and returns the net change of each place so far. */
  const after = async (...steps: readonly (() => void)[]): Promise<Record<string, number>> => {
    for (const step of steps) {
      step();
      for await (const batch of log.read()) commits.push(...batch);
    }
    const changedColumns = new Set<string>();
    addChangedColumns(changedColumns, commits);
    const owned = commits.flatMap((commit) => commit.changes.map((change) => ({ change, commit, isLinked: false })));
    const known = { changedColumns, stateColumns: new Map(), lives: livesIn(commits), isByTimer: () => false };
    const writes = summedWrites(owned, known).map(({ write }) => write);
    return Object.fromEntries(writes.map(({ table, column, kind, net }) => [`${table} ${column ?? kind}`, net]));
  };
  const write =
    (name: string, text: string | Buffer, flag = "w") =>
    () =>
      writeFileSync(at(name), text, { flag });
  const append = (name: string, text: string | Buffer) => () => appendFileSync(at(name), text);
  return { log, at, after, write, append };
}

test.each([
  ["a marker", A],
  ["lines with a marker", `Receipt\n${A}\nThank you\n`],
  ["a text without a name", "sku,count"],
  ["a document", `{"order":"${A}"}`],
  ["bytes", Buffer.from([0, 1, 2, 3])],
])("a file that got %s twice has two entries, whether one reading sees both or not", async (_, content) => {
  const { after, append } = watched();
  const together = () => [append("b/2", content), append("b/2", content)].map((step) => step());
  expect(await after(append("a/1", content), append("a/1", content), together)).toEqual({
    "file:a/* rows": 2,
    "file:b/* rows": 2,
  });
});

test.each([
  ["out/1.txt", `Receipt\nfor ${A}\nThank you\n`],
  ["out/1.json", `{\n"id": 1,\n"order": "${A}"\n}\n`],
  ["out/1.csv", "a,b"],
  ["ledger.ndjson", `{"order":"${A}"}\n`],
])("%s has one entry, also if a reading follows each byte", async (name, text) => {
  const { after, append } = watched();
  expect(Object.values(await after(...[...text].map((one) => append(name, one))))).toEqual([1]);
});

test("the same bytes at the same offset, or in a file that is written again, are no change", async () => {
  const { after, write } = watched();
  const steps = [write("up/1", A), write("up/1", A, "r+"), write("up/1", ""), write("up/1", A)];
  expect(await after(...steps)).toEqual({ "file:up/* rows": 1 });
});

test("a temporary file that is renamed counts once, under its last name", async () => {
  const { after, write, at } = watched();
  const rename = () => renameSync(at("out/9f3.tmp"), at("out/1.txt"));
  expect(await after(write("out/9f3.tmp", A), rename)).toEqual({ "file:out/*.txt rows": 1 });
});

test("each new line of a shared file is an entry, also if the service writes the whole file again", async () => {
  const { after, write, append } = watched({ "sales.csv": "old,1\n" });
  expect(await after(append("sales.csv", `${A},5\n${B},5\n`))).toEqual({ "file:sales.csv rows": 2 });
  const again = [write("sales.csv", "old,1\n"), write("sales.csv", `old,1\n${B},5\n${A},5\n${A},5\n`)];
  expect(await after(...again)).toEqual({ "file:sales.csv rows": 3 });
});

test("a file that is rotated keeps its entries", async () => {
  const { after, append, at } = watched();
  const rotate = () => rmSync(at("sales.csv"));
  const steps = [append("sales.csv", `${A},1\n${B},1\n`), rotate, append("sales.csv", `${A},2\n`)];
  expect(await after(...steps)).toEqual({ "file:sales.csv rows": 3 });
});

test("a JSON file with a fixed name is a database: its lists get entries, and its numbers add up", async () => {
  const text = (total: number, ...orders: string[]) => JSON.stringify({ total, orders: orders.map((id) => ({ id })) });
  const { after, write } = watched({ "db.json": text(5, "old") });
  const steps = [write("db.json", '{"total":'), write("db.json", text(25, "old", A, B))];
  expect(await after(...steps)).toEqual({ "file:db.json/orders rows": 2, "file:db.json total": 20 });
});

test("a removed file is a deletion, also with its folder, and the folder is watched when it comes back", async () => {
  const { after, at, write } = watched({ "in/1.txt": A, "in/2.txt": B });
  const steps = [() => rmSync(at("in"), { recursive: true }), write("in/3.txt", A), write("in/4.txt", B)];
  expect(await after(...steps)).toEqual({ "file:in/*.txt deleted": 2, "file:in/*.txt rows": 2 });
});

test("packages, virtualenvs, SQLite, reports, and ignored files are not read", async () => {
  const { after, write } = watched({ "env/pyvenv.cfg": "" }, ["file:logs/*"]);
  const names = ["node_modules/a/1", ".git/1", "env/1", "app.db-wal", "app.pid", "reports/1", "logs/a/b.log", "kept/1"];
  const steps = [...names.map((name) => write(name, A)), write("app.db", `SQLite format 3\0${A}`)];
  expect(await after(...steps)).toEqual({ "file:kept/* rows": 1 });
});

test("a file that cannot be followed is named, and the others are still read", async () => {
  const { log, after, append } = watched();
  expect(await after(append("store.bin", "\0\0\0"), append("out/1", A))).toEqual({ "file:out/* rows": 1 });
  expect(log.lost).toEqual(["file:store.bin"]);
  expect(log.omitted).toEqual(["writes to file:store.bin are not judged, because the content is no text"]);
});

test("a service without a database gets a log only if it has written a file since it was ready", async () => {
  const { root } = folderWith({ "orders.txt": "" });
  const open = (readyMs: number) => {
    const folder = { path: root, logs: join(root, "reports", "logs"), readyMs, startMs: 0, addresses: [] };
    return openFileLog({ folder, scratch: undefined, ignored: [], isWanted: false, isEndless: false });
  };
  expect(await open(Date.now() + 1_000)).toBeNull();
  await using log = await open(Date.now() - 60_000);
  expect(log).not.toBeNull();
});

test("a log that fails names all files as lost, and does not throw", async () => {
  const log = new FileLog([{ root: "no\0folder", isShared: false, skipped: [], ignored: [] }], false);
  expect([await log.position(), log.lost]).toEqual([0n, ["file:*"]]);
  expect(log.omitted).toEqual([expect.stringMatching(/^writes to files are not judged, because watching them failed/)]);
});
