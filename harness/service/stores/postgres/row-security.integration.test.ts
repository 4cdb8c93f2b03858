import { afterAll, beforeAll, expect, test } from "vitest";
import { opened } from "../../../dev/testing/restorable-contract.ts";
import { Reaper } from "../../process/reaper.ts";
import { startPostgres } from "./postgres.ts";
import { openRestorable } from "./restorable.ts";
import { readRowPolicies } from "./row-policies.ts";
import { PostgresSession } from "./session.ts";

const SCHEMA = `
  create role app; create role support; create role authenticated;
  create table notes as select 'ann' as tenant union select 'bob';
  create table keys as table notes; create table profiles as table notes;
  alter table notes enable row level security, force row level security;
  alter table keys enable row level security; alter table profiles enable row level security;
  grant all on notes, keys to app; grant select on notes, keys to support; grant all on profiles to authenticated;
  create policy own on notes using (tenant = 'ann'); create policy whole on notes to support using (true);
  create policy own on keys to app using (tenant = 'ann'); create policy whole on keys to support using (true);
  create policy own on profiles to authenticated using (false);
  create view all_keys as table keys; create view my_keys with (security_invoker = on) as table keys;
  create function every_key() returns setof keys language sql security definer as 'table keys';
  create function my_key() returns setof keys language sql as 'table keys'`;

const { signal } = new AbortController();
const reaper = new Reaper();
let url: string;
let service: PostgresSession;
beforeAll(async () => {
  ({ url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal }));
  service = await PostgresSession.open(url);
  expect(await readRowPolicies(url, signal)).toBeNull();
  await service.query(SCHEMA);
});
afterAll(async () => {
  await service[Symbol.asyncDispose]();
  await reaper[Symbol.asyncDispose]();
});

const policies = async () => (await readRowPolicies(url, signal)) ?? expect.unreachable();

/** Uses prepared statements, whose plans must follow each change of the rights. */
async function counts(...sources: readonly string[]): Promise<readonly (number | null)[]> {
  const results = sources.map((name) => service.query({ name, text: `select from ${name}` }));
  return (await Promise.all(results)).map(({ rowCount }) => rowCount);
}

test("the catalogue shows which policies and roles could be those of the service", async () => {
  const { tables, roles } = await policies();
  expect(roles.flatMap(({ name, mayWrite }) => (mayWrite ? name : []))).toEqual(["app"]);
  expect(tables.map((one) => ({ ...one, reachedBy: one.reachedBy.toSorted() }))).toEqual([
    { name: "keys", isForced: false, mayRestrictService: true, reachedBy: ["keys", "my_key", "my_keys"] },
    { name: "notes", isForced: true, mayRestrictService: true, reachedBy: ["notes"] },
    { name: "profiles", isForced: false, mayRestrictService: false, reachedBy: ["profiles"] },
  ]);
});

test.each([
  [undefined, [1, 2, 2, 2, 2, 2]],
  ["owner", [1, 2, 2, 2, 2, 2]],
  ["app", [1, 1, 1, 1, 2, 2]],
  ["support", [2, 2, 2, 2, 2, 2]],
])("an open session of the superuser sees the rows that the role %s would see", async (role, expected) => {
  const seen = () => counts("notes", "keys", "my_keys", "my_key()", "all_keys", "every_key()");
  const all = await seen();
  {
    await using security = await (await policies()).applyAs(role);
    await security.enforce(true);
    expect(await seen()).toEqual(expected);
  }
  expect([all, await seen()]).toEqual([Array(6).fill(2), all]);
});

test("the run restores all rows, and the service can still switch its role", async () => {
  await using security = await (await policies()).applyAs("app");
  await security.enforce(true);
  await using store = opened(await openRestorable(security.url, signal));
  const first = await store.read();
  await service.query("delete from notes; delete from keys; set role support");
  await store.write(first);
  expect(await counts("notes", "keys")).toEqual([2, 2]);
  await service.query("reset role");
});
