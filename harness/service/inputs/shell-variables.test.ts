import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { partsOfTree } from "./file-tree.ts";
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
  ["USER_ID", false, { "used.sql": "create table carts (user_id int)" }],
  ["USER_ID", true, { "used.sql": "insert into carts values (${USER_ID})" }],
  ["OWNER", true, { "used.sql": "\\getenv name OWNER" }],
  ["LAST", false, { "used.sql": "order by id NULLS LAST", "used.py": "# the last step\nrows.last()" }],
  ["LAST", true, { "used.py": "class S(BaseSettings):\n  last: int" }],
  ["LAST", false, { "package/lexer.py": "WORDS = ('FIRST', 'LAST')\nPlace.LAST\n" }],
  ["LAST", true, { "package/tool.py": 'os.environ.get("LAST")' }],
  ["LAST", true, { "package/tool.js": "const {\n  LAST,\n  FIRST = 1,\n} = process.env;" }],
  ["LAST", true, { "package/tool": "\0FIRST\0LAST\0" }],
  ["LOCK_KEYS", true, { "package/settings.py": "class S(BaseSettings):\n  lock_keys: bool" }],
  ["LOCK_KEYS", false, { "package/table.py": "def lock_keys(): pass" }],
  ["SHOP_LOCK_KEYS", true, { "used.py": 'Settings(_env_prefix="shop_")' }],
  ["WT_SESSION", false, { "package/colors.js": "process.env.WT_SESSION" }],
  ["TERMS_VERSION", true, { "package/index.js": "process.env.TERMS_VERSION" }],
  ["GITHUB_HOOK_SECRET", true, { "used.py": 'os.environ.get("GITHUB_HOOK_SECRET")' }],
  ["PGOPTIONS", true, {}],
])("a change of %s renews the migration: %s, with %j", async (name, isRead, texts) => {
  const root = await temporaryFiles(texts);
  const project = Object.keys(texts).map((path) => join(root, path));
  const code = {
    settings: "",
    project,
    files: project.filter((one) => one.includes("/used")),
    trees: [{ root, parts: partsOfTree(join(root, "package")) }],
  };
  expect(changedVariable({ [name]: "one" }, {}, code)).toBe(isRead ? name : undefined);
  expect(changedVariable({ [name]: "one" }, { [name]: "one" }, code)).toBeUndefined();
});
