import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { withSetting } from "../edit-setting.ts";
import { readTarget } from "../target-file.ts";

const MARK = "    # a guess. If the provider ignores that header, replace `key` with `ignoresKeys: true`\n";
const OF_INIT = `name: shop
start: { command: node server.js, env: { PORT: "\${port}", BANK_URL: "\${dependency.bank}" }, ready: GET / }
dependencies:
  bank:
    respond: { "POST /*": { body: { id: "\${id}" } } }
${MARK}    key: { header: Idempotency-Key }
journeys:
  smoke: { command: node smoke.mjs }
`;

test.each([
  ["as init wrote it", OF_INIT, false],
  ["with the line ends of Windows", OF_INIT.replaceAll("\n", "\r\n"), false],
  ["after the answer", String(withSetting(Buffer.from(OF_INIT), "dependencies.bank.keyConfirmed: true")), true],
  ["without the comment", OF_INIT.replace(MARK, ""), undefined],
  ["with a key that the user has changed", OF_INIT.replace("header: Idempotency-Key", "body: /key"), undefined],
])("an earlier file %s gives the right `keyConfirmed`", async (_, text, expected) => {
  const { file } = await readTarget(join(await temporaryFiles({ "target.yaml": text }), "target.yaml"));
  expect(file.dependencies?.["bank"]?.keyConfirmed).toBe(expected);
});
