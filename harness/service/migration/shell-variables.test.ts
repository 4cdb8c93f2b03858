import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { changedVariable } from "./shell-variables.ts";

test.each<[string, boolean, Record<string, string>]>([
  ["SEED_SIZE", true, { "used.js": "process.env.SEED_SIZE" }],
  ["SEED_SIZE", false, { "used.js": "seed(size)", "server.py": 'os.environ["SEED_SIZE"]' }],
  ["SEED_SIZE", true, { "used.py": "class S(BaseSettings):\n  seed_size: int" }],
  ["SHOP_SEED_SIZE", true, { "used.py": 'env_prefix = "shop_"\nseed_size: int' }],
  ["FEATURE_KEYS", true, { "used.js": 'name.startsWith("FEATURE_")' }],
  ["SHOP_SEED_SIZE", true, { used: "\0", "main.go": 'SetEnvPrefix("shop")\nGetInt("seed.size")' }],
  ["SHOP_SEED_SIZE", true, { "used.jar": "\0", "A.java": "", "application.yml": "shop:\n  seed-size: 5" }],
  ["TICKET_NUMBER", false, { "used.jar": "\0", "A.java": "class A {}" }],
  ["TICKET_NUMBER", true, { "used.jar": "\0" }],
  ["TOOL_SCHEMA", true, { "package/index.js": "env.TOOL_SCHEMA" }],
  ["FOO", true, { "package/index.js": "use(env.FOO)" }],
  ["FOO", false, { "package/index.js": "use(env.FOOTER)" }],
  ["PGOPTIONS", true, {}],
])("a change of %s renews the migration: %s, with %j", async (name, isRead, texts) => {
  const root = await temporaryFiles(texts);
  const project = Object.keys(texts).map((path) => join(root, path));
  const code = {
    settings: "",
    project,
    files: project.filter((one) => one.includes("/used")),
    trees: [join(root, "package")],
  };
  expect(changedVariable({ [name]: "one" }, {}, code)).toBe(isRead ? name : undefined);
  expect(changedVariable({ [name]: "one" }, { [name]: "one" }, code)).toBeUndefined();
});
