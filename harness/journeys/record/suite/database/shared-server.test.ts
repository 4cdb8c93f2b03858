import { expect, test } from "vitest";
import { refusalOf } from "./shared-server.ts";

const MAIN = "idemproof_0123456789abcdef";

test.each([
  'DROP DATABASE IF EXISTS "shop_test"',
  "drop /* it */ database\n shop",
  `create database shop template ${MAIN}`,
  "alter role app password 'x'",
  "select pg_terminate_backend(pid) from pg_stat_activity",
])("a suite on a given server may not run: %s", (sql) => {
  expect(refusalOf(sql, MAIN)).toContain("Idemproof refused");
});

test.each([
  `CREATE DATABASE "test_${MAIN}_test"`,
  "drop schema public cascade",
  "insert into rights values ('create user now')",
])("a suite on a given server may run: %s", (sql) => expect(refusalOf(sql, MAIN)).toBeUndefined());
