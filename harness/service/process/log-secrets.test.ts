import { expect, test } from "vitest";
import { LogSecrets } from "./log-secrets.ts";

function logged(text: string): string {
  const secrets = new LogSecrets();
  return text.replace(/.*\n/g, (line) => secrets.hiddenIn(line));
}

test.each([
  "connecting to postgres://shop:mine@db/shop\n",
  "{ DB_PASSWORD: 'mine', ADMIN_PIN: 'mine' }\n",
  '{"password":"mine"}\n',
  "SMTP_PASS=mine\n",
  'file:///shop/server.mjs:3\nconst bank = connect("shop", "mine-too"); // mine\n',
  'Traceback:\n  File "/shop/app.py", line 3, in <module>\n    bank = connect(\n      "mine-too",\n',
  "> 12 |   login('mine-too');\n",
])("a log hides the secret in %j", (text) => {
  expect(logged(text)).not.toContain("mine");
});

test.each([
  "JWT_SECRET: Required\n",
  '{"password":"is too short"}\n',
  "DB_PASSWORD=undefined\n",
  "listening on http://localhost:3000/@me\n",
  '  File "/shop/app.py", line 3\n    key = os.environ["BANK_KEY"]\nKeyError: \'no bank key\'\n',
  '/shop/server.js:3\nconnect();\n^\nError: relation "old orders" does not exist\n',
])("a log keeps %j", (text) => {
  expect(logged(text)).toBe(text);
});
