import { expect, test } from "vitest";
import type { RunHistory } from "../../model/run/history.ts";
import type { UnrunWrite } from "../../model/target/unrun-write.ts";
import { askedWrites } from "./unrun-writes.ts";

const write = (name: string, rest: Partial<UnrunWrite> = {}): UnrunWrite => ({
  name,
  file: "a.js",
  line: 1,
  calls: "book",
  effect: "writes wallets",
  ...rest,
});

function askedOf(lists: readonly UnrunWrite[][], rest: object = {}): readonly string[] {
  const selections = lists.map((unrunWrites) => ({
    journey: "smoke",
    selection: { ref: "main", base: "0", changed: [], unchanged: [], unreached: [], unrunWrites },
  }));
  return askedWrites({ selections, run: null, ...rest } as unknown as RunHistory).map(({ name }) => name);
}

test("only a block that no shard ran is asked about, and only by the merge", () => {
  expect(askedOf([[write("a"), write("b")], [write("b")]])).toEqual(["b"]);
  expect(askedOf([[write("a")]], { run: { shard: { index: 1, count: 2 } } })).toEqual([]);
});

test("an accepted block, and the code of a new or an untested route, raise no question", () => {
  const unreached = [
    { route: "POST /new", isNew: true },
    { route: "POST /marked", isNew: false, isMarked: true },
    { route: "POST /listed", isNew: false },
  ];
  const writes = [
    write("accepted", { isAccepted: true }),
    ...unreached.map(({ route }) => write(route, { routes: [route] })),
  ];
  expect(askedOf([writes], { routeList: { unreached } })).toEqual(["POST /listed"]);
});
