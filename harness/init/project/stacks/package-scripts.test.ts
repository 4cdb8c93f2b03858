import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../../service/source/project-files.ts";
import { scriptsRunBy, withoutSecrets } from "./package-scripts.ts";

test("a command runs its script, those before and after it, and those that they call", async () => {
  const scripts = {
    test: "vitest",
    postinstall: "node patch.js",
    preseed: "run-s db:*",
    "db:drop": "dropdb shop",
    seed: "yarn --silent fill && npm run seed",
    fill: "prisma db seed",
    postseed: "echo done",
  };
  const manifest = JSON.stringify({ scripts, prisma: { seed: "node rows.js" } });
  const files = new ProjectFiles(await temporaryFiles({ "package.json": manifest }));
  const names = scriptsRunBy(files, "test -d node_modules || npm ci\nnpm run seed").map(({ name }) => name);
  expect(names).toEqual(["postinstall", "preseed", "db:drop", "seed", "fill", "prisma.seed", "postseed"]);
});

test.each([
  [
    "psql postgres://me:m@ine@localhost:5432/shop -f a.sql",
    "psql postgres://me:[redacted]@localhost:5432/shop -f a.sql",
  ],
  [
    "PGPASSWORD='mi ne' NODE_ENV=test DB=./dev.db node a.js",
    "PGPASSWORD=[redacted] NODE_ENV=test DB=./dev.db node a.js",
  ],
  ['psql "host=localhost password=mine"', 'psql "host=localhost password=[redacted]"'],
  ["mysql -u root -pmine shop", "mysql -u root -p[redacted] shop"],
  ["node a.js --api-key mine --pin=4711 --port 3000", "node a.js --api-key [redacted] --pin=[redacted] --port 3000"],
  ["ANYTHING=hunter22 node a.js", "ANYTHING=[redacted] node a.js"],
  ["curl 'http://localhost/a?b=1&token=mine'", "curl 'http://localhost/a?b=1&token=[redacted]'"],
])("the script %j is shown as %j", (script, shown) => {
  expect(withoutSecrets(script)).toBe(shown);
});
