import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Target } from "../../../model/target/target.ts";
import { suiteVariablesOf } from "./suite-variables.ts";

test("the env files of a suite win over the variables of the service, except for addresses", async () => {
  const directory = await temporaryFiles({
    ".env.ci":
      'JWT_KEY="own\\nkey"\r\nDB_URL=postgres://db/shop\r\nMONGO_URL=mongodb://db\r\nMAIL_HOST=mail\r\nPORT=3000\r\nSMTP_PASSWORD=real',
    "tests/setup.js": "env.DB_HOST_TEST, env.TEST_DB_NAME, env.TEST_REDIS_URL, env.TEST_USER, env.TEST_DB_POOL_NAME",
  });
  const env = {
    PORT: "${port}",
    DB_URL: "${postgres}",
    REDIS_URL: "${redis}",
    JWT_KEY: "made up",
    NODE_ENV: "development",
  };
  const target = { directory, file: { start: { env } } } as unknown as Target;
  expect(suiteVariablesOf(target, ["postgres", "redis"])).toEqual({
    ...env,
    JWT_KEY: "own\nkey",
    NODE_ENV: "test",
    DB_URL: "${postgres}_test",
    DB_HOST_TEST: "${postgres.host}",
    TEST_DB_NAME: "${postgres.database}_test",
    TEST_REDIS_URL: "${redis}",
    PGHOST: "${postgres.host}",
    PGPORT: "${postgres.port}",
    PGUSER: "${postgres.user}",
  });
});
