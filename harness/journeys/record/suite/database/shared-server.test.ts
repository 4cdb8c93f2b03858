import { expect, test } from "vitest";
import { refusalOf } from "./shared-server.ts";

const MAIN = "idemproof_0123456789abcdef";

test.each([
  'DROP DATABASE IF EXISTS "shop_test"',
  "drop /* it */ database\n shop",
  `create database shop template ${MAIN}`,
  "alter role app password 'x'",
  "update pg_database set datallowconn = false where datname = 'shop_test'",
  `update pg_catalog.pg_database set datallowconn = false where datname <> '${MAIN}'`,
  `revoke connect on database ${MAIN}, shop from public`,
  "revoke readers from app",
  "do $$ begin execute 'alter database shop allow_connections false'; end $$",
  "select pg_terminate_backend(pid) from pg_stat_activity",
])("a suite on a given server may not run: %s", (sql) => {
  expect(refusalOf(sql, MAIN)).toContain("Idemproof refused");
});

test.each([
  `CREATE DATABASE "test_${MAIN}_test"`,
  "drop schema public cascade",
  "grant select on orders to app",
  `revoke connect on database ${MAIN} from public`,
  "select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database()",
  "insert into rights values ('create user now')",
])("a suite on a given server may run: %s", (sql) => expect(refusalOf(sql, MAIN)).toBeUndefined());
