import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../../service/source/project-files.ts";
import { listedFiles } from "../../../service/stores/sql-loader/listed-files.ts";
import { sqlFilesCommand } from "./sql-files.ts";

async function loaded(atInit: Record<string, string>, later = atInit, skipped: readonly string[] = []) {
  const command = sqlFilesCommand(new ProjectFiles(await temporaryFiles(atInit)), "postgres") ?? "";
  const named: string[] = [];
  const applied = listedFiles(await temporaryFiles(later), command.split(" ").slice(2), skipped, {
    dialect: "postgres",
    remark: (_, path) => named.push(path),
  });
  return { applied, named: named.sort() };
}

// The files are in the right order. `-` marks one that must be left out, and `+` one that is added after `init`.
test.each([
  ["migrations", "V1__a V1_1__b V1.2__c V2__undo -U2__undo +V10__d"],
  ["migrations", "beforeMigrate V1__a +V2__b R__10_views R__2_views afterMigrate -notes"],
  ["migrations", "-B1__old -V1__a -V2.0__b B2__all V3__c"],
  ["migrations", "tables/V1__a keys/V2__b +tables/V3__c"],
  ["migrations", "1_a.up -2024_archive/1_old.up"],
  ["migrations", "beforeEachMigrate V1__a afterEachMigrate afterMigrate"],
  ["migrations", "2025/001_a +2026/002_b"],
  ["migrations", "1_a.up -1_a.down 2_cool_down.up -2_cool_down.down +10_c.up -schema"],
  ["migrations", "0_init/migration 10_cool_down/migration +2_c/migration -2_c/down +later/migration"],
  ["migrations", "001_a +002_cool_down +003_allow_undo +004_payment_rollback -004_payment_rollback_undo"],
  ["migrations", "2026_01_01_a 2026_01_02_allow_undo -old/2025_01_01_b"],
  ["migrations", "1_a.pg -1_a.sqlite 2_import_from_mysql"],
  ["db", "001_a 002_seed_plans 003_password_reset +004_it's"],
  ["db", "2_a -2_down +10_b 0_seed"],
  ["db", "s_1_up_a -s_1_down_a +s_2_up_b"],
  ["db", "9_a/up +10_b/up -10_b/down"],
  ["db", "orders -orders_down password_reset seed"],
])("%s with %s is loaded in that order, and each omitted file is named", async (folder, list) => {
  const pathsOf = (mark: RegExp) =>
    list.split(" ").flatMap((one) => (mark.test(one) ? `${folder}/${one.replace(/^[+-]/, "")}.sql` : []));
  const filesOf = (mark: RegExp) =>
    Object.fromEntries(pathsOf(mark).map((path) => [path, /seed/.test(path) ? "" : "create table a ();"]));
  expect(await loaded(filesOf(/^[^+]/), filesOf(/./))).toEqual({
    applied: pathsOf(/^[^-]/),
    named: pathsOf(/^-/).sort(),
  });
});

test("files without numbers follow the tables that they need", async () => {
  const files = {
    "db/a_index.sql": "ALTER TABLE entries ADD INDEX (wallet);",
    "db/dev_reset.sql": "DROP TABLE wallets; CREATE TABLE wallets (id int);",
    "db/entries.sql": "CREATE TABLE entries (wallet int REFERENCES wallets (id));",
    "db/wallets.sql": "CREATE TABLE wallets (id int);",
  };
  expect((await loaded(files)).applied).toEqual(["db/wallets.sql", "db/entries.sql", "db/a_index.sql"]);
});

test("a migration in code stops the loader, unless the target file skips it", async () => {
  const files = { "db/1_a.sql": "create table a ();", "db/2_b.go": "", "db/embed.go": "" };
  await expect(loaded(files)).rejects.toThrow("db/2_b.go is a migration in code");
  expect(await loaded(files, files, ["db/2_b.go"])).toEqual({ applied: ["db/1_a.sql"], named: ["db/2_b.go"] });
});

test("Drizzle's journal chooses and orders the files", async () => {
  const withJournal = (text: string) =>
    loaded({
      "db/0_a.sql": "create table a ()",
      "db/1_b.sql": "create table b ()",
      "db/2_c.sql": "create table c ()",
      "db/meta/_journal.json": text,
    });
  const listing = (...tags: string[]) => withJournal(JSON.stringify({ entries: tags.map((tag) => ({ tag })) }));
  expect(await listing("2_c", "0_a")).toEqual({ applied: ["db/2_c.sql", "db/0_a.sql"], named: ["db/1_b.sql"] });
  await expect(listing("3_d")).rejects.toThrow("lists 3_d.sql, which is missing");
  await expect(withJournal("<<<<<<< HEAD")).rejects.toThrow("merge conflict");
});

test("a file that golang-migrate would skip runs with a remark, and tern reads no subfolder", async () => {
  const [table, index] = ["create table a ()", "create unique index on a (key)"];
  expect((await loaded({ "db/1_a.up.sql": table, "db/2_b.sql": index })).named).toEqual(["db/2_b.sql"]);
  const ofTern = { "db/1_a.sql": `${table}\n---- create above / drop below ----` };
  expect((await loaded(ofTern, { ...ofTern, "db/2024/2_b.sql": index })).applied).toEqual(["db/1_a.sql"]);
});
