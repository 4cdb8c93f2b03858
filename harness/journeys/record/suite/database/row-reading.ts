/** Reads the rows of a test before a request, and finds out afterwards which tables that request has changed. */
import type { SuiteDatabase } from "./suite-database.ts";
import { changedTables, completed, readRowTexts, type TestRows } from "./test-rows.ts";
import { bareNameOf, inServiceNames, schemaOf } from "./test-schemas.ts";
import type { WriteWindow } from "./write-window.ts";

/** All tables have the names that they have at the real service. */
export interface RowReading {
  /** Call it after the response, while the test still waits. */
  compare(): Promise<{ readonly changed: readonly string[]; rowsBefore(): Promise<TestRows> }>;
}

/** Resolves to undefined if the service has no PostgreSQL. */
export async function readRowsBefore(database: SuiteDatabase, window: WriteWindow): Promise<RowReading | undefined> {
  if (database.url === undefined) return undefined;
  const { process, tables } = window;
  const before = await database.read(process, async (source) => ({ source, texts: await readRowTexts(source) }));
  const compare: RowReading["compare"] = () =>
    database.read(process, async (source) => {
      if (source.database !== before.source.database && !before.source.isDefault)
        throw new Error("the test uses several databases");
      const current = await source.value("select coalesce(current_schema(), '')");
      const isOwn = (name: string): boolean =>
        tables.has(`${schemaOf(name)}.${bareNameOf(name)}`.toLowerCase()) ||
        (tables.has(bareNameOf(name).toLowerCase()) && (schemaOf(name) === current || database.relations.has(name)));
      const all = changedTables(before.texts, await readRowTexts(source));
      // Without other tests, a change that no statement names is the work of a trigger or a function.
      const own = window.usedByOthers.has(source.database) ? all.filter(isOwn) : all;
      const [schema = current] = own.filter((name) => !database.relations.has(name)).map(schemaOf);
      const renamed = <Value>(byName: Readonly<Record<string, Value>>) =>
        inServiceNames(byName, schema, database.relations);
      return {
        changed: Object.keys(renamed(Object.fromEntries(own.map((name) => [name, true])))).sort(),
        async rowsBefore() {
          const rows = await database.read(process, (again) => completed(before.texts, again));
          return { tables: renamed(rows.tables), counters: renamed(rows.counters) };
        },
      };
    });
  return { compare };
}
