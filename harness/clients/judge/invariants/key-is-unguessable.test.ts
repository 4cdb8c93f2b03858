import { expect, test } from "vitest";
import { clientSketch } from "../../../dev/testing/client-sketch.ts";
import { conductOf } from "../operations.ts";
import { keyIsUnguessable } from "./key-is-unguessable.ts";

test.each([
  [["8c1f0e52-7b3a-4d96-a0e4-5f2d9b61c7a8", "31d7a9c4-e605-4f2b-9c83-b4a07e1d56f0"], "pass"],
  [["order-1001", "order-1002"], "fail"],
])("the keys %j get the result %s", (keys, result) => {
  const history = clientSketch(keys.map((key) => ({ sent: [{ key }] })));
  const rounds = history.rounds.slice(-keys.length);
  expect(keyIsUnguessable.check(conductOf({ ...history, rounds }))).toMatchObject({ result });
});
