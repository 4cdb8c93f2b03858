import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { likelyFix } from "../../service/start/likely-fix.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { Output } from "../output.ts";
import { projectAt, startOf } from "../project/project.ts";
import { withPortInBuild } from "../project/stacks/go-overlay.ts";
import type { Given } from "../proposal/proposal.ts";
import { UnseenDatabase } from "../start/database-check.ts";
import { placeOf } from "../start/place.ts";
import { withObservation } from "./observation.ts";
import { evidentLeads, lastLeads } from "./other-plans.ts";

const GO = { "go.mod": "module shop\nrequire github.com/lib/pq v1.10.9", "go.sum": "" };
const main = (body: string) => ({ ...GO, "main.go": `package main\nfunc main() {\n${body}\n}\n` });
const ended = (facts: Partial<Failure> = {}) =>
  new Failure("not-ready", "", { service: { at: "start", replica: 0, isLate: false }, exitCode: 1, ...facts });
const ENDED = ended({ exitCode: 0 });
const NO_DATABASE = ended({ log: 'FATAL: database "shop" does not exist' });

/** Returns the original `start` section, and that of each recovery attempt. */
async function plans(failure: Failure, files: Readonly<Record<string, string>>, own = {}) {
  const directory = await temporaryFiles(files);
  const project = projectAt(directory);
  if (project.stack === null) throw new Error("found no project");
  const service = { ...startOf(project, project.stack, []), project, title: "Shop", workers: [], notes: [] };
  const { place = {}, reasons = {} } = placeOf({}, null, service, "target.yaml") ?? {};
  const given = { name: "shop", place, reasons, caller: {}, directory, own };
  const leads = [evidentLeads, lastLeads].flatMap((find) => find(failure, given, service));
  const tries = leads.flatMap(({ changes }) => changes.map((one) => mapIn(one.given.place, ["start"])));
  return { first: mapIn(place, ["start"]), tries, project, given, service };
}

test("a switch with which the program ends moves to the preparation", async () => {
  const { tries } = await plans(ENDED, { ...main(""), ".env.example": "DEBUG=true\nSEED=true" });
  expect(tries[0]?.["prepare"]).toBe("(export SEED=true; exec .idemproof/server)");
  expect(tries[0]?.["env"]).not.toHaveProperty("SEED");
  expect(tries[0]?.["env"]).toHaveProperty("DEBUG");
});

test("a program that prints its commands is started with the one that serves", async () => {
  const { tries } = await plans(
    ended({ exitCode: 0, log: "Available Commands:\n  migrate  Run them\n  serve  Listen" }),
    main(""),
  );
  expect(tries.map(({ command }) => command)).toEqual(["exec .idemproof/server serve"]);
});

test("Go compiles a copy that opens the database of the run, and listens on its port", async () => {
  const files = main('os.Getenv("DB_HOST")\nsql.Open("postgres", dsn)\nlisten(Options{\nPort: 8080,\n})');
  const { tries, project } = await plans(NO_DATABASE, files);
  const start = withPortInBuild(tries[0] ?? {}, "8080", project.files);
  expect(start?.["env"]).toMatchObject({ RUN_DATABASE: "${postgres}?sslmode=disable", RUN_PORT: "${port}" });
  const cwd = project.files.directory;
  execFileSync("sh", ["-c", String(start?.["install"]).replace(/ && go build -overlay .*/, "")], { cwd });
  const read = (path: string) => readFileSync(join(cwd, path), "utf8");
  const copy = read(JSON.parse(read(".idemproof/overlay.json")).Replace["main.go"]);
  expect(copy).toContain('return sql.Open(first, run_.Getenv("RUN_DATABASE")) }("postgres", dsn)');
  expect(copy).toMatch(/Port: func.*RUN_PORT/);
  expect(copy.match(/import run_/g)).toHaveLength(1);
  expect((await plans(NO_DATABASE, files, { start: {} })).tries).toEqual([]);
});

test("the keys of Viper's config are variables, if it reads them", async () => {
  const config = { "config/local.yml": "postgres:\n  host: localhost\n  db: shop\n" };
  const code = 'v.SetEnvPrefix("shop")\nv.SetEnvKeyReplacer(strings.NewReplacer(".", "_"))\nv.GetString("postgres.db")';
  const { first } = await plans(ended(), { ...main(`${code}\nv.AutomaticEnv()`), ...config });
  expect(first["env"]).toMatchObject({
    SHOP_POSTGRES_HOST: "${postgres.host}",
    SHOP_POSTGRES_DB: "${postgres.database}",
  });
  const blocks = [{ kind: "address", subject: "localhost:5432", places: [], text: "" }];
  const fixed = await plans(ended({ blocks }), { ...main(code), ...config });
  expect(fixed.first["env"]).not.toHaveProperty("SHOP_POSTGRES_HOST");
  expect(fixed.tries[0]?.["command"]).toBe(". ${files}/copy.sh && exec .idemproof/server");
});

test("a service that creates its tables gets the project's sample data, and Redis in the form of its sample", async () => {
  const files = {
    ...main('db.AutoMigrate()\nos.Getenv("REDIS_URL")\n"github.com/redis/go-redis"'),
    "db/seed.sql": "insert into wallets values (1);",
    ".env.example": "REDIS_URL=localhost:6379",
  };
  const { first } = await plans(ended(), files);
  expect(first["seed"]).toMatch(/^idemproof_sql .* db\/seed.sql$/);
  expect(first["env"]).toMatchObject({ REDIS_URL: "${redis.host}:${redis.port}" });
});

test("the command of the README is the next plan, or the first for a program of a package", async () => {
  const app = 'app = Flask(__name__)\nif __name__ == "__main__":\n    make_tables()\n    app.run()\n';
  const readme =
    "    python drop_all.py\n    python report.py\n    .venv/bin/python app.py --debug  # makes the tables";
  const flask = await plans(ended({ log: "no such table: notes" }), {
    "requirements.txt": "flask",
    "app.py": app,
    "README.md": readme,
  });
  expect(flask.tries.map(({ command }) => command)).toEqual([
    "exec .venv/bin/python3 app.py --debug",
    "exec .venv/bin/python3 app.py",
  ]);
  expect(lastLeads(new UnseenDatabase(true), flask.given, flask.service)).toEqual([]);
  const packaged = await plans(ended(), {
    "requirements.txt": "notes==1.0",
    "README.md": "Run `notes -c notes.cfg run`.",
  });
  expect(packaged.first["command"]).toBe("exec .venv/bin/notes -c notes.cfg run");
});

test("the form of an address that the likely fix names is tried, with each driver", async () => {
  const files = { "requirements.txt": "fastapi\npsycopg2", "main.py": 'app = FastAPI()\nos.getenv("DATABASE_URL")' };
  const failure = ended({ fix: likelyFix("Can't load plugin: sqlalchemy.dialects:postgres") ?? undefined });
  const { tries } = await plans(failure, files);
  expect(tries.map((start) => String(mapIn(start, ["env"])["DATABASE_URL"]).split(":")[0])).toEqual([
    "postgresql+psycopg",
    "postgresql+psycopg2",
    "postgresql+pg8000",
  ]);
  expect((await plans(failure, files, { start: {} })).tries).toEqual([]);
});

test("without a list of packages, the environment shows the driver of SQLAlchemy", async () => {
  const { first } = await plans(ended(), {
    "main.py": 'app = FastAPI()\ncreate_engine(os.getenv("DATABASE_URL"))',
    ".venv/lib/python3.11/site-packages/sqlalchemy/__init__.py": "",
    ".venv/lib/python3.11/site-packages/psycopg2/__init__.py": "",
  });
  expect(mapIn(first, ["env"])["DATABASE_URL"]).toMatch(/^postgresql\+psycopg2:/);
});

test("the command of the Dockerfile is the first plan, and one of Cobra the next", async () => {
  const files = main('cobra.Command{Use: "serve"}');
  const { first } = await plans(ended(), { ...files, Dockerfile: 'ENTRYPOINT ["/app/shop"]\nCMD ["serve"]' });
  expect(first["command"]).toBe("exec .idemproof/server serve");
  const without = await plans(ENDED, files);
  expect([without.first, ...without.tries].map(({ command }) => command)).toEqual([
    "exec .idemproof/server",
    "exec .idemproof/server serve",
  ]);
});

test("a limiter of the project gets a higher limit in a copy, unless that lacks a file", async () => {
  const code = "const MAX_REQUESTS = 100, WINDOW = 60;\nfunction rateLimit() { res.status(429) }\n";
  const files = { "package.json": '{ "dependencies": { "express": "5" } }', "server.js": code };
  const { first, tries, project } = await plans(ended({ log: "Cannot find module '../shared'" }), files);
  expect(first["command"]).toBe(". ${files}/copy.sh && exec node server.js");
  const script = String(mapIn(first, ["files"])["server.js.sed"]);
  const edited = execFileSync("sed", ["-E", script, "server.js"], { cwd: project.files.directory });
  expect(String(edited)).toBe(code.replace("100", "1000000"));
  expect(tries[0]?.["command"]).toBe("exec node server.js");
  expect(tries[0]).not.toHaveProperty("files");
  expect((await plans(ended(), { ...files, "server.js": "const MAX_REQUESTS = 100;" })).first).not.toHaveProperty(
    "files",
  );
});

const programs = (bodies: Readonly<Record<string, string>>) => ({
  ...GO,
  ...Object.fromEntries(Object.entries(bodies).map(([name, body]) => [`cmd/${name}/main.go`, main(body)["main.go"]])),
});

test("of several main packages, the one that listens or that the Makefile runs is the service", async () => {
  const { first } = await plans(
    ended(),
    programs({ admin: "tool.Run()", goose: "goose.Run()", rest: "http.ListenAndServe()" }),
  );
  expect(first["install"]).toContain("-o .idemproof/server ./cmd/rest");
  expect(first["migrate"]).toBe(".idemproof/migrate up");
  const Makefile = "report:\n\tgo run ./cmd/admin\nlocal:\n\tgo run ./cmd/rest/main.go\n";
  const made = await plans(ended(), { ...programs({ admin: "tool.Run()", rest: "rest.Run()" }), Makefile });
  expect(made.first["install"]).toContain("-o .idemproof/server ./cmd/rest");
});

test("the next main package is tried after a tool, but not after a crash", async () => {
  const files = programs({ admin: "tool.Run()", mock: "mock.Run()", rest: "rest.Run()" });
  const { tries } = await plans(ENDED, files);
  expect(tries.map(({ install }) => install)).toEqual(["go build -o .idemproof/server ./cmd/rest"]);
  expect((await plans(ended({ exitCode: 2 }), files)).tries).toEqual([]);
});

test("a try without a variable that gets further is the failure that init reports", async () => {
  const { given, service } = await plans(ended(), {
    ...main('os.Getenv("LOG_FORMAT")'),
    ".env.example": "LOG_FORMAT=json",
  });
  const output = await Output.at(join(given.directory, "target.yaml"), null, []);
  const attempt = async ({ place, notes = [] }: Given) => {
    if (!("LOG_FORMAT" in mapIn(place, ["start", "env"])))
      throw new Failure("not-ready", ["POST /pay: it got 503", ...notes].join("\n  "));
    throw ended({ log: "LOG_FORMAT must be text" });
  };
  await expect(withObservation(given, service, output, attempt, () => [])).rejects.toThrow("it got 503");
});

test("the variable that the likely fix names is tried", async () => {
  const fix = likelyFix("unable to verify the first certificate") ?? undefined;
  expect((await plans(ended({ fix }), main(""))).tries[0]?.["env"]).toMatchObject({ PGSSLMODE: "verify-full" });
});
