import { execSync } from "node:child_process";
import { expect, test } from "vitest";
import { ProjectFiles } from "../../../detect/source/project-files.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { SQL_CLIENTS, sqlFilesCommand } from "./sql-files.ts";

const projectOf = (paths: readonly string[]) =>
  temporaryFiles(
    Object.fromEntries(paths.map((one) => [one, `-- ${one}\n${/seed/.test(one) ? "" : "create table a ();"}`])),
  );

test.each<[string[], string[], string[]]>([
  [["db/001_a.sql"], ["db/001_a.sql", "db/002_drop.sql", "db/003 it's new.sql"], ["db/002_drop.down.sql"]],
  [["db/2_a.sql", "db/0_seed.sql"], ["db/2_a.sql", "db/10_b.sql", "db/0_seed.sql"], []],
  [["db/1_a.sql", "db/2_password_reset.sql"], ["db/1_a.sql", "db/2_password_reset.sql"], []],
  [["db/s_1_up_a.sql", "db/s_1_down_a.sql"], ["db/s_1_up_a.sql", "db/s_2_up_b.sql"], ["db/s_2_down_b.sql"]],
  [["db/9_a/up.sql"], ["db/9_a/up.sql", "db/10_b/up.sql"], ["db/10_b/down.sql"]],
  [["db/V1__a.sql"], ["db/V1__a.sql", "db/V1_1__b.sql", "db/V10__c.sql"], ["db/U1__a.sql"]],
])("the command for %j later applies %j", async (atFirst, applied, others) => {
  const command = sqlFilesCommand(new ProjectFiles(await projectOf(atFirst)), "postgres") ?? "";
  const cwd = await projectOf([...applied, ...others]);
  const sql = execSync(command.replace(SQL_CLIENTS.postgres, "cat"), { cwd, encoding: "utf8" });
  expect(sql.match(/(?<=^-- ).*/gm)).toEqual(applied);
});
