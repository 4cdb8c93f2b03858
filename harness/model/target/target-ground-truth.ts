/** `effects`, `totals`, `rules`, and `records` in a target file: where Idemproof reads what really happened. */
import { z } from "zod";
import { headers, pointer, route, text } from "./schema-text.ts";

const http = z.strictObject({
  http: route.describe("The request that returns the rows, such as GET /ledger"),
  headers: headers.optional().describe("The headers of that request"),
  rows: text(/^(\/([^/~]|~[01])*)*$/, "a JSON pointer such as /rows")
    .default("")
    .describe("JSON pointer of the list of rows in the response. Empty: the response is the list"),
  columns: z
    .record(z.string(), pointer)
    .meta({ title: "a map of JSON pointers" })
    .describe("A map from column names to JSON pointers into a row"),
});

const program = z.strictObject({
  command: z
    .string()
    .min(1)
    .describe(
      "A command that prints the rows as JSON, or as CSV with the names of the columns, for any other database. It runs in the folder of this file, and may use ${postgres} and the like",
    ),
});

/** The SQL that inserts expiring key records. `bench --expired` runs it before it measures the cleanup. */
const fill = text(
  /^(?=[\s\S]*\$\{count\})(?=[\s\S]*\$\{prefix\})(?=[\s\S]*\$\{expiresAt\})/,
  "SQL with ${count}, ${prefix} and ${expiresAt} in it",
);

const states = {
  completed: z.array(z.string()).default(["completed"]).describe("The states of a finished key record"),
};

const tableNames = z.array(z.string().min(1)).optional();

/**
 * Builds the schemas. `on` validates the databases that a query can run on, and `watched` validates the stores that can
 * be watched.
 */
export function groundTruthOn(on: z.ZodType<string | string[], string | string[]>, watched = on) {
  const sql = z.strictObject({
    sql: z.string().describe("The query that returns the rows"),
    on,
  });
  return {
    effects: z
      .union([sql, http, program])
      .optional()
      .describe(
        "Where to read what really happened: one row for each effect. The column `operation` holds the text that the request had as ${operation}",
      ),
    tables: z
      .strictObject({
        count: tableNames.describe(
          "Tables, or columns such as `accounts.balance`, whose writes are effects: a repeated or missing write fails the run",
        ),
        sometimes: tableNames.describe(
          "Tables or columns that only some operations write, such as a bonus: the write may be missing, and a second one fails the run",
        ),
        ignore: tableNames.describe("Tables or columns whose writes are no effects, such as a request log"),
        undecided: z
          .enum(["warn", "inconclusive"])
          .optional()
          .describe(
            "What happens if Idemproof cannot tell whether a write is an effect. `inconclusive`: the run cannot pass, also if it watched no effect, or cannot tell whether a blocked key becomes free. `warn`: the run only warns. Default: `warn`, except for the questions of a journey",
          ),
        on: watched
          .optional()
          .describe(
            "The databases to watch. Default: those that Idemproof starts, the SQLite files in ${scratch}, and those of `effects` and `totals`",
          ),
        watch: z.boolean().optional().describe("`false`: watch no table"),
      })
      .optional()
      .describe(
        "On PostgreSQL, MySQL, SQLite, and Redis, Idemproof learns what one operation writes to each table, and expects the same after retries and faults. These settings correct what it learns",
      ),
    totals: z
      .union([sql, http, program])
      .optional()
      .describe(
        "Where to read what operations add up to, such as a stock: one row for each operation. The column `operation` is that of `effects`; each other column is a total, which must be the same after one delivery and after many",
      ),
    rules: z
      .record(
        z.string(),
        z
          .union([
            z.string(),
            z.strictObject({
              sql: z.string().describe("The query that must return no row"),
              on: on.optional().describe("The database to query, or a list of several. Default: the only SQL database"),
            }),
          ])
          .meta({ title: "a query, or a map with sql and on" }),
      )
      .meta({ title: "a map from names to queries, such as { no-negative-balance: select … }" })
      .optional()
      .describe(
        "Your own rules, each under a name that you choose: a query that must return no row, such as `select id, balance from accounts where balance < 0`",
      ),
    records: z
      .union([
        sql.extend({
          ...states,
          fill: fill
            .optional()
            .describe(
              "For `bench --expired`: a statement that adds ${count} finished records that expire at ${expiresAt}. Their keys start with ${prefix}",
            ),
        }),
        http.extend(states),
        program.extend(states),
      ])
      .optional()
      .describe(
        "Where to read the key records: one row for each, with the columns `key` and `state`. The optional column `expires` says when an unfinished record frees its key; null means never, which proves that a key is stuck",
      ),
  };
}

/** These schemas accept any database. The reader of target files restricts them to the known stores. */
export const groundTruthKeys = groundTruthOn(z.union([z.string(), z.array(z.string())]));
