import { Command } from "commander";
import { expect, test } from "vitest";
import { addEnvironmentOptions } from "./environment-options.ts";

test("--database takes the URL of a socket without a host, as libpq does", () => {
  const command = addEnvironmentOptions(new Command());
  command.parse(["--database", "postgres://shop@/postgres?host=/run/postgresql"], { from: "user" });
  expect(command.opts()["database"]).toEqual({
    kind: "url",
    url: "postgres://shop@localhost/postgres?host=/run/postgresql",
  });
});
