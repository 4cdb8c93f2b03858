import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { projectAt, projectsIn, sampleDatabases, startOf } from "./project.ts";

const GO = { "go.mod": "module shop", "main.go": 'package main\nfunc main() { os.Getenv("PORT") }' };
const PYTHON = { "requirements.txt": "fastapi\nuvicorn", "main.py": "app = FastAPI()" };

async function proposed(Makefile: string, files: Readonly<Record<string, string>>) {
  const [project] = projectsIn(await temporaryFiles({ Makefile, ...files }));
  if (!project?.stack) return undefined;
  const { steps, variables } = startOf(project, project.stack, []);
  return { ...steps, env: Object.fromEntries(variables.map(({ name, value }) => [name, value])) };
}

test("a project in another language is built, migrated, and started as its Makefile says", async () => {
  const Makefile = [
    "BIN := ./target/debug/shop # the program",
    "build:\n\tcargo build",
    "migrate: build\n\t@echo migrating\n\t@$(BIN) migrate",
    "run: build\n\tRUST_LOG=debug $(BIN) \\\n\t  --port $${PORT:-3000}",
  ].join("\n\n");
  expect(await proposed(Makefile, { ".env.example": "DATABASE_PATH=shop.db" })).toMatchObject({
    install: "make build",
    migrate: "./target/debug/shop migrate",
    command: "exec ./target/debug/shop --port ${port}",
    env: { DATABASE_PATH: "${scratch}/app.db" },
  });
});

test("a recipe may quote an argument", async () => {
  expect(await proposed("start:\n\telixir -e 'Shop.main()'", {})).toMatchObject({
    command: "exec elixir -e 'Shop.main()'",
  });
  expect(await proposed("start:\n\telixir -e '$(shell cat main)'", {})).toBeUndefined();
});

test("without a Makefile, such a project still gets the SQLite file of its sample", async () => {
  const project = projectAt(await temporaryFiles({ ".env.example": "STORE=data/shop.db\nCOLOUR=red" }));
  expect(sampleDatabases(project)).toEqual([{ name: "STORE", value: "${scratch}/app.db" }]);
});

test("a Makefile hides no service in a folder below, and starts no container", async () => {
  const below = { "api/go.mod": GO["go.mod"], "api/main.go": GO["main.go"] };
  expect(await proposed("run:\n\t./all.sh", below)).toMatchObject({ command: "exec .idemproof/server" });
  expect(await proposed("run:\n\tdocker compose up", {})).toBeUndefined();
});

test("the recipes of a Go project run the program that init builds, with the same settings", async () => {
  const Makefile = [
    "build:\n\tCGO_ENABLED=0 go build -trimpath -tags fts5 -o bin/shop .",
    'migrate:\n\t./bin/shop migrate --uri "$$DATABASE_URL"',
    'start:\n\t./bin/shop serve --bind "127.0.0.1:$${PORT:-3000}"',
  ].join("\n");
  expect(await proposed(Makefile, GO)).toMatchObject({
    install: "CGO_ENABLED=0 go build -trimpath -tags fts5 -o .idemproof/server .",
    migrate: '.idemproof/server migrate --uri "$DATABASE_URL"',
    command: 'exec .idemproof/server serve --bind "127.0.0.1:${port}"',
  });
});

test.each([
  ["migrate-up:\n\tgo run ./main.go db up", GO, ".idemproof/server db up"],
  ["migrate:\n\t./bin/old migrate", GO, undefined],
  ["migrate:\n\tpoetry run python -m shop.tables", PYTHON, ".venv/bin/python -m shop.tables"],
  ["migrate-down:\n\tpython -m shop.tables", PYTHON, undefined],
  ["DB = postgres://localhost/shop\nmigrate:\n\tpython -m shop.tables $(DB)", PYTHON, undefined],
  ["migrate:\n\tdocker compose exec api python -m shop.tables", PYTHON, undefined],
  ["migrate:\n\tpython -m shop.tables --password hunter2hunter2", PYTHON, undefined],
])(
  "the Makefile %j gives a migration only if it runs current code on the run's database",
  async (text, files, migrate) => {
    expect(await proposed(text, files)).toMatchObject({ migrate });
  },
);
