import { expect, test } from "vitest";
import { OneDatabase } from "./one-database.ts";

/** Checks a list of SQL files, given as one text: `|` separates files, and `;` separates statements. */
function check(files: string): void {
  const database = new OneDatabase("mysql://127.0.0.1/own", "mysql");
  for (const file of files.split(" | ")) {
    database.beginFile();
    for (const code of file.split("; ")) database.check(code);
  }
}

test.each([
  "create user a; create database shop; \\c shop; create table t | insert into t",
  "create table t | create database if not exists shop; use `shop`; insert into t",
  "\\c shop; create table t; \\c shop_test; create extension citext | insert into t",
  "create table own.t; update t set t.a = 1; insert into t select * from information_schema.tables",
])("%s is for one database", (files) => {
  expect(() => check(files)).not.toThrow();
});

test.each([
  ["create table t; create database audit; \\c audit; create unique index i on t", "a second database, audit"],
  ["use shop; create table t | use audit; insert into t", "a second database, audit"],
  ["drop table if exists `shop`.`t`", "names the database shop"],
  ["create unique index i on shop.t (a)", "names the database shop"],
])("%s stops the load", (files, message) => {
  expect(() => check(files)).toThrow(message);
});
