/**
 * Proposes a seed command that creates the rows that a refused request refers to, and raises the funds in other rows. A
 * service that `init` starts has empty tables, and often no route that opens an account. `init` tests the command by
 * restarting the service with it.
 */

import { withValue } from "../../core/payload-text.ts";
import { type Candidate, leavesIn, nameAt, ranked, type Sample } from "../../http/samples/sample.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { SQLITE } from "../options.ts";
import { SQL_CLIENTS } from "../project/databases/sql-files.ts";
import { isInstalled, type SqlKind } from "../project/stacks/stack.ts";
import { columnsOf } from "./seed-columns.ts";
import { columnsNamedBy, plainName } from "./seed-names.ts";
import { fits, NewRows, usualValue } from "./seed-rows.ts";

export interface Seed {
  /** The value of `start.seed`. */
  readonly command: string;
  /** The requests by route, such as `POST /orders`. An id that does not fit its column's type is replaced. */
  readonly samples: ReadonlyMap<string, Sample>;
}

interface Field {
  readonly name: string;
  readonly value: unknown;
  replaced(sample: Sample, value: string): Sample;
}

/** Each statement disables foreign key checks only for the seed's own connection. */
const WITHOUT_FOREIGN_KEYS = {
  postgres: "set session_replication_role = replica",
  mysql: "set foreign_key_checks = 0",
  sqlite: "pragma foreign_keys = off",
};

/** Whether the code refuses requests when funds or stock run out. */
export function hasLimits(files: ProjectFiles): boolean {
  return files.find(/insufficient|out.of.stock|not.enough/i) !== undefined;
}

/** Returns null if no row is missing or low on funds. `on` is the name of the database in the target file. */
export async function seedFor(
  refused: readonly Candidate[],
  database: WatchedDatabase,
  on: string,
): Promise<Seed | null> {
  const kind = on.startsWith(SQLITE) ? "sqlite" : (["postgres", "mysql"] as const).find((one) => one === on);
  // Seeds an SQLite file only in the scratch folder. Any other file may hold the developer's data.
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
    // Primary keys come first, so the account created for `account_id` is reused for `user_id`.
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
    // A route from a partial target file has a value instead of `{name}`, so a number also counts as a parameter.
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

/** A shell command that runs the SQL statements from its standard input. */
function clientFor(kind: SqlKind, on: string): string {
  if (kind !== "sqlite") return SQL_CLIENTS[kind];
  const file = on.slice(SQLITE.length);
  if (isInstalled("sqlite3")) return `sqlite3 -bail -cmd '.timeout 5000' ${file}`;
  return `python3 -c 'import sqlite3, sys; sqlite3.connect("${file}").executescript(sys.stdin.read())'`;
}
