import { expect, test } from "vitest";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type ConflictFacts, commute, conflictsBetween } from "./conflicts.ts";

const ADD = "update wallets set balance = balance + $2 where id = $1";

function requestWith(texts: readonly string[], changed = ["wallets"]) {
  const steps = texts.map((name) => ({
    at: { kind: name.startsWith("select") ? "read" : "write", statement: { name } },
    tables: /(?:update|from|into) (\w+)/.exec(name)?.slice(1),
  }));
  const reads = steps.flatMap(({ at, tables }) => (at.kind === "read" ? tables : []));
  return { steps, reads, changes: changed.map((place) => ({ place })) } as unknown as JourneyRequest;
}

test("increments-commute holds for two increments that read nothing of each other", () => {
  const logged = requestWith(["select id from users", ADD, "insert into entries values ($1)"], ["wallets", "entries"]);
  expect(commute(requestWith([ADD]), logged)).toBe(true);
});

test.for([
  ["reads the number first", requestWith(["select balance from wallets", ADD])],
  ["has a guard", requestWith([`${ADD} and balance >= $2`])],
  ["returns the number", requestWith([`${ADD} returning balance`])],
  ["sets the number", requestWith(["update wallets set balance = $2 where id = $1"])],
  ["locks two rows", requestWith([ADD, ADD])],
  ["has a trigger", requestWith([ADD], ["wallets", "totals"])],
  ["has no observed statements", requestWith([])],
] as const)("an increment does not commute with a request that %s", ([, other]) => {
  expect([commute(requestWith([ADD]), other), commute(other, requestWith([ADD]))]).toEqual([false, false]);
});

test.for([
  ["on conflict (name) do update set name = excluded.name returning id, balance", "row"],
  ["on conflict (name) do update set balance = wallets.balance + $2", "column"],
  ["on conflict (name) do update set (name, balance) = ($1, $2)", "column"],
  ["on duplicate key update balance = $2", "column"],
  ["on conflict do nothing", "row"],
] as const)("an insert with `%s` meets an update of the balance on its %s", ([clause, kind]) => {
  const cells = { name: "ann", balance: "0" };
  const insert = requestWith([`insert into wallets (name) values ($1) ${clause}`]);
  const update = { ...requestWith([ADD]), changes: [{ place: "wallets", was: { balance: "0" } }] };
  const rowsOf = (request: unknown) => [
    {
      place: "wallets",
      id: "1",
      ...(request === insert ? { after: cells } : { before: cells, after: { ...cells, balance: "5" } }),
    },
  ];
  const facts = { recording: { rowsOf }, isEffect: () => true, isPolled: () => false } as unknown as ConflictFacts;
  expect(conflictsBetween(insert, update as unknown as JourneyRequest, facts)[0]?.kind).toBe(kind);
});
