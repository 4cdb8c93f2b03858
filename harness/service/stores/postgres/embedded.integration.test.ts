import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { Reaper } from "../../process/reaper.ts";
import { startPostgres } from "./postgres.ts";
import { PostgresSession } from "./session.ts";

test("the included PostgreSQL changes the case of all letters, and sorts by code point", async () => {
  await using reaper = new Reaper();
  const { url } = await startPostgres(reaper, await temporaryFiles({}));
  await using session = await PostgresSession.open(url);
  const { rows } = await session.query("select lower('ÉMILE') as name, 'B' < 'a' as sorted");
  expect(rows).toEqual([{ name: "émile", sorted: true }]);
});
