import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { projectUsersOf } from "./project-users.ts";
import { serviceRoleOf } from "./service-role.ts";

const GROUP = { name: "app", mayLogIn: false, mayWrite: true, isConnected: false, bypassesPolicies: false };
const LOGIN = { ...GROUP, mayLogIn: true };
const READER = { ...LOGIN, name: "reports", mayWrite: false };

test.each([
  ["no evidence", {}, undefined],
  ["a role in the project's URL", { roles: [GROUP, READER], users: ["app", "app"] }, "app"],
  ["such a role with BYPASSRLS", { roles: [{ ...LOGIN, bypassesPolicies: true }], users: ["app"] }, "superuser"],
  ["a user that no migration creates", { roles: [READER], users: ["postgres"] }, "owner"],
  ["that user beside a role that may write", { roles: [LOGIN], users: ["postgres"] }, undefined],
  ["two users in the project's URLs", { roles: [LOGIN], users: ["app", "admin"] }, undefined],
  ["one login role that may write", { roles: [LOGIN, READER] }, "app"],
  ["two such roles", { roles: [LOGIN, { ...LOGIN, name: "worker" }] }, undefined],
  ["a role that cannot log in", { roles: [GROUP] }, undefined],
  ["a role that has its own connections", { roles: [{ ...LOGIN, isConnected: true }], users: ["app"] }, "owner"],
  ["a role that `start.env` names", { roles: [LOGIN], words: ["postgres", "app"] }, "owner"],
])("%s gives the right role", (_, evidence, expected) => {
  expect(serviceRoleOf({ roles: [], users: [], words: [], ...evidence })).toBe(expected);
});

test.each([
  [{ ".env": "DATABASE_URL=postgres://app:made-up@db/shop" }, ["app"]],
  [
    { ".env.example": 'DATABASE_URL="postgresql://postgres.abcd:[PASSWORD]@pooler.example:6543/postgres"' },
    ["postgres"],
  ],
  [{ ".env.production": "DATABASE_URL=Host=db;Username=app;Database=shop\nDB_USER=app" }, ["app", "app"]],
  [{ ".env": "MIGRATION_URL=postgres://admin@db/shop\nOTHER_URL=postgres://other@db/shop" }, []],
  [{ ".env.test": "DATABASE_URL=postgres://postgres@db/shop" }, []],
  [{ ".env.sample": "DATABASE_URL=postgres://user:password@db/shop\nDB_USER=<name>" }, []],
  [{ ".env/pyvenv.cfg": "" }, []],
])("the files %j name the users %j", async (files, expected) => {
  const env = { DATABASE_URL: "${postgres}", DB_USER: "${postgres.user}", MIGRATION_URL: "${postgres}" };
  expect(projectUsersOf("postgres", env, [await temporaryFiles(files)])).toEqual(expected);
});
