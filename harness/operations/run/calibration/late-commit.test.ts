import { expect, test } from "vitest";
import type { Sighting } from "../../../service/statements/own-statements.ts";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { untilLateCommit } from "./late-commit.ts";

function own(name: string, hasKey = false): Sighting {
  const isPublished = name === "commit";
  return { name, statement: readStatement(name), hasKey, isPublished, isSplitCommit: false, whose: "named" };
}

const [order, commit, read] = [own("insert into orders values (1)", true), own("commit"), own("select 1")];

function afterResponse(before: readonly Sighting[], after: readonly Sighting[]) {
  const seen = [...before];
  const late = untilLateCommit(seen, new AbortController().signal);
  seen.push(...after);
  return late;
}

test("the statements after the response belong to the request until it commits its key", async () => {
  expect(await afterResponse([order], [read, commit, read])).toEqual([read, commit]);
});

test("what follows a request that has committed its key is the work of a job", async () => {
  expect(await afterResponse([order, commit], [order, commit])).toEqual([]);
});
