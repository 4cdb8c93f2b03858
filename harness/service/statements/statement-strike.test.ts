import { expect, test } from "vitest";
import { readStatement } from "../store-proxy/statement.ts";
import type { Passing } from "../store-proxy/statement-watch.ts";
import type { Sighting } from "./own-statements.ts";
import { placesOf } from "./statement-places.ts";
import { StatementStrike } from "./statement-strike.ts";

const name = "insert into receipts values (?)";
const [statement, faults] = [readStatement(name), ["deadlock"]];
const [REQUEST, JOB] = ["key-1", null];

function sample(owners: readonly (string | null)[]): readonly Sighting[] {
  const facts = { database: "mysql", faults, isInTransaction: false };
  return owners.map((owner) => ({ name, statement, facts, whose: owner ? "named" : "unknown" }) as unknown as Sighting);
}

/** Aims at the last place of the samples, and returns the position of the later statement that gets the fault. */
function struckAmong(sampled: readonly (string | null)[], later: readonly (string | null)[]): number {
  const places = placesOf({ first: sample(sampled), second: sample(sampled), idle: [] });
  const strike = new StatementStrike("deadlock", places.length, []);
  strike.aimAt(REQUEST, places);
  const step = { statement, faults, session: { database: "mysql" } };
  return later.findIndex((owner) => strike.decide({ name, owner, step, replica: 0 } as unknown as Passing, "before"));
}

test.for([
  ["a job sent the same statement during the samples", [JOB, JOB, REQUEST], [REQUEST], 0],
  ["a job sends the same statement first", [REQUEST], [JOB, REQUEST], 1],
  ["the request sends it twice", [REQUEST, JOB, REQUEST], [REQUEST, REQUEST], 1],
  ["it never names its request", [JOB], [JOB], 0],
] as const)("a fault hits the request's statement if %s", ([, sampled, later, position]) => {
  expect(struckAmong(sampled, later)).toBe(position);
});
