import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { rateLimitHook } from "./rate-limiters.ts";

const LIMITER = "(options) => (options.skip?.() ? 'passes' : 'limits')";
const LIBRARY = {
  "node_modules/express-rate-limit/package.json":
    '{ "exports": { "import": "./index.mjs", "require": "./index.cjs" } }',
  "node_modules/express-rate-limit/index.mjs": `export const rateLimit = ${LIMITER}; export default rateLimit`,
  "node_modules/express-rate-limit/index.cjs": `module.exports = ${LIMITER}`,
};

test.each([
  ["server.cjs", 'const limit = require("express-rate-limit"), { rateLimit } = limit'],
  ["server.mjs", 'import limit, { rateLimit } from "express-rate-limit"'],
])("the rate limit of %s lets every request pass", async (file, loading) => {
  const cwd = await temporaryFiles({
    ...LIBRARY,
    [file]: `${loading}; console.log(limit({ max: 1 }), rateLimit({ max: 1 }))`,
    "hook.cjs": rateLimitHook(["express-rate-limit"], file.endsWith(".mjs")) ?? "",
  });
  expect(String(execFileSync(process.execPath, ["-r", "./hook.cjs", file], { cwd }))).toBe("passes passes\n");
});
