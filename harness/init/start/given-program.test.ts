import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { projectAt } from "../project/project.ts";
import { buildFor } from "./given-program.ts";

const node = (scripts: object, files = {}) => ({
  "package.json": JSON.stringify({ scripts, dependencies: { express: "5", "ts-node": "10" } }),
  ...files,
});
const NEST = { start: "nest start", build: "nest build" };
const TSC = { "tsconfig.json": '{ "compilerOptions": { "outDir": "./js", "rootDir": "src" } }' };

test.each([
  [node(NEST), "node $(ls -t dist/src/main.js dist/main.js 2>/dev/null | head -1)", true],
  [node({ start: "ts-node src/app.ts", build: "tsc" }, TSC), "node js/app.js", true],
  [node({ start: "ts-node src/app.ts", build: "tsc --noEmit" }, TSC), "node_modules/.bin/ts-node src/app.ts", false],
  [node({ dev: "tsx app.ts", build: "tsc" }, { Procfile: "web: node dist/app.js" }), "node dist/app.js", true],
])("the project %j starts with %s", async (files, command, isBuilt) => {
  const { stack } = projectAt(await temporaryFiles(files));
  expect([stack?.command, /nest build|tsc/.test(stack?.install ?? "")]).toEqual([command, isBuilt]);
});

test.each([
  ["exec java -Xmx1g -jar api/target/shop-*.jar", { "pom.xml": "spring-boot" }, { built: "api/target/shop-*.jar" }],
  ["node --enable-source-maps dist/main", node(NEST), { built: "dist/main.js" }],
  [
    "node dist/a.js",
    node({ start: "node a.js", build: "tsc" }),
    { install: expect.stringMatching(/&& npm run build$/) },
  ],
  ["node dist/b.js", node({ start: "node b.js" }), { built: "dist/b.js", note: expect.stringContaining("not build") }],
  ["npm start", node(NEST), { note: expect.stringContaining("compiles at each start") }],
  ["exec /bin/sh", { "go.mod": "module a", "a.go": "package main\nfunc main() {}" }, { install: undefined }],
])("--start '%s' does not build in each run", async (command, files, expected) => {
  const project = projectAt(await temporaryFiles(files));
  expect(buildFor(command, project.stack?.install, project)).toMatchObject(expected);
});
