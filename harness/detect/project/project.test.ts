import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { assignmentsIn } from "./env-files.ts";
import { guardOf, missingExtension, projectAt, projectsIn, startOf } from "./project.ts";
import { documentOf, routesIn } from "./routes.ts";

type Files = Readonly<Record<string, string>>;

async function proposed(files: Files) {
  const [project] = projectsIn(await temporaryFiles(files));
  if (!project?.stack) throw new Error("found no project");
  const { steps, variables, problem, usesStripe } = startOf(project, project.stack, []);
  const env = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  return { title: project.stack.title, ...steps, env, problem, usesStripe };
}

const manifest = (dependencies: readonly string[], scripts: Files = {}): string =>
  JSON.stringify({ scripts, dependencies: Object.fromEntries(dependencies.map((name) => [name, "1"])) });
const PARTS = "${postgres.user}:${postgres.password}@${postgres.host}:${postgres.port}/${postgres.database}";

test("NestJS is built, Prisma migrates, and the installation cannot reach the developer's database", async () => {
  expect(
    await proposed({
      "package.json": manifest(["@nestjs/core", "@nestjs/cli", "stripe"], {
        build: "nest build",
        start: "nest start",
        "start:prod": "NODE_ENV=production node dist/main",
        worker: "node dist/worker",
      }),
      "package-lock.json": "{}",
      "prisma/schema.prisma": 'datasource db {\n provider = "postgresql"\n url = env("DATABASE_URL")\n}',
      "prisma/migrations/1/migration.sql": "",
      "src/main.ts": "await app.listen(3000);",
    }),
  ).toMatchObject({
    title: "NestJS with Prisma",
    install:
      "export DATABASE_URL=postgres://unset.invalid; test -d node_modules || npm ci && npx prisma generate && node_modules/.bin/nest build",
    migrate: "npx prisma migrate deploy",
    command: "exec node dist/main",
    beside: { worker: "exec node dist/worker" },
    files: { "port.cjs": expect.stringContaining("at == 3000") },
    env: { DATABASE_URL: "${postgres}" },
    usesStripe: true,
  });
});

test("FastAPI in a folder below gets Alembic, Celery, and the scheme that SQLAlchemy needs", async () => {
  expect(
    await proposed({
      "backend/requirements.txt": "fastapi\nsqlalchemy\nasyncpg\ncelery[redis]",
      "backend/alembic.ini": "",
      "backend/app/main.py": "app = FastAPI()\nengine = create_async_engine(settings.database_url)",
      "backend/app/tasks.py": "celery = Celery()",
      "backend/app/config.py":
        'class Settings(BaseSettings):\n    database_url: str\n    redis_url: str = "redis://cache"\n    jwt_secret: str\n    debug: bool = False\n',
    }),
  ).toMatchObject({
    migrate: ".venv/bin/alembic upgrade head",
    command: "exec .venv/bin/uvicorn app.main:app --port ${port}",
    beside: { worker: "exec .venv/bin/celery -A app.tasks worker --concurrency 2" },
    env: { DATABASE_URL: `postgresql+asyncpg://${PARTS}`, REDIS_URL: "${redis}", JWT_SECRET: expect.any(String) },
  });
});

test("Django gets settings that leave the developer's database alone, and the worker of its Procfile", async () => {
  expect(
    await proposed({
      "requirements.txt": "Django",
      "manage.py": 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")',
      Procfile: "web: gunicorn shop.wsgi\nworker: python manage.py rqworker\n",
    }),
  ).toMatchObject({
    beside: { worker: "exec .venv/bin/python manage.py rqworker" },
    files: { "idemproof_settings.py": expect.stringMatching(/from shop.settings .*\n.*NAME="\$\{scratch\}\/app.db"/) },
    env: { DJANGO_SETTINGS_MODULE: "idemproof_settings" },
  });
});

test("Go and Spring Boot get the addresses in the forms of their drivers", async () => {
  const go = await proposed({
    "go.mod": "require github.com/lib/pq v1",
    "cmd/api/main.go": 'package main\nfunc main() { os.Getenv("DB_DSN"); os.Getenv("HTTP_ADDR") }',
  });
  expect(go.env).toEqual({ DB_DSN: "${postgres}?sslmode=disable", HTTP_ADDR: "127.0.0.1:${port}" });
  const spring = await proposed({ "pom.xml": "spring-boot postgresql" });
  expect(spring.env["SPRING_DATASOURCE_URL"]).toMatch(/^jdbc:postgresql:\/\/\$\{postgres.host\}/);
});

const ENV = {
  DATABASE_URL: "postgres://me:mine@mine.example/mine",
  REPORTS: "postgresql://mine.example/mine",
  "db.host": "mine.example",
  PGHOST: "mine.example",
  DB_PASSWORD: "mine",
  PRIMARY: "mine.example:5432",
  CACHE: "redis://mine.example",
  MONGO_URL: "mongodb+srv://mine.example",
  PAYMENTS: "sk_live_mine",
  STRIPE_WEBHOOK_SECRET: "whsec_mine",
  SENDGRID_API_KEY: "mine",
  SMTP_HOST: "mine.example",
  LEDGER_URL: "https://mine.example",
  SENTRY_DSN: "https://mine@mine.example",
  TEST_DATABASE_URL: "postgres://mine.example/mine",
};

test.each([".env", ".env.local", "prisma/.env"])("each address and secret of %s is replaced", async (name) => {
  const text = `${Object.entries(ENV)
    .map((pair) => `${pair.join("=")}\n`)
    .join("")}CURRENCY=eur`;
  const files = { "package.json": manifest(["express"]), "server.js": "", [name]: text };
  const guard = guardOf(projectAt(await temporaryFiles(files)), "node server.js", []);
  const { env } = await proposed(files);
  expect(env["CURRENCY"]).toBe("eur");
  for (const found of [env, Object.fromEntries(guard.variables.map((one) => [one.name, one.value]))]) {
    expect(Object.keys(found)).toEqual(expect.arrayContaining(Object.keys(ENV)));
    expect(JSON.stringify(found)).not.toContain("mine");
  }
});

test.each([
  ["server.js:1", { "server.js": 'require("dotenv").config({ override: true });' }],
  ["server.js", { "server.js": "dotenv.config({\n  override: true,\n});" }],
  ["the start command", { "package.json": manifest(["express"], { start: "source .env; node server.js" }) }],
  ["the start command", { "package.json": manifest(["express", "env-cmd"], { start: "env-cmd node server.js" }) }],
])("a project does not start if %s lets its env file win", async (place, files) => {
  const plain = { "package.json": manifest(["express"]), "server.js": "", ".env": `DATABASE_URL=${ENV.DATABASE_URL}` };
  expect((await proposed(plain)).problem).toBeUndefined();
  expect((await proposed({ ...plain, ...files })).problem).toMatch(`${place} lets .env win`);
});

test("a project does not start if only its code or alembic.ini names its database", async () => {
  const inCode = { "package.json": manifest(["express", "pg"]), "server.js": `new Pool("${ENV.DATABASE_URL}")` };
  expect((await proposed(inCode)).problem).toMatch(/^server.js:1 names a database/);
  const inIni = {
    "requirements.txt": "fastapi",
    "main.py": "app = FastAPI()",
    "alembic.ini": `sqlalchemy.url = ${ENV.REPORTS}`,
    "alembic/env.py": "from alembic import context\nengine_from_config(section)",
  };
  expect((await proposed(inIni)).problem).toMatch(/^alembic.ini names a database/);
});

test("an extension that the embedded PostgreSQL lacks is named", async () => {
  const of = async (sql: string) => missingExtension(projectAt(await temporaryFiles({ "migrations/1.sql": sql })));
  expect([await of('CREATE EXTENSION IF NOT EXISTS "vector";'), await of("create extension citext")]).toEqual([
    "vector",
    undefined,
  ]);
});

test("an env file is read as people write it", () => {
  const text = `# A=0\nexport A = 1 # one\n  B="x # y" # two\nC='a\nb'\nD: 4\nE=\nF=p#q\nG="open\n`;
  expect(Object.fromEntries(assignmentsIn(text))).toMatchObject({
    A: "1",
    B: "x # y",
    C: "a\nb",
    D: "4",
    E: "",
    F: "p#q",
  });
});

test.each<[string, Files]>([
  [
    "Express",
    {
      "app.js": 'const orders = require("./routes/orders");\napp.use("/api/orders", orders);\naxios.post("/charges");',
      "routes/orders.js":
        'const router = express.Router();\nrouter.post("/", (req) => {\nconst { amount, note } = req.body;',
    },
  ],
  [
    "Fastify",
    {
      "app.js": 'fastify.register(require("@fastify/autoload"));',
      "routes/api/orders/index.js": 'fastify.post("/", (request) => save(request.body.amount, request.body.note));',
      "examples/demo.js": 'fastify.post("/demo");',
    },
  ],
  [
    "NestJS",
    {
      "main.ts": 'app.setGlobalPrefix("api");',
      "orders.ts": '@Controller("orders")\nclass Orders {\n@Post()\ncreate(@Body() order: Order) {}',
      "order.ts": "export class Order {\n  amount: number;\n  note!: string;\n  coupon?: string;\n}",
    },
  ],
  [
    "Go",
    {
      "main.go":
        'mux.HandleFunc("POST /api/orders", create)\nfunc create() {\nvar in order\ndecoder.Decode(&in)\n}\ntype order struct {\n\tID int `json:"id"`\n\tAmount int `json:"amount"`\n\tNote string `json:"note"`\n}',
    },
  ],
])("the route and the body are found in the code of %s", async (_, sources) => {
  const { files } = projectAt(await temporaryFiles(sources));
  const content = { "application/json": { example: { amount: 1999, note: "text" } } };
  expect(documentOf(files, routesIn(files))["paths"]).toEqual({
    "/api/orders": { post: { requestBody: { content } } },
  });
});
