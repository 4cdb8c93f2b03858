import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { askedVariables } from "../recovery/asked-for.ts";
import { projectAt, projectsIn, startOf } from "./project.ts";

type Files = Readonly<Record<string, string>>;

async function proposed(files: Files, given: readonly string[] = []) {
  const [project] = projectsIn(await temporaryFiles(files));
  if (!project?.stack) return null;
  const { steps, variables, problem } = startOf(project, project.stack, [], given);
  return { steps, env: Object.fromEntries(variables.map(({ name, value }) => [name, value])), problem };
}

const manifest = (dependencies: readonly string[], scripts: Files = {}): string =>
  JSON.stringify({ scripts, dependencies: Object.fromEntries(dependencies.map((name) => [name, "1"])) });
const express = (sample: string): Files => ({
  "package.json": manifest(["express", "pg", "ioredis"]),
  "server.js": "",
  ".env.example": sample.replaceAll(" ", "\n"),
});

test("variables with one beginning are the address of a store if their port or their parts say so", async () => {
  const sample =
    "OLTP_HOST=localhost OLTP_PORT=5432 OLTP_USER=app OLTP_PASSWORD=x OLTP_NAME=shop CACHE_HOST=cache CACHE_PORT=6379 FTP_HOST=ftp FTP_PORT=21 FTP_USER=ada";
  expect((await proposed(express(sample)))?.env).toMatchObject({
    OLTP_HOST: "${postgres.host}",
    OLTP_PORT: "${postgres.port}",
    OLTP_USER: "${postgres.user}",
    OLTP_PASSWORD: "${postgres.password}",
    OLTP_NAME: "${postgres.database}",
    CACHE_PORT: "${redis.port}",
    FTP_PORT: "21",
    FTP_USER: "ada",
  });
  expect((await proposed(express("CORE_HOST=db CORE_DB=shop CORE_USER=app")))?.env["CORE_HOST"]).toBe(
    "${postgres.host}",
  );
});

test("topics, routes, and issuers keep their plain values, and other texts that differ still differ", async () => {
  const sample =
    "TOPIC_PAID=payment.completed QUEUE_HOST=mq.internal METRICS_PATH=/metrics UPLOAD_PATH=/data JWT_ISSUER=shop A=one/a! B=one/b! C=one/a!";
  expect((await proposed(express(sample)))?.env).toEqual({
    TOPIC_PAID: "payment.completed",
    QUEUE_HOST: "unset.invalid",
    METRICS_PATH: "/metrics",
    UPLOAD_PATH: "${scratch}/upload_path",
    JWT_ISSUER: "shop",
    A: "idemproof",
    B: "idemproof2",
    C: "idemproof",
  });
});

test("a variable that only a test script reads is no dependency", async () => {
  const found = await proposed({
    ...express(""),
    "server.js": 'require("./labTest");',
    "labTest.js": "process.env.LAB_URL",
    "seed/raceTest.js": "process.env.API_URL",
  });
  expect(found?.env).toEqual({ LAB_URL: "${dependency.lab}" });
});

test("a setting that names SQLite gets SQLite, and a database that no code uses gets nothing", async () => {
  const found = await proposed({
    "requirements.txt": "fastapi\nsqlalchemy\nasyncpg\naiosqlite",
    "main.py": "app = FastAPI()\ncreate_async_engine(settings.ASYNC_SQLITE_URI)",
    "config.py": 'class Settings(BaseSettings):\n    ASYNC_SQLITE_URI: str = ""\n    DATABASE_URI: str = ""\n',
  });
  expect(found?.env).toEqual({ ASYNC_SQLITE_URI: "sqlite+aiosqlite:///${scratch}/app.db" });
});

test("a service in a repository gets the environment at its root, and the schema with the tables that it names", async () => {
  const found = await proposed({
    ".git/HEAD": "",
    ".venv/bin/python": "",
    "ddl/analytics.sql": "create table facts (); create table orders ();",
    "ddl/shop.sql": "CREATE TABLE IF NOT EXISTS public.orders ();",
    "services/api/requirements.txt": "fastapi\nuvicorn\npsycopg",
    "services/api/main.py": 'app = FastAPI()\n__tablename__ = "orders"',
    "services/api/Procfile": "worker: .venv/bin/python -m jobs\nrelay: ./relay.sh",
  });
  expect(found?.steps).toMatchObject({
    migrate: expect.stringMatching(/^idemproof_sql .* \.\.\/\.\.\/ddl\/shop\.sql$/),
    beside: { worker: "exec ../../.venv/bin/python -m jobs", relay: "exec ./relay.sh" },
  });
});

test("a service with MongoDB gets an installed mongod, or is told before its start what to do", async () => {
  const files = {
    "package.json": manifest(["express", "mongoose"], { migrate: "node up.js" }),
    "server.js": 'process.env.MONGODB_URI ?? ""',
  };
  vi.stubEnv("PATH", "");
  try {
    expect((await proposed(files))?.problem).toMatch(/MONGODB_URI.*put mongod on your PATH/);
    expect(await proposed(files, ["MONGODB_URI"])).toMatchObject({ problem: undefined, steps: { beside: undefined } });
    vi.stubEnv("PATH", join(await temporaryFiles({ "bin/mongod": "" }), "bin"));
    expect(await proposed(files)).toMatchObject({
      problem: undefined,
      steps: { migrate: undefined, seed: "npm run migrate", beside: { mongodb: expect.stringContaining("mongod ") } },
      env: { MONGODB_URI: "mongodb://127.0.0.1:${sharedPort.mongodb}/app" },
    });
  } finally {
    vi.unstubAllEnvs();
  }
});

test("a server that a package holds is built and started by its scripts, and a front end is not", async () => {
  const shop = await proposed({
    "package.json": manifest(["@shop/shop"], { start: "shop start", build: "shop build" }),
  });
  expect(shop?.steps).toMatchObject({
    install: expect.stringMatching(/&& node_modules\/.bin\/shop build$/),
    command: "exec node_modules/.bin/shop start",
  });
  expect(await proposed({ "package.json": manifest(["react-scripts"], { start: "react-scripts start" }) })).toBeNull();
});

test.each([
  ["flyway-maven-plugin", "none", true],
  ["flyway-core", "none", false],
  ["", "update", false],
])("Spring Boot with %j and ddl-auto %s gets its files of SQL: %s", async (library, mode, isMigrated) => {
  const found = await proposed({
    "pom.xml": `spring-boot postgresql ${library}`,
    "src/main/resources/application.properties": `spring.jpa.hibernate.ddl-auto=${mode}`,
    "src/main/resources/db/migrations/V1__orders.sql": "create table orders ();",
  });
  expect(String(found?.steps["migrate"]).endsWith("db/migrations")).toBe(isMigrated);
});

test("a file of SQL that only removes is no migration, unless it is a numbered step", async () => {
  const files = {
    ...express(""),
    "db/schema.sql": "create table a ();",
    "db/wipe.sql": "-- create anew\nDROP TABLE a;",
  };
  expect((await proposed(files))?.steps["migrate"]).toMatch(/' db\/schema\.sql$/);
  const steps = { ...express(""), "db/1.sql": "create table a ();", "db/2.sql": "drop table a;" };
  expect((await proposed(steps))?.steps["migrate"]).toMatch(/ db$/);
});

test("a server that creates its tables is no migration, even if another file listens", async () => {
  const files = (scripts: Record<string, string>) => ({
    "package.json": manifest(["express", "pg"], scripts),
    "tables.js": "await query('create table a ()'); boot();",
    "kit.js": "export const boot = () => app.listen(3000)",
  });
  expect((await proposed(files({ start: "node tables.js" })))?.steps["migrate"]).toBeUndefined();
  expect((await proposed(files({ start: "node kit.js", db: "node tables.js" })))?.steps["migrate"]).toBe("npm run db");
});

test("scripts that only print give way to the SQL that Compose mounts into the database", async () => {
  const files = (script: string, image = "mysql:8") => ({
    ".git/HEAD": "",
    "compose.yml": `services: { db: { image: "${image}", volumes: ["./db:/docker-entrypoint-initdb.d"] } }`,
    "db/schema.sql": "create table customers (); create table orders (); create table items ();",
    "db/seed.sql": "insert into customers values (1);",
    "api/package.json": manifest(["express", "mysql2"], { migrate: script, seed: script }),
    "api/server.js": "select * from customers",
  });
  const prints = "echo 'Docker does it; see db' && exit 0";
  expect((await proposed(files(prints)))?.steps).toMatchObject({
    migrate: expect.stringContaining("'${mysql}' ../db/schema.sql ../db/seed.sql"),
    prepare: undefined,
  });
  expect((await proposed(files(prints, "postgres")))?.steps["migrate"]).toBeUndefined();
  expect((await proposed(files("echo 'up' && node up.js")))?.steps["migrate"]).toBe("npm run migrate");
});

test("only code with transactions gets MongoDB as a replica set", async () => {
  const stepsFor = async (code: string) =>
    (
      await proposed({
        "package.json": manifest(["express", "mongoose"]),
        "server.js": `process.env.MONGODB_URI\n${code}`,
      })
    )?.steps;
  expect(await stepsFor("await mongoose.startSession()")).toMatchObject({
    beside: { mongodb: expect.stringMatching(/replica-set\.cjs .* --replSet /) },
    files: { "replica-set.cjs": expect.stringContaining("replSetInitiate") },
  });
  expect(await stepsFor("")).toMatchObject({ beside: { mongodb: expect.not.stringContaining("--replSet") } });
});

test("the key of a third party is empty, unless it has a mock or an empty value would let the real one in", async () => {
  const files = {
    "package.json": manifest(["express", "@sendgrid/mail", "twilio"]),
    "server.js": 'fetch("https://api.tatum.io/v3")',
    ".env":
      "SENDGRID_API_KEY=a\nTATUM_API_KEY=b\nSHOP_API_KEY=c\nTWILIO_AUTH_TOKEN=d\nTWILIO_URL=https://twilio.example",
  };
  expect((await proposed(files))?.env).toMatchObject({
    SENDGRID_API_KEY: "",
    TATUM_API_KEY: "",
    SHOP_API_KEY: TEST_SECRET,
    TWILIO_AUTH_TOKEN: TEST_SECRET,
  });
  const withCode = { ...files, "server.js": "process.env.SENDGRID_API_KEY || config.key" };
  expect((await proposed(withCode))?.env["SENDGRID_API_KEY"]).toBe(TEST_SECRET);
  const python = {
    "requirements.txt": "fastapi\nopenai",
    "main.py": "app = FastAPI()\nSettingsConfigDict(env_ignore_empty=True)",
    ".env": "OPENAI_API_KEY=mine",
  };
  expect((await proposed(python))?.env["OPENAI_API_KEY"]).toBe(TEST_SECRET);
});

test("an environment without the packages gives way to one above it, or gets them", async () => {
  const environment = (folder: string, names: readonly string[]): Files => ({
    [`${folder}/bin/python`]: "",
    ...Object.fromEntries(names.map((name) => [`${folder}/lib/python3.11/site-packages/${name}.dist-info/RECORD`, ""])),
  });
  const files = {
    ".git/HEAD": "",
    "api/requirements.txt": "FastAPI==1\nuvicorn[standard]\npsycopg2-binary",
    "api/main.py": "app = FastAPI()",
    ...environment("api/.venv", ["pip-24", "uvicorn-1"]),
  };
  expect((await proposed(files))?.steps["install"]).toBe(
    "test -x .venv/bin/pip || python3 -m venv .venv && .venv/bin/pip install --quiet -r requirements.txt",
  );
  expect(
    (await proposed({ ...files, ...environment(".venv", ["fastapi-1", "psycopg2_binary-2"]) }))?.steps,
  ).toMatchObject({
    install: expect.stringMatching(/^test -d \.\.\/\.venv \|\| .* \|\| \(rm -rf \.\.\/\.venv; false\)\)$/),
    command: expect.stringContaining("exec ../.venv/bin/uvicorn "),
  });
});

test("init takes a migrate script from pyproject.toml, but never the script that starts the server", async () => {
  const files = {
    "pyproject.toml": '[project]\ndependencies = ["sanic"]',
    "service.py": "if __name__ == '__main__':\n    app.run()\nregister(generate_schemas=True)",
  };
  expect((await proposed(files))?.steps).toMatchObject({ migrate: undefined });
  const declared = { ...files, "pyproject.toml": '[project.scripts]\nmigrate = "shop.db:up"' };
  expect((await proposed(declared))?.steps["migrate"]).toBe(".venv/bin/python3 -c 'from shop.db import up; up()'");
});

test("PSQL names PostgreSQL, and USER_NAME names a user", async () => {
  expect((await proposed(express("PSQL_HOST=localhost PSQL_PORT=15432 DB_USER_NAME=app")))?.env).toEqual({
    PSQL_HOST: "${postgres.host}",
    PSQL_PORT: "${postgres.port}",
    DB_USER_NAME: "${postgres.user}",
  });
});

test("a setting that the log asks for is found by the end of its name, and an algorithm is a real one", async () => {
  const project = projectAt(await temporaryFiles({ ...express(""), "server.js": "process.env.GOOGLE_CLIENT_ID" }));
  expect(askedVariables("OAuth2Strategy requires a clientID option", [], project)).toMatchObject([
    { name: "GOOGLE_CLIENT_ID" },
  ]);
  expect(askedVariables("JWT_ALGORITHM\n  Field required", [], project)).toMatchObject([{ value: "HS256" }]);
});

test.each<[string, Files]>([
  ["push", {}],
  ["migrate", { "drizzle/meta/_journal.json": "{}" }],
])("a project with Drizzle gets `%s` with the files %j", async (command, files) => {
  const plan = await proposed({ ...express(""), "drizzle.config.ts": "", ...files });
  expect(JSON.stringify(plan?.steps)).toContain(`drizzle-kit ${command}`);
});

test.each(["db:migrate", "db:migrate:dev", "db-migrate", "migrations:apply"])("%s wins over a push", async (name) => {
  const scripts = { "db:push": "kit push", "db:setup": "npm run db:push", [name]: "kit migrate" };
  const found = await proposed({ "package.json": manifest(["express", "pg"], scripts), "server.js": "" });
  expect(found?.steps["migrate"]).toBe(`npm run ${name}`);
});

test("a variable that is only the default of another starts no store", async () => {
  const code = 'app = FastAPI()\nos.environ.get("CELERY_BROKER_URL", os.environ.get("CLOUDAMQP_URL"))';
  const envOf = async (text: string) =>
    (await proposed({ "requirements.txt": "fastapi\ncelery\nredis", "main.py": text }))?.env;
  expect(await envOf(code)).not.toHaveProperty("CLOUDAMQP_URL");
  expect(await envOf(`${code}\nconnect(os.environ["CLOUDAMQP_URL"])`)).toHaveProperty("CLOUDAMQP_URL");
});

test("a limiter is switched off in the spelling of the project", async () => {
  const found = await proposed(express("RATE_LIMIT_ENABLED=1 DISABLE_THROTTLING=False"));
  expect(found?.env).toMatchObject({ RATE_LIMIT_ENABLED: "0", DISABLE_THROTTLING: "True" });
});

test.each([
  ["mypy", "requirements.txt"],
  ["-r requirements.txt\nmypy", "requirements-dev.txt"],
])("with %j for development, init installs %s", async (text, list) => {
  const found = await proposed({
    "requirements.txt": "fastapi",
    "requirements-dev.txt": text,
    "main.py": "app = FastAPI()",
  });
  expect(found?.steps["install"]).toContain(`-r ${list}`);
});

const FLASK_SUBCLASS: Files = {
  "requirements.txt": "Flask\ngunicorn",
  "shop/__init__.py": "class Shop(Flask): pass\ndef create_app():\n  app = Shop(__name__)",
  "export.py": "app = create_app()",
  "wsgi.py": "app = create_app()",
};

test("a subclass of Flask is a service, and starts from its entry point and not from a script", async () => {
  expect((await proposed(FLASK_SUBCLASS))?.steps["command"]).toContain("wsgi:app");
});

test("an entry point that gevent patches gets a gevent worker", async () => {
  const files = { ...FLASK_SUBCLASS, "wsgi.py": "monkey.patch_all()\napp = create_app()" };
  expect((await proposed(files))?.steps["command"]).toMatch(/ -k gevent$/);
  expect((await proposed(FLASK_SUBCLASS))?.steps["command"]).toMatch(/ --threads 20$/);
});

test("a Python file that listens does not make a Node.js service of the package.json beside it", async () => {
  const files = { "package.json": '{ "main": ".eslintrc.js" }', ".eslintrc.js": "", "events.py": "manager.listen()" };
  expect(await proposed(files)).toBeNull();
});
