import { expect, test } from "vitest";
import { hasHalfLogin } from "./start-names.ts";
import type { TargetStart } from "./target-command.ts";

const URL_ONLY = { command: "node server.js", env: { DATABASE_URL: "${mysql}" } };

test.each([
  [{}, false],
  [{ env: { DB_USER: "${mysql.user}", DB_PASSWORD: "${mysql.password}" } }, false],
  [{ env: { DB_USER: "root", DB_PASSWORD: "${mysql.password}" } }, true],
  [{ prepare: "mysql -u ${mysql.user} < seed.sql", env: { LOGIN: "${mysql.user}:${mysql.password}" } }, true],
])("a start with %j has half a login: %s", (more, expected) => {
  expect(hasHalfLogin({ ...URL_ONLY, ...more } as unknown as TargetStart, "mysql")).toBe(expected);
});
