/** The program behind `idemproof_sql <url> [file or folder]…`. Without a path, it reads its standard input. */
import { buffer } from "node:stream/consumers";
import { Failure, messageOf } from "../../../core/fail.ts";
import { savedText } from "../../../core/file-encodings.ts";
import { sqlTextAt } from "../../start/migration-files.ts";
import { remarkLine, SQL_LOADER } from "../../start/sql-command.ts";
import { listedFiles } from "./listed-files.ts";
import { type Loading, loadScript } from "./load-script.ts";
import { OneDatabase } from "./one-database.ts";

const [skipped = "[]", url = "", ...names] = process.argv.slice(2);
try {
  if (!/^(postgres(ql)?|mysql|mariadb):\/\//.test(url))
    throw new Failure(
      "usage",
      `expected the URL of PostgreSQL or MySQL first, as in ${SQL_LOADER} '\${postgres}' migrations`,
    );
  const dialect = url.startsWith("postgres") ? "postgres" : "mysql";
  const loading: Loading = {
    url,
    dialect,
    database: new OneDatabase(url, dialect),
    remark: (what, place) => process.stdout.write(`${remarkLine(what, place)}\n`),
  };
  if (names.length === 0) await loadScript("input", savedText(await buffer(process.stdin)), loading);
  for (const path of listedFiles(".", names, JSON.parse(skipped), loading))
    await loadScript(path, sqlTextAt(path), loading);
} catch (error) {
  console.error(`ERROR: ${messageOf(error)}`);
  process.exitCode = 1;
}
