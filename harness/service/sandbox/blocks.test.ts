import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Target } from "../../model/target/target.ts";
import { noteBlock, withBlocks } from "./blocks.ts";

test.each([
  [25, true],
  [9200, false],
])("a blocked connection to port %i offers the mock of a mail server: %s", async (port, isOffered) => {
  const target = { directory: await temporaryFiles({ "app.js": "" }), file: {} } as Target;
  noteBlock(target, { kind: "address", host: "127.0.0.1", port, isAbsent: true });
  const { message } = (await withBlocks(
    new Failure("usage", "it ended", { service: { at: "start" } }),
    target,
  )) as Failure;
  expect(message).toContain(`127.0.0.1:${port}`);
  expect(message.includes("preset: smtp")).toBe(isOffered);
});

test.each([
  ["/tmp/tsx-0/12.pipe", "Error: no table orders", false],
  ["/tmp/search.sock", "Error: connect ENOENT /tmp/search.sock", true],
  ["/run/postgresql/.s.PGSQL.5432", "Error: no database", true],
])("the missing socket %s explains the log %j: %s", async (path, log, isNamed) => {
  const target = { directory: await temporaryFiles({ "app.js": "" }), file: {} } as Target;
  noteBlock(target, { kind: "socket", path, isAbsent: true });
  const failure = new Failure("not-ready", "it ended", { service: { at: "start" }, log });
  expect(((await withBlocks(failure, target)) as Failure).message.includes(path)).toBe(isNamed);
});
