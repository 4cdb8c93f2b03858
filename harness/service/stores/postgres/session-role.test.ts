import { expect, test } from "vitest";
import { touched } from "../../store-proxy/statement.ts";
import { SessionRole } from "./session-role.ts";
import { postgresStatements } from "./statements.ts";

test.each([
  [["table a"], ["a"]],
  [["begin; set local role app; table a", "table b", "commit", "table c"], ["c"]],
  [['set role "app"', "begin", "table a", "commit", "table b", "reset role", "table c"], ["c"]],
  [["set session role to app", "table a", "set role none", "table b"], ["b"]],
  [["begin", "select set_config('role', 'app', true)", "table a", "rollback", "table b"], ["b"]],
  [["select set_config('role', 'app', false)", "commit", "table a", "discard all", "table b"], ["b"]],
  [["begin", "select set_config('app.role', 'admin', true)", "table a"], ["a"]],
])("of %j, the user of the login reads %j", (queries, expected) => {
  const role = new SessionRole();
  expect(queries.flatMap((sql) => role.ofUser(postgresStatements(sql), sql)).flatMap(touched)).toEqual(expected);
});
