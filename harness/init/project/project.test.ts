import { execFileSync } from "node:child_process";
import { expect, test, vi } from "vitest";
import { valueAt } from "../../core/json.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Written } from "../../http/samples/sample.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { routesIn } from "../../service/source/routes.ts";
import { assignmentsIn } from "../../target-file/text/env-text.ts";
import { guardOf, missingExtension, projectAt, projectsIn, startOf } from "./project.ts";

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

test.each([
  ["PAYMENTS_KEY", "process.env.PAYMENTS_URL", false],
  ["PAYMENTS_KEY", '"https://api.stripe.com/v1/charges"', true],
  ["STRIPE_KEY", "process.env.PAYMENTS_URL", true],
])("a key sk_test_ in %s that goes to %s needs a mock of Stripe: %s", async (name, url, usesStripe) => {
  const files = {
    "package.json": manifest(["express"], { start: "node server.js" }),
    ".env.example": `${name}=sk_test_123`,
    "server.js": `fetch(${url}, { headers: { authorization: process.env.${name} } }); app.listen(process.env.PORT);`,
  };
  expect(await proposed(files)).toMatchObject({ usesStripe, env: { [name]: "sk_test_idemproof" } });
});

test("NestJS is built, Prisma migrates, and the installation cannot reach the developer's database", async () => {
  expect(
    await proposed({
      "package.json": manifest(["@nestjs/core", "@nestjs/cli", "prisma", "stripe"], {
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

test("a read replica of Django gets the database of the run too", async () => {
  const manage = 'os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")';
  const project = { "requirements.txt": "Django", "manage.py": manage, "shop/settings.py": "DATABASE_ROUTERS = []" };
  expect(await proposed(project)).toMatchObject({
    files: { "idemproof_settings.py": expect.stringMatching(/in DATABASES.values\(\).*: db.update\(.*app.db"\)/) },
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

test("only install downloads, and it runs no other step of the start script", async () => {
  const start = "tsc && node reset.js && npx tsx server.ts";
  expect(await proposed({ "package.json": manifest(["express"], { start }) })).toMatchObject({
    install: expect.stringMatching(/--no-package-lock && node_modules\/.bin\/tsc && npx --yes --package tsx -c true$/),
    migrate: "node reset.js",
    command: "exec npx --offline --yes tsx server.ts",
  });
  const main = "package main\nfunc main() {}";
  expect(await proposed({ "go.mod": "module shop", "main.go": main, "cmd/migrate/main.go": main })).toMatchObject({
    install: expect.stringContaining("go build -o .idemproof/migrate ./cmd/migrate"),
    migrate: ".idemproof/migrate",
  });
});

test("a client with a fixed address of Redis connects to that of the run", async () => {
  const found: Written = await proposed({
    "package.json": manifest(["express", "ioredis"]),
    "server.js": "new Redis()",
  });
  const hook = String(valueAt(found, "/files/redis.cjs")).replace("${redis.host}", "127.0.0.1");
  const script = `const server = net.createServer(() => { console.log("reached"); process.exit(); }).listen(0, "127.0.0.1", () => {
    ${hook.replace("${redis.port}", "server.address().port")}
    net.createConnection({ host: "redis.invalid", port: 6379 });
  });`;
  expect(String(execFileSync(process.execPath, ["-e", script]))).toBe("reached\n");
});

test.each([
  ["mysql", "mysql2", 'net.connect(3306, "127.0.0.1")'],
  ["postgres", "pg", 'new net.Socket().connect(5432, "127.0.0.1")'],
])("a client that reads only the host of %s connects to the port of the run", async (store, driver, connecting) => {
  const code = "process.env.DB_HOST; app.listen(3000)";
  const found = await proposed({ "package.json": manifest(["express", driver]), "server.js": code });
  expect(found.env["NODE_OPTIONS"]).toBe(`--require \${files}/${store}-port.cjs`);
  const hook = String(valueAt(found, `/files/${store}-port.cjs`)).replaceAll(`\${${store}.port}`, "4711");
  const script = `net.Socket.prototype.connect = (...all) => console.log(all.flat()[0].port ?? all[0]); ${hook} ${connecting}`;
  expect(String(execFileSync(process.execPath, ["-p", `{ ${script} } ""`], { env: {} })).trim()).toBe("4711");
});

test("a Python service that reads only the host of a store gets the port of the run", async () => {
  const of = (driver: string, code: string) =>
    proposed({ "requirements.txt": `fastapi\n${driver}`, "main.py": `app = FastAPI()\n${code}` });
  const host = 'os.getenv("DB_HOST")';
  expect(await of("psycopg", host)).toMatchObject({ env: { PGPORT: "${postgres.port}" }, problem: undefined });
  expect((await of("pymysql", 'os.getenv("DB_HOST", "db:3306")')).env).toEqual({
    DB_HOST: "${mysql.host}:${mysql.port}",
  });
  expect(await of("redis", 'Redis(host=os.getenv("REDIS_HOST", "redis"), port=6379)')).toMatchObject({
    files: { "sitecustomize.py": expect.stringContaining("${redis.port}") },
    problem: undefined,
  });
});

test("a Redis that only an env file names is not started", async () => {
  const { env } = await proposed({ ...EXPRESS, ".env": "REDIS_URL=redis://mine.example" });
  expect(env["REDIS_URL"]).toBe("redis://unset.invalid");
});

test("a limit of requests is raised, and the service's own API key gets a known value", async () => {
  const code = 'process.env.RATE_LIMIT_MAX || "100"; process.env.MERCHANT_API_KEY || "dev"; req.get("X-Merchant-Key")';
  const files = { "package.json": manifest(["express"]), "server.js": code };
  const { env } = await proposed(files);
  expect(env["RATE_LIMIT_MAX"]).toBe("1000000");
  expect(env["MERCHANT_API_KEY"]).toBe(TEST_SECRET);
});

test("a project with Kafka gets a broker and waits for its consumer, or does not start", async () => {
  const project = {
    "package.json": manifest(["express"]),
    "server.js": "process.env.KAFKA_BROKERS; kafka.consumer({ groupId })",
  };
  try {
    vi.stubEnv("PATH", await temporaryFiles({ mvn: "", java: "" }));
    expect(await proposed(project)).toMatchObject({
      beside: { kafka: expect.stringContaining("kafka.Kafka") },
      seed: expect.stringContaining("__consumer_offsets"),
      problem: undefined,
    });
    vi.stubEnv("PATH", "");
    expect((await proposed(project)).problem).toMatch(/KAFKA_BROKERS.*start.beside/);
  } finally {
    vi.unstubAllEnvs();
  }
});

test("a script that creates the tables is the migration, unless the service loads it", async () => {
  const project = { "package.json": manifest(["express", "pg"]), "server.js": "app.listen(process.env.PORT)" };
  const tables = 'pool.query("create table orders (id int)")';
  expect(await proposed({ ...project, "tools/tables.js": tables })).toMatchObject({ migrate: "node tools/tables.js" });
  const loading = { ...project, "server.js": 'require("./tables")', "tables.js": tables };
  expect(await proposed(loading)).toMatchObject({ migrate: undefined });
});

test("a webhook secret with a default in the code is set, so that the mock can sign its events", async () => {
  const { env } = await proposed({
    "package.json": manifest(["express"]),
    "server.js": 'process.env.STRIPE_WEBHOOK_SECRET ?? "whsec_example"',
  });
  expect(env["STRIPE_WEBHOOK_SECRET"]).toMatch(/^whsec_(?!example)/);
});

test("Hibernate does not drop the tables when a replica restarts", async () => {
  const { env } = await proposed({
    "pom.xml": "spring-boot postgresql",
    "src/main/resources/application.properties": "spring.jpa.hibernate.ddl-auto=create-drop",
  });
  expect(env["SPRING_JPA_HIBERNATE_DDL_AUTO"]).toBe("update");
});

test("Alembic gets the database of the run instead of that in alembic.ini", async () => {
  const found = await proposed({
    "requirements.txt": "fastapi",
    "main.py": "app = FastAPI()",
    "alembic.ini": `sqlalchemy.url = ${ENV.REPORTS}`,
    "alembic/env.py": "from alembic import context\nengine_from_config(section)",
  });
  expect(found).toMatchObject({ migrate: expect.stringContaining(`"sqlalchemy.url", "postgresql://${PARTS}"`) });
});

test("a single file of FastAPI needs no list of packages, and its SQLite file is not the developer's", async () => {
  const code = 'import sqlite3\nfrom fastapi import FastAPI\napp = FastAPI()\nDB = "orders.db"\n';
  const command = expect.stringMatching(/^cd \$\{scratch\} && exec .*main:app/);
  expect(await proposed({ "main.py": code })).toMatchObject({ title: "FastAPI", command });
});

test("of two Go programs in one folder, only the file of the server is built", async () => {
  const start = await proposed({
    "go.mod": "module shop",
    "flood.go": "package main\nfunc main() {}",
    "main.go": 'package main\nfunc main() { http.ListenAndServe(":"+os.Getenv("PORT"), nil) }',
  });
  expect(start).toMatchObject({ install: expect.stringMatching(/server \.\/main\.go$/) });
});

const has = (text: string): unknown => expect.stringContaining(text);
const EXPRESS = { "package.json": manifest(["express", "pg"]), "server.js": "process.env.DATABASE_URL" };

test.each<[string, Files, object]>([
  [
    "Django below the requirements, with a seed",
    {
      "requirements.txt": "django\ngunicorn",
      "site/manage.py": "import django",
      "site/config/wsgi.py": "application = get_wsgi_application()",
      "site/shop/management/commands/seed_data.py": "",
    },
    { command: has("gunicorn config.wsgi:"), prepare: has("site/manage.py seed_data"), env: { PYTHONPATH: "site" } },
  ],
  [
    "a factory beside a mock, with a pyproject.toml",
    {
      "pyproject.toml": '[project]\ndependencies = ["fastapi"]',
      "mock_bank.py": "app = FastAPI()",
      "app/main.py": "from store import db\ndef build():\n    api = FastAPI()",
      "app/store.py": "",
    },
    { command: has("main:build --factory"), install: has("uvicorn -r /dev/stdin"), env: { PYTHONPATH: "app" } },
  ],
  [
    "a Go server with flags, beside a fake provider",
    {
      "go.mod": "require github.com/jackc/pgx/v5 v5.0.0 // indirect",
      "cmd/fakeapi/main.go": "package main\nfunc main() {}",
      "cmd/shop/main.go": `package main\nimport "github.com/jackc/pgx/v5"\nfunc main() { flag.Int("port", 4000, ""); flag.String("db-dsn", "", "") }`,
      "db/1_a.sql": "-- +goose Up\ncreate table a ();\n-- +goose Down\ndrop table a;",
    },
    {
      command: "exec .idemproof/server -port ${port} -db-dsn '${postgres}'",
      migrate: "idemproof_sql '${postgres}' db",
    },
  ],
  [
    "files of SQL in the order of their numbers, and then the seed",
    { ...EXPRESS, "sql/10_b.sql": "", "sql/2_a.sql": "create table a ()", "sql/0_seed.sql": "", "sql/2_down.sql": "" },
    { migrate: has("' sql sql/0_seed.sql") },
  ],
  [
    "a script that watches for changes",
    { "package.json": manifest(["express", "tsx"], { dev: "nodemon --watch src --exec tsx src/app.ts" }) },
    { command: "exec node_modules/.bin/tsx src/app.ts" },
  ],
  [
    "a SQLite file in the code",
    { ...EXPRESS, "server.js": 'new Database("./orders.db")' },
    { migrate: has("--exclude '*.db'"), command: "cd ${scratch} && exec node server.js" },
  ],
  [
    "a module of Maven, with a live key in its properties",
    {
      "pom.xml": "spring-boot",
      "api/pom.xml": "postgresql",
      "api/src/main/java/App.java": "@SpringBootApplication",
      "api/src/main/resources/application.yml": "stripe:\n  api-key: sk_live_mine",
    },
    {
      command: has("api/target/*.jar"),
      env: { STRIPE_API_KEY: "sk_test_idemproof", SPRING_DATASOURCE_URL: has("jdbc") },
    },
  ],
])("init finds how to start %s", async (_, files, expected) => {
  expect(await proposed(files)).toMatchObject(expected);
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
  [
    "Express with a controller and zod",
    {
      "routes.ts": 'router.post("/api/orders", validate(orderSchema), orders.create);\nrouter.get("/", orders.list);',
      "schema.ts":
        "export const orderSchema = z.object({\n  amount: z.number(),\n  note: z.string().max(9),\n  tip: z.number().optional(),\n});",
    },
  ],
  [
    "a controller of CommonJS",
    {
      "routes.js": 'router.post("/api/orders", orders.create);',
      "orders.js": "exports.create = async (req) => {\n  const { amount, note } = req.body;\n};",
    },
  ],
  [
    "a route that passes the request on to a class",
    {
      "routes.ts": 'router.post("/api/orders", (req, res) => orders.create(req, res));',
      "orders.ts": "class Orders {\n  public create = (req) => {\n    const { amount, note }: Order = req.body;",
    },
  ],
  ["express-validator", { "app.js": 'app.post("/api/orders", body("amount").isInt(), body("note"), create);' }],
  ["Fastify with a type", { "app.ts": 'app.post<{ Body: { amount: number; note: string } }>("/api/orders", create);' }],
  [
    "a plugin of Fastify with a named schema",
    {
      "app.js": 'import orders from "./orders.js";\napp.register(orders, { prefix: "/api/orders" });',
      "orders.js":
        'const order = Type.Object({ amount: Type.Integer(), note: Type.String() });\nexport default function (app) {\napp.post("/", { schema: { body: order } }, create);',
    },
  ],
  [
    "a server without a router",
    { "server.js": 'if (path === "/api/orders") {\nconst { amount, note } = await json(request);' },
  ],
  [
    "Gin",
    {
      "main.go": 'api := r.Group("/api")\norders := api.Group("/orders")\norders.POST("", h.Create)\n',
      "handler.go":
        'func (h *Handler) Create(c *gin.Context) {\n\tvar in dto.Order\n\tc.ShouldBindJSON(&in)\n}\ntype Order struct {\n\tAmount int `json:"amount"`\n\tNote string `json:"note"`\n}',
    },
  ],
  [
    "Django REST framework",
    {
      "site/urls.py": 'urlpatterns = [\n  path("api/", include("shop.urls")),\n]',
      "shop/urls.py": 'urlpatterns = [path("orders", views.Orders.as_view())]',
      "shop/views.py":
        "class Orders(APIView):\n    def post(self, request):\n        InSerializer(data=request.data)\n\n\nclass InSerializer(Serializer):\n    amount = serializers.IntegerField()\n    note = serializers.CharField()\n",
    },
  ],
  [
    "Spring",
    {
      "Orders.java":
        '@RequestMapping("/api")\nclass Orders {\n@PostMapping("/orders")\nOrder create(@Valid @RequestBody Api.In in) {}\n}',
      "Api.java": 'public record In(@Min(value = 1, message = "too low, sorry") long amount, @NotBlank String note) {}',
    },
  ],
])("the route is found in the code of %s", async (_, sources) => {
  const { files } = projectAt(await temporaryFiles(sources));
  expect(routesIn(files).map(({ path }) => path)).toEqual(["/api/orders"]);
});

test.each<[Files, Files]>([
  [
    { DATABASE_URL: "postgres://h/shop", LEDGER_DATABASE_URL: "postgres://h/books" },
    { DATABASE_URL: "${postgres}", LEDGER_DATABASE_URL: "${postgres.ledger}" },
  ],
  [
    { ORDERS_DB_NAME: "", ORDERS_DB_PORT: "", STOCK_DB_NAME: "", STOCK_DB_PORT: "" },
    { ORDERS_DB_PORT: "${postgres.port}", STOCK_DB_NAME: "${postgres.stock.database}" },
  ],
  [{ DB_FILE: "a.db", KEYS_DB_FILE: "b.db" }, { KEYS_DB_FILE: "${scratch}/keys.db" }],
  [
    { DATABASE_URL: "postgres://h/shop", QUEUE_DATABASE_URL: "postgres://pool/shop", READ_DATABASE_URL: "" },
    { DATABASE_URL: "${postgres}", QUEUE_DATABASE_URL: "${postgres}", READ_DATABASE_URL: "${postgres}" },
  ],
])("the variables %j lead to as many databases as they do in the project", async (values, env) => {
  const code = Object.entries(values).map(([name, value]) => `process.env.${name} ?? "${value}"`);
  expect(await proposed({ ...EXPRESS, "server.js": code.join("\n") })).toMatchObject({ env });
});

test.each([
  ["    .venv/bin/python worker.py    # one or more", "while True:", "exec .venv/bin/python3 worker.py"],
  ["Run `python -m worker`.", "while True:", "exec .venv/bin/python3 -m worker"],
  ["    python worker.py", "send_all()", undefined],
  ["    python gone/worker.py", "while True:", undefined],
])(
  "a Python worker that the README names starts beside the service if it keeps running: %s",
  async (line, code, worker) => {
    const files = {
      "requirements.txt": "flask",
      "app.py": "app = Flask(__name__)",
      "worker.py": code,
      "README.md": line,
    };
    expect(valueAt(await proposed(files), "/beside/worker")).toBe(worker);
  },
);

test.each([
  ["background", "worker.js", "", undefined],
  ["worker", "mails.js", "", undefined],
  ["mails", "mails.js", "setInterval(send, 100);", undefined],
  ["tables", "tables.js", "", "npm run tables"],
])(
  "the script %s with %s, which creates a table, is the migration only if it ends",
  async (name, file, more, migrate) => {
    const found = await proposed({
      "package.json": manifest(["express", "pg"], { start: "node server.js", [name]: `node ${file}` }),
      "server.js": "app.listen(process.env.PORT);",
      [file]: `pool.query("create table mails ()"); ${more}`,
    });
    expect(valueAt(found, "/migrate")).toBe(migrate);
  },
);

test("an old Flask gets its application, its configuration, and the tables that only its tests create", async () => {
  expect(
    await proposed({
      "requirements.txt": "Flask==1.1.2\nFlask-SQLAlchemy",
      "config.py": "class DevelopmentConfig(BaseConfig): pass",
      "shop/__init__.py": `import flask_sqlalchemy\ndef create_app():\n  app = Flask()\n  app.config.from_object(os.environ["APP_SETTINGS"])`,
    }),
  ).toMatchObject({
    migrate: expect.stringMatching(/from shop import create_app; app = create_app\(\);.* db\.create_all\(\)'$/),
    command: "exec .venv/bin/flask run --with-threads --no-reload --port ${port}",
    env: { FLASK_APP: "shop:create_app", APP_SETTINGS: "config.DevelopmentConfig" },
  });
});

test("code that selects its settings by NODE_ENV gets a mode, and a port that it never reads is moved by a hook", async () => {
  const { env } = await proposed({
    "package.json": manifest(["express", "mysql2"]),
    ".env.example": "DB_HOST=localhost\nDB_PORT=3306",
    "server.js": 'require("mysql2").connect({ development: { host: process.env.DB_HOST } }[process.env.NODE_ENV]);',
  });
  expect(env).toMatchObject({ NODE_ENV: "development", NODE_OPTIONS: "--require ${files}/mysql-port.cjs" });
});

test("a broker without a driver gets a mock, so that a failed publish is tested", async () => {
  const { env } = await proposed({
    "package.json": manifest(["express"]),
    "server.js": "fetch(process.env.BROKER_URL)",
  });
  expect(env["BROKER_URL"]).toBe("${dependency.broker}");
});
