/** Harmless changes to a service. They must not make a correct service fail, or a broken service pass. */
import { withTexts } from "./mutations.ts";
import { isSchema } from "./operators/guards.ts";
import { edited, type Language, languageOf, sourceOf, stringsOf } from "./operators/source.ts";
import type { Files, Service } from "./service.ts";

/** `main` is the path of the first mutated file. A variation that does not fit returns the files unchanged. */
type Variation = (files: Files, main: string) => Files;

const LOG_NAMES = ["activity_log", "cache_entries", "sessions", "request_history", "metrics", "audit_events"];
const BEAT = "update workers set beats = beats + 1, seen_at = now()";

const POLLERS: Readonly<Record<Language, (code: string) => string>> = {
  javascript: (code) => `import beatDriver from "pg";
const beats = new beatDriver.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => undefined);
setInterval(() => beats.query("${BEAT}").catch(() => undefined), 400);
${code}`,
  python: (code) => `import contextlib, os, threading, time, psycopg
def beat():
    while True:
        time.sleep(0.4)
        with contextlib.suppress(psycopg.Error), psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            while db.execute("${BEAT}"):
                time.sleep(0.4)
threading.Thread(target=beat, daemon=True).start()
${code}`,
  go: (code) => `${code.replace("import (", 'import (\n\tclock "time"')}
func init() {
	beats, _ := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	go func() {
		for range clock.Tick(400 * clock.Millisecond) {
			beats.Exec(context.Background(), "${BEAT}")
		}
	}()
}
`,
};

/** The variations apply in this order. Renames come last, so that they also cover the code that others add. */
const GENERAL: Readonly<Record<string, Variation>> = {
  version: (files, main) =>
    withSchema(files, main, "versioned", [
      ...tablesOf(files).map((table) => `alter table ${table} add row_version int default 1`),
      ...triggers(files, "versioned", "before update", "new.row_version := old.row_version + 1"),
    ]),
  latency: (files, main) =>
    withSchema(files, main, "slowed", triggers(files, "slowed", "after insert", "perform pg_sleep(0.03)")),
  audit: (files, main) =>
    withSchema(files, main, "audited", [
      "create table audit_trail (id serial primary key, subject text, action text, at timestamptz default now())",
      ...triggers(
        files,
        "audited",
        "after insert or update",
        "insert into audit_trail (subject, action) values (tg_table_name, tg_op)",
      ),
    ]),
  poller: (files, main) => {
    const table = "create table workers (id int primary key, beats int, seen_at timestamptz)";
    const added = withSchema(files, main, "polled", [table, "insert into workers values (1, 0, now())"]);
    return added === files ? files : { ...added, [main]: POLLERS[languageOf(main)](added[main] ?? "") };
  },
  // A call to a provider keeps its header. There the name is followed by a colon and a value other than the client's key.
  "key-name": (files) =>
    /hasKey|idempotency-key/.test(files["smoke.mjs"] ?? "")
      ? mapped(files, (code) =>
          code
            .replace(/"idempotency-key"(?=[)\]]|: (key|randomUUID)\b)/gi, '"x-vorgang"')
            .replace(/\bidempotency_key\b/g, "x_vorgang")
            .replace(/\brequest_id\b/g, "vorgang"),
        )
      : files,
  statuses: (files) =>
    renamed(
      files,
      namesIn(files, /\bstat(?:us|e)(?: =| text default) '(\w+)'/g),
      (name) => `(?<=['"])${name}(?=['"])`,
      (at) => `s${at + 1}`,
    ),
  routes: (files) => {
    const words = namesIn({ test: files["smoke.mjs"] ?? "" }, /(?<=send\([^,]*)\/([a-z]+)/g);
    return renamed(
      files,
      words,
      (name) => `(?<=(?<![.@][\\w/-]*)/)${name}(?=["'\`/\\\\$])`,
      (at) => ["dinge", "eingang", "zahlen", "ablauf", "zurueck"][at] ?? `weg${"x".repeat(at)}`,
    );
  },
  "opaque-tables": (files) => renamed(files, tablesOf(files), asTable, (at) => `tb${at + 1}`),
  "log-tables": (files) => renamed(files, tablesOf(files), asTable, (at) => LOG_NAMES[at] ?? `log_${at}`),
};

/** Returns the names of the variations that change this service. */
export function variationsOf(service: Service): readonly string[] {
  const isFitting = (name: string): boolean =>
    JSON.stringify(varied(service, service.files, [name])) !== JSON.stringify(service.files);
  // The answers of such a service name its routes, and its defects rest on the meaning of its states.
  if (service.defects) return Object.keys(service.variations);
  return Object.keys({ ...service.variations, ...GENERAL }).filter(isFitting);
}

export function varied(service: Service, files: Files, names: readonly string[]): Files {
  const own = Object.entries(service.variations).map(
    ([name, edits]) => [name, (old: Files) => withEdits(old, edits)] as const,
  );
  const chosen = [...own, ...Object.entries(GENERAL)].filter(([name]) => names.includes(name));
  return chosen.reduce((result, [, vary]) => vary(result, service.mutate[0] ?? ""), files);
}

function withEdits(files: Files, edits: Service["variations"][string]): Files {
  return mapped(files, (code, path) => withTexts(code, edits[path] ?? {}, path));
}

/** Appends statements to the schema. They run only at the first start: a SQL type called `name` marks them as done. */
function withSchema(files: Files, main: string, name: string, statements: readonly string[]): Files {
  const source = sourceOf(main, files[main] ?? "");
  const schema = stringsOf(source).findLast((one) => isSchema(source, one));
  if (schema === undefined) return files;
  const at = source.text.slice(0, schema.to).search(/(;\s*commit)?\s*["'`]+$/);
  const text = `; do $$ begin if to_regtype('${name}') is null then create domain ${name} int; ${statements.join("; ")}; end if; end $$`;
  return { ...files, [main]: edited(source.text, [{ from: at, to: at, text }]) };
}

function triggers(files: Files, name: string, when: string, statement: string): readonly string[] {
  return [
    `create function ${name}() returns trigger language plpgsql as $f$ begin ${statement}; return new; end $f$`,
    ...tablesOf(files).map(
      (table) => `create trigger ${name} ${when} on ${table} for each row execute function ${name}()`,
    ),
  ];
}

function tablesOf(files: Files): readonly string[] {
  return namesIn(files, /create table if not exists (\w+)/gi);
}

function asTable(name: string): string {
  return `(?<=\\b(?:from|into|update|exists|table|join|on|references) )${name}\\b`;
}

function namesIn(files: Files, pattern: RegExp): readonly string[] {
  return [...new Set([...Object.values(files).join("\n").matchAll(pattern)].flatMap(([, name]) => name ?? []))];
}

function renamed(
  files: Files,
  names: readonly string[],
  patternOf: (name: string) => string,
  nameAt: (index: number) => string,
): Files {
  return mapped(files, (code) =>
    names.reduce((result, name, at) => result.replaceAll(new RegExp(patternOf(name), "gi"), nameAt(at)), code),
  );
}

function mapped(files: Files, change: (code: string, path: string) => string): Files {
  return Object.fromEntries(Object.entries(files).map(([path, code]) => [path, change(code, path)]));
}
