import { expect, test } from "vitest";
import { type Dialect, statementsIn } from "./script.ts";

const split = (text: string, dialect: Dialect) => [...statementsIn(text, dialect)].map((one) => one.text);

test.each<[Dialect, string]>([
  ["postgres", String.raw`select 'a;''b\', E'c\';', "d;", a$b$, 1 # 2`],
  ["postgres", "do $x$ begin perform $$;$$; end $x$"],
  ["postgres", "select /* a /* b; */ it's; */ 1 -- it's;\n"],
  ["postgres", "create rule r as on insert to a do (select 1; select 2)"],
  ["postgres", "create function f() returns int begin atomic select case when true then 1 end; end"],
  ["postgres", "begin"],
  ["mysql", "select 'a\\';', \"b;\", `c;`, 1--1 # it's;\n"],
  ["mysql", "/*!40101 SET NAMES utf8 */"],
  ["mysql", "create trigger t before insert on a for each row begin if new.end then set @a = 1; end if; end"],
  ["mysql", "create procedure p() begin case 1 when 1 then select 1; end case; end"],
])("%s reads one statement in %s", (dialect, sql) => {
  expect(split(`-- first\n${sql};;\nselect 2`, dialect)).toEqual([sql, "select 2"]);
});

test("only the forward sections run, and they keep their lines", () => {
  const text = "-- migrate:up\r\na;\r\n-- migrate:down\r\nb;\r\n-- +goose Up\r\nc; -- not goose Down\r\nd";
  expect([...statementsIn(text, "postgres")].map((one) => one.text + one.line)).toEqual(["a2", "c6", "d7"]);
});

test("a comment that never ends is not dropped", () => {
  expect(split("/* drop index a", "postgres")).toEqual(["/* drop index a"]);
});

const BARE_IF = "create trigger t before insert on a for each row if 1 then set @a = 1; end if";
const block = (sql: string) => `-- +goose StatementBegin\n${sql}\n-- +goose StatementEnd\n`;

test.each<[Dialect, string, string[]]>([
  ["postgres", "-- Up Migration\na;\n-- Down Migration\nb;", ["a"]],
  ["postgres", "--- down migration\nb;\n--- up migration\na;", ["a"]],
  ["postgres", "-- Up migration of orders\n-- Down migration is in another file\na;", ["a"]],
  ["postgres", "a;\n-- Down migration\nb;", ["a", "b"]],
  ["postgres", "a;\n---- create above / drop below ----\nb {{.x}};", ["a"]],
  ["postgres", `${block("a")}b;`, ["a", "b"]],
  ["postgres", block("a; drop database b;"), ["a", "drop database b"]],
  ["mysql", "a;--> statement-breakpoint\nb\n--> statement-breakpoint\nc", ["a", "b", "c"]],
  ["mysql", `${block(`${BARE_IF};`)}b;`, [BARE_IF, "b"]],
  ["mysql", `create procedure p() a;\n${block(BARE_IF)}`, ["create procedure p() a", BARE_IF]],
])("%s follows the marks of the tool in %j", (dialect, text, statements) => {
  expect(split(text, dialect).map((one) => one.trim())).toEqual(statements);
});

test.each([
  ["-- +goose Up\n-- +goose ENVSUB ON\na;", "input:2: only goose knows"],
  ["drop table a;\n-- Up Migration\nb;\n-- Down Migration", "input:1: node-pg-migrate skips"],
  ["select '{{.region}}';\n---- create above / drop below ----", "input:1: only tern knows"],
])("%j stops the load, and names its tool", (text, message) => {
  expect(() => split(text, "postgres")).toThrow(message);
});
