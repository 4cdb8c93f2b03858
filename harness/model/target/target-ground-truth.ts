/** `effects`, `totals`, `rules`, and `records` in a target file: where Idemproof reads what really happened. */
import { z } from "zod";
import { headers, pointer, route, text } from "./schema-text.ts";

const http = z.strictObject({
  http: route.describe("The request that returns the rows, such as GET /ledger"),
  headers: headers.optional().describe("The headers of that request"),
  rows: text(/^(\/([^/~]|~[01])*)*$/, "a JSON pointer such as /rows")
    .default("")
    .describe("Where the response has its list of rows. Default: the whole response"),
  columns: z
    .record(z.string(), pointer)
    .meta({ title: "a map of JSON pointers" })
    .describe("Where each column's value is in a row, as in `{ operation: /reference }`"),
});

const program = z.strictObject({
  command: z
    .string()
    .min(1)
    .describe(
      "For other databases: a command that prints the rows as JSON, or as CSV with a header line. It runs in the target file's folder, and may use placeholders such as ${postgres}",
    ),
});

/** The SQL that inserts expiring key records. `bench --expired` runs it before it measures the cleanup. */
const fill = text(
  /^(?=[\s\S]*\$\{count\})(?=[\s\S]*\$\{prefix\})(?=[\s\S]*\$\{expiresAt\})/,
  "SQL with ${count}, ${prefix} and ${expiresAt} in it",
);

const states = {
  completed: z.array(z.string()).default(["completed"]).describe("The values of `state` for a finished request"),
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
        "A query that returns one row for each effect. Its column `operation` must hold the request's value of ${operation}",
      ),
    tables: z
      .strictObject({
        count: tableNames.describe(
          "Tables, or columns such as `accounts.balance`, whose writes are effects: a repeated or missing write fails the run",
        ),
        sometimes: tableNames.describe(
          "Tables or columns that only some requests write, such as a bonus. A missing write is allowed, but a second one fails the run",
        ),
        ignore: tableNames.describe("Tables or columns whose writes do not matter, such as a request log"),
        failedStates: z
          .array(text(/^.+\..+=.+$/, "a column and its value, such as payments.status=aborted"))
          .optional()
          .describe("For journeys: values that mark a row as a failed attempt, such as `payments.status=aborted`"),
        role: z
          .string()
          .min(1)
          .optional()
          .describe(
            "The service's PostgreSQL role in production, for row security: a role that your migrations create, `owner`, `non-owner`, or `superuser`. Default: the role that your env files or migrations show. Otherwise the run asks",
          ),
        undecided: z
          .enum(["warn", "inconclusive"])
          .optional()
          .describe(
            "What happens if a run has an open question, or has seen no effect at all. `inconclusive`: the run cannot pass. `warn`: the run passes with a warning. Default: `warn` for a question about an operation, and otherwise `inconclusive`. To judge only responses, write `warn`",
          ),
        on: watched
          .optional()
          .describe(
            "The databases to watch. Default: the databases that Idemproof starts, the SQLite files in ${scratch}, and the databases that `effects` and `totals` query",
          ),
        watch: z.boolean().optional().describe("`false`: Idemproof watches no table for effects"),
      })
      .optional()
      .describe(
        "Corrects which writes count as effects. Idemproof detects them by watching PostgreSQL, MySQL, SQLite, and Redis",
      ),
    totals: z
      .union([sql, http, program])
      .optional()
      .describe(
        "A query that returns one row for each operation, with sums such as the stock that it used. Its column `operation` is as in `effects`. A duplicate request must not change the sums",
      ),
    rules: z
      .record(
        z.string(),
        z
          .union([
            z.string(),
            z.strictObject({
              sql: z.string().describe("The query that must return no row"),
              on: on.optional().describe("The databases to query. Optional with only one SQL database"),
            }),
          ])
          .meta({ title: "a query, or a map with sql and on" }),
      )
      .meta({ title: "a map from names to queries, such as { no-negative-balance: select … }" })
      .optional()
      .describe(
        "Your own checks, by name. Each is a query that must return no row, such as `select id, balance from accounts where balance < 0`",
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
        "A query that returns one row for each stored idempotency key, with the columns `key` and `state`. The optional column `expires` says when an unfinished key becomes free. A null there means never",
      ),
  };
}

/** These schemas accept any database. The reader of target files restricts them to the known stores. */
export const groundTruthKeys = groundTruthOn(z.union([z.string(), z.array(z.string())]));
