import { expect, test } from "vitest";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import { tableOf } from "../../../../model/run/table-state.ts";
import { forSameRow } from "./named-rows.ts";

const [ONE, TWO] = ["3f2b8c1e-7a54-4d09-9b61-0c5e2a7d41f8", "abcdefab-2e63-4f80-8a15-6b3e0d9c72a4"];

/** A request that reads the holds, and changes the one with the id `changed`. */
function requestTo(path: string, changed?: string) {
  const stateOf = (closed?: string) => {
    const rows = [ONE, TWO, "1", "2"].map((id) => ({ id, state: id === closed ? "closed" : "open" }));
    return {
      atMs: 0,
      states: [{ tables: new Map([["holds", tableOf(rows, ["id"])]]), counters: new Map(), hidden: null }],
    };
  };
  return {
    request: exactRequest("POST", path, [], new Uint8Array()),
    before: stateOf(),
    settled: stateOf(changed),
    reads: ["holds"],
  };
}

test.each([
  [ONE, TWO, (id: string) => id],
  [ONE, TWO, (id: string) => `auth_${id}`],
  [ONE, TWO, (id: string) => `auth_test_${id.replaceAll("-", "")}`],
  ["1", "2", (id: string) => `auth-${id}`],
])("a void is aimed at the row that a capture changes or only reads, in spelling %#", (ours, theirs, spelled) => {
  const other = requestTo(`/holds/${spelled(theirs)}/void`, theirs);
  for (const changed of [ours, undefined])
    expect(forSameRow(requestTo(`/holds/${spelled(ours)}/capture`, changed), other)?.path).toBe(
      `/holds/${spelled(ours)}/void`,
    );
});
