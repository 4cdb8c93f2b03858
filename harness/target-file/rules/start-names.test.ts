import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { databasesOf } from "../../service/servers.ts";
import { withUrlParts } from "../../service/start/start-names.ts";
import { STORES } from "../../service/stores/list.ts";
import { parseTarget } from "../target-file.ts";

function fileWith(start: object) {
  const operations = {
    create: { request: { method: "POST", path: "/", body: { a: "${operation}" } }, success: [201] },
  };
  const written = { name: "a", start: { command: "run ${port}", ready: "GET /", ...start }, operations };
  return parseTarget(written, import.meta.dirname, (all) => new Failure("usage", JSON.stringify(all))).file;
}

test.each([
  [{ install: "build ${postgres}" }, "which start.install cannot use"],
  [{ migrate: { command: "up ${port.admin}" } }, "which only replicas have"],
  [{ beside: { bus: "bus ${port.bus}" } }, "expected ${sharedPort.bus}"],
  [{ env: { A: "${postgres.port}/${postgres.name}" } }, "${postgres.database}"],
  [{ env: { A: "${files}/a" } }, "expected start.files too"],
  [{ files: { a: "${HOME}" } }, "for the text itself write $${HOME}"],
  [{ files: { "../a": "" } }, "a relative file name"],
  [{ files: { a: { template: "missing" } } }, "start.files.a.template: found no template to read"],
  [{ seed: "seed ${env:PATH}" }, "expected $PATH"],
])("%j is refused", (start, words) => {
  expect(() => fileWith(start)).toThrow(words);
});

test.each([
  ["${postgres.host} ${postgres.port} ${postgres.user}", ["postgres"]],
  ["${postgres.eu.port} ${redis.port}", ["postgres.eu", "redis"]],
  ["${postgres.user} ${postgres.order}", ["postgres.user", "postgres.order"]],
  ["${scratch} ${port.database} ${a.b.c}", []],
])("%s starts the databases %j", (text, databases) => {
  expect(databasesOf(fileWith({ files: { config: text } }), STORES)).toEqual(databases);
});

test("the parts of a URL are decoded, and have defaults", () => {
  expect(withUrlParts({ postgres: "postgresql://a%40b:p%2F@[::1]/shop", redis: "redis://localhost" })).toMatchObject({
    "postgres.host": "::1",
    "postgres.port": "5432",
    "postgres.user": "a@b",
    "postgres.password": "p/",
    "postgres.database": "shop",
    "redis.database": "0",
  });
});
