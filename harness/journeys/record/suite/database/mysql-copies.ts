/** A suite on MySQL expects that a person has created and migrated its database. It gets a copy of the service's one. */

import type { RunningTarget } from "../../../../service/running-target.ts";
import { quoted } from "../../../../service/stores/mysql/restored-schema.ts";

/** Does nothing unless the run has started its own MySQL server. `nameOf` gets the name of the service's database. */
export async function copyMysqlDatabase(
  { databases, ownServers }: RunningTarget,
  nameOf: (main: string) => string,
): Promise<void> {
  const url = databases["mysql"];
  if (url === undefined || !ownServers?.includes("mysql")) return;
  const { MysqlSession } = await import("../../../../service/stores/mysql/session.ts");
  await using session = await MysqlSession.open(url);
  const rowsOf = async (sql: string) => (await session.query(sql)).rows.map((row) => Object.values(row).map(String));
  const name = new URL(url).pathname.slice(1);
  const [main, copy] = [quoted(name), quoted(nameOf(name))];
  for (const sql of [`create database ${copy}`, `use ${copy}`, "set foreign_key_checks = 0"]) await session.query(sql);
  for (const [table = ""] of await rowsOf(`show full tables from ${main} where table_type = 'BASE TABLE'`)) {
    const [[, definition = ""] = []] = await rowsOf(`show create table ${main}.${quoted(table)}`);
    const all = await rowsOf(
      `show columns from ${main}.${quoted(table)} where extra not regexp '(VIRTUAL|STORED) GENERATED'`,
    );
    const columns = all.map(([column = ""]) => quoted(column));
    await session.query(definition);
    await session.query(`insert into ${quoted(table)} (${columns}) select ${columns} from ${main}.${quoted(table)}`);
  }
}
