/**
 * A service that `init` starts has empty tables, and often no route that opens an account. This proposes a command that
 * creates the rows that a refused request names, and tops up the others. The service has the last word: `init` starts it again with the command.
 */

import { withValue } from "../../core/payload-text.ts";
import type { WatchedDatabase } from "../../detect/ground-truth/watched-database.ts";
import { type Candidate, leavesIn, nameAt, ranked, type Sample } from "../../detect/sample.ts";
import type { ProjectFiles } from "../../detect/source/project-files.ts";
import { SQLITE } from "../options.ts";
import { SQL_CLIENTS } from "../project/databases/sql-files.ts";
import { isInstalled, type SqlKind } from "../project/stacks/stack.ts";
import { columnsOf } from "./seed-columns.ts";
import { columnsNamedBy, plainName } from "./seed-names.ts";
import { fits, NewRows, usualValue } from "./seed-rows.ts";

export interface Seed {
  /** For `start.seed`. */
  readonly command: string;
  /** By their lines. An id is another one if its column would refuse it. */
  readonly samples: ReadonlyMap<string, Sample>;
}

interface Field {
  readonly name: string;
  readonly value: unknown;
  replaced(sample: Sample, value: string): Sample;
}

/** Each holds only for the session of the seed. */
const WITHOUT_FOREIGN_KEYS = {
  postgres: "set session_replication_role = replica",
  mysql: "set foreign_key_checks = 0",
  sqlite: "pragma foreign_keys = off",
};

/** The code refuses requests for a lack of funds or stock. */
export function hasLimits(files: ProjectFiles): boolean {
  return files.find(/insufficient|out.of.stock|not.enough/i) !== undefined;
}

/** Null: no row is missing or short of funds. `on`: the name of the database in the target file. */
export async function seedFor(
  refused: readonly Candidate[],
  database: WatchedDatabase,
  on: string,
): Promise<Seed | null> {
  const kind = on.startsWith(SQLITE) ? "sqlite" : (["postgres", "mysql"] as const).find((one) => one === on);
  // Any other file may be the developer's.
  if (kind === undefined || (kind === "sqlite" && !on.includes("${scratch}"))) return null;
  const columns = await columnsOf(database, kind);
  const rows = new NewRows(columns, database);
  await rows.topUp();
  const samples = new Map<string, Sample>();
  for (const { line, samples: all } of refused) {
    let sample = all.find(({ setup, ownSetup }) => (setup ?? ownSetup) === undefined) ?? all[0];
    const fields = fieldsOf(line, sample).filter(({ value }) => /^[\w@. -]+$/.test(String(value)) && value !== null);
    const known = new Map(fields.map(({ name, value }) => [plainName(name), String(value)]));
    const named = fields.flatMap((field, index) =>
      columnsNamedBy(field.name, field.value, columns).map((column) => ({ field, column, number: index + 1 })),
    );
    // The account that `account_id` names also serves as that of `user_id`.
    for (const { field, column, number } of ranked(named, ({ column }) => Number(!column.isPrimary))) {
      const value = fits(column, String(field.value)) ? String(field.value) : usualValue(column, number);
      if (value !== String(field.value)) sample = field.replaced(sample, value);
      await rows.add(column, value, known);
      samples.set(line, sample);
    }
  }
  if (rows.statements.length === 0) return null;
  const statements = [...(rows.hasNewKeys ? [WITHOUT_FOREIGN_KEYS[kind]] : []), ...rows.statements];
  return {
    command: `${clientFor(kind, on)} <<'SQL'\n${statements.map((one) => `${one};\n`).join("")}SQL`,
    samples,
  };
}

function fieldsOf(line: string, { path, body }: Sample): readonly Field[] {
  const [shape, steps] = [line.replace(/^\w+ /, "").split("/"), path.replace(/\?.*/, "").split("/")];
  const inPath = steps.flatMap((value, index): readonly Field[] => {
    // The line of a partial file has the value in the place of the parameter.
    const [, parameter] = /^\{(\w+)\}$/.exec(shape[index] ?? "") ?? /^()\d+$/.exec(value) ?? [];
    if (parameter === undefined) return [];
    const name = /^(id|pk|)$/.test(parameter) ? `${steps[index - 1]?.replace(/s$/, "")}_id` : parameter;
    return [
      {
        name,
        value,
        replaced: (sample, other) => ({
          ...sample,
          path: sample.path
            .split(/(?=[/?])/)
            .with(index - 1, `/${other}`)
            .join(""),
        }),
      },
    ];
  });
  const inBody = leavesIn(body).map(
    ({ pointer, value }): Field => ({
      name: nameAt(pointer),
      value,
      replaced: (sample, other) => ({
        ...sample,
        body: withValue(sample.body, pointer, /^\d+$/.test(other) ? Number(other) : other),
      }),
    }),
  );
  const inQuery = [...path.matchAll(/[?&](\w+)=([^&]*)/g)].map(
    ([, name = "", value = ""]): Field => ({
      name,
      value,
      replaced: (sample, other) => ({ ...sample, path: sample.path.replace(`${name}=${value}`, `${name}=${other}`) }),
    }),
  );
  return [...inPath, ...inQuery, ...inBody];
}

/** A command that runs the statements of its input. */
function clientFor(kind: SqlKind, on: string): string {
  if (kind !== "sqlite") return SQL_CLIENTS[kind];
  const file = on.slice(SQLITE.length);
  if (isInstalled("sqlite3")) return `sqlite3 -bail -cmd '.timeout 5000' ${file}`;
  return `python3 -c 'import sqlite3, sys; sqlite3.connect("${file}").executescript(sys.stdin.read())'`;
}
