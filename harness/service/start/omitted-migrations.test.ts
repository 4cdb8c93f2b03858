import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { start } from "../../model/target/target-start.ts";
import { checkMigrations } from "./omitted-migrations.ts";

const OLD_PIPELINE = "ls db/*.sql | grep -Eiv '[._/-](down|undo|rollback)[.][a-z]+$|/U[0-9][0-9._]*__' | sort -V";

async function checkOf(migrate: string, first: string, later: string, text = "drop index a_key;", more = {}) {
  const directory = await temporaryFiles({ [first]: "create table a ();", [later]: text });
  return () => checkMigrations(start.parse({ command: "serve", ready: "GET /", migrate, ...more }), directory);
}

test("a command that omits a newer migration is refused, unless the target file skips it", async () => {
  for (const [command, first, later] of [
    ["psql < db/001_a.sql", "db/001_a.sql", "db/002_drop.sql"],
    ["psql --file=./db/9.sql", "db/9.sql", "db/10.sql"],
    ["cd 'api' && { psql -f db/V1__a.sql; }", "api/db/V1__a.sql", "api/db/V1_1__b.sql"],
    ["cat db/1_a/up.sql|psql", "db/1_a/up.sql", "db/2_b/up.sql"],
    ["cat db/00[1-9]*.sql | psql", "db/001.sql", "db/010.sql"],
    ['psql < "my db/1.sql"', "my db/1.sql", "my db/2.sql"],
    ["psql < migrations/init.sql", "migrations/init.sql", "migrations/drop_key.sql"],
    [OLD_PIPELINE, "db/1_a.sql", "db/2_allow_undo.sql"],
    ["ls db/*.sql | grep -Eiv 'x' | grep -Fxv -e db/2_b.sql | sort -V", "db/1_a.sql", "db/2_b.sql"],
    ["cat migration/2025/*.sql", "migration/2025/V1__a.sql", "migration/2026/V2__b.sql"],
    ["idemproof_sql '${postgres}' db/1.sql", "db/1.sql", "db/2.sql"],
    ["node db/1.js", "db/1.js", "db/2.js"],
  ] as const) {
    expect(await checkOf(command, first, later), command).toThrow(`omits ${later},`);
    expect(await checkOf(command, first, later, undefined, { skipMigrations: [later] })).not.toThrow();
  }
});

test.each([
  ["a pattern", "cat db/*.sql", "db/1.sql", "db/2.sql", undefined],
  ["a migration tool", "goose -dir db up", "db/1.sql", "db/2.sql", undefined],
  ["an undo file", "cat db/*.up.sql", "db/1.up.sql", "db/2.down.sql", undefined],
  ["an undo file with a twin", OLD_PIPELINE, "db/1_a.sql", "db/1_a_undo.sql", undefined],
  ["a folder for the loader", "idemproof_sql '${postgres}' db/1.sql db", "db/1.sql", "db/2.sql", undefined],
  ["a folder for another vendor", "cat migration/a/*.sql", "migration/a/V1__a.sql", "migration/b/V1__a.sql", undefined],
  ["a seed", "cat db/1.sql", "db/1.sql", "db/2_seed.sql", "insert into a (created_at) values (now());"],
  ["a teardown", "cat db/1.sql", "db/1.sql", "db/99_reset.sql", "drop table a;"],
  ["a migration before a baseline", "cat db/5.sql", "db/5.sql", "db/4.sql", undefined],
  ["another database", "cat db/1.pg.sql", "db/1.pg.sql", "db/2.sqlite.sql", undefined],
  ["extensions before a tool", "cat db/0.sql && goose up", "db/1.sql", "db/0.sql", "create extension citext;"],
])("%s does not stop the run", async (_, command, first, later, text) => {
  expect(await checkOf(command, first, later, text)).not.toThrow();
});
