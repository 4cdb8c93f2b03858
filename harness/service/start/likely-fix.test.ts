import { expect, test } from "vitest";
import { unsetFix } from "../compose/unset-variables.ts";
import { likelyFix } from "./likely-fix.ts";

const GIVEN = ["13456"];

test.each([
  ["Error: listen EADDRINUSE: address already in use :::3000", "fixed port 3000"],
  [
    "12:30:28 [Errno 98] error while attempting to bind on address ('127.0.0.1', 8000): address already in use",
    "fixed port 8000",
  ],
  ["2026/12/26 12:30:28 listen tcp :8080: bind: address already in use", "fixed port 8080"],
  ["Web server failed to start. Port 8080 was already in use.", "fixed port 8080"],
  ["Error: That port is already in use.", "a fixed port"],
  ["sqlalchemy.exc.NoSuchModuleError: Can't load plugin: sqlalchemy.dialects:postgres", "postgresql+psycopg://"],
  ["  File \"sqlalchemy/engine/create.py\"\nModuleNotFoundError: No module named 'psycopg2'", "postgresql+psycopg://"],
  ["java.lang.IllegalArgumentException: URL must start with 'jdbc'", "jdbc:postgresql://"],
  ["pq: SSL is not enabled on the server", "sslmode=disable"],
  ['error: extension "vector" is not available', "lacks the extension vector"],
  ['could not open extension control file "/share/extension/postgis.control": No such', "lacks the extension postgis"],
  ['error: relation "orders" does not exist', "start.migrate"],
  ["Error: connect ECONNREFUSED 127.0.0.1:5432", '"${postgres}"'],
  ["KeyError: 'JWT_SECRET'", "variable JWT_SECRET"],
  ["/bin/sh: 1: exec: uvicorn: not found", "does not find uvicorn"],
  ["Error: Cannot find module 'express'", "express is not installed"],
])("%j gets its fix", (log, words) => {
  expect(likelyFix(log, GIVEN)?.text).toContain(words);
});

test.each([
  "Error: listen EADDRINUSE: address already in use 127.0.0.1:13456",
  "12:30:28 started server process [4711]",
  "Error: connect ECONNREFUSED 127.0.0.1:54321",
  "TypeError: undefined is not a function",
])("%j gets no fix", (log) => {
  expect(likelyFix(log, GIVEN)).toBeNull();
});

test("a migration or a container gets no advice about its port", () => {
  expect(likelyFix("listening on port 3000")).toBeNull();
});

test("the unset variables of a compose file are named", () => {
  const warned = 'level=warning msg="The \\"DB_USER\\" variable is not set. Defaulting to a blank string."';
  const refused =
    "error while interpolating services.api.environment.KEY: required variable API_KEY is missing a value";
  expect(unsetFix(`${warned}\n${warned}\n${refused}`)).toContain("uses DB_USER, API_KEY without a value");
  expect(unsetFix("the attribute `version` is obsolete")).toBeNull();
});
