import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";
import { documentedResponse } from "../recovery/documented-responses.ts";
import { nodeStack } from "./stacks/node-stack.ts";
import { sqlKindOf } from "./stacks/stack.ts";

const filesOf = async (files: Record<string, string>) => new ProjectFiles(await temporaryFiles(files));
const manifest = (...names: string[]) =>
  JSON.stringify({ dependencies: Object.fromEntries(["express", ...names].map((name) => [name, "1"])) });

test("Prisma decides nothing if the code imports only another ORM", async () => {
  const files = {
    "package.json": manifest("@prisma/client", "sequelize"),
    "prisma/schema.prisma": "",
    "README.md": "npx sequelize-cli db:migrate",
  };
  const stackWith = async (name: string) => nodeStack(await filesOf({ ...files, "server.js": `require("${name}")` }));
  expect(await stackWith("sequelize")).toMatchObject({ title: "Express", migrate: "npx sequelize-cli db:migrate" });
  expect(await stackWith("@prisma/client")).toMatchObject({ migrate: "npx prisma db push" });
});

test("of two drivers, the one that the code names gives the database", async () => {
  const files = await filesOf({ "package.json": manifest("pg", "mysql2"), "server.js": 'require("mysql2/promise")' });
  expect(sqlKindOf(nodeStack(files)?.libraries ?? "")).toBe("mysql");
});

test("a route whose handler takes only GET is no POST route", async () => {
  const route = (name: string) => `\tmux.HandleFunc("/${name}", a.auth(a.${name}))\n`;
  const handler = (name: string, method: string) =>
    `func (a *API) ${name}(w W, r R) {\n\tif r.Method != http.Method${method} {\n\t}\n}\n`;
  const text = route("balance") + route("pay") + handler("balance", "Get") + handler("pay", "Post");
  expect(routesIn(await filesOf({ "api.go": text })).map(({ path }) => path)).toEqual(["/pay"]);
});

test("the README gives the response of a read, and not that of the next route", async () => {
  const files = await filesOf({
    "README.md":
      'See `GET /stock`. `GET $URL/rates/{id}?a=` answers `{"cents": 690}`. `POST /labels` takes `{"a": 1}`.',
  });
  const routes = ["GET /rates/*", "GET /rates", "GET /stock", "POST /labels"];
  expect(routes.map((route) => documentedResponse(files, route))).toEqual([
    { cents: 690 },
    undefined,
    undefined,
    undefined,
  ]);
});
