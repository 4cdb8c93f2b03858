import { expect, test } from "vitest";
import { SharedParts } from "./shared-parts.ts";

/** The owner's turn ends inside each part that `stops` lists. */
function phaseOf(ids: readonly string[], stops: readonly string[] = ids.slice(0, 1)) {
  const [shared, played, open] = [new SharedParts(), [] as string[], new Set(stops)];
  const parts = ids.map((id) => ({
    id,
    play: async () => (open.delete(id) ? Promise.reject(new Error("turn over")) : played.push(id)),
    help: async () => true,
  }));
  return { shared, played, turn: () => shared.play(parts).catch(() => "turn over") };
}

function lend(shared: SharedParts) {
  const loan = { id: "", end: async (_: boolean) => {} };
  const lent = shared.lend(({ id }) => {
    loan.id = id;
    return new Promise((resolve) => {
      loan.end = (isDone) => {
        resolve(isDone);
        return lent;
      };
    });
  });
  return loan;
}

test("helpers take parts from the back, and the phase ends only when they have finished", async () => {
  const { shared, played, turn } = phaseOf(["a", "b", "c", "d"]);
  expect([shared.hasFree, await turn()]).toEqual([false, "turn over"]);
  const [one, other] = [lend(shared), lend(shared)];
  expect([one.id, other.id, shared.isBlocked]).toEqual(["d", "c", false]);
  await one.end(true);
  expect([await turn(), played, shared.isBlocked, shared.hasFree]).toEqual([false, ["a", "b"], true, false]);
  await other.end(true);
  expect([await turn(), played, shared.counts]).toEqual([true, ["a", "b"], { done: 4, all: 4 }]);
});

test("no helper gets the part that the owner has begun", async () => {
  const { shared, turn } = phaseOf(["a"]);
  await turn();
  expect([shared.hasFree, lend(shared).id]).toEqual([false, ""]);
});

test("the owner plays a part that came back in its order, and nobody helps any more", async () => {
  const { shared, played, turn } = phaseOf(["a", "b", "c"]);
  await turn();
  await lend(shared).end(false);
  expect([shared.hasFree, await turn(), played]).toEqual([false, true, ["a", "b", "c"]]);
});

test("a part comes back if its helper crashes", async () => {
  const { shared, played, turn } = phaseOf(["a", "b"]);
  await turn();
  await expect(shared.lend(() => Promise.reject(new Error("crash")))).rejects.toThrow("crash");
  expect([await turn(), played]).toEqual([true, ["a", "b"]]);
});
