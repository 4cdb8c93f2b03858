import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { forgetSecrets, keepToken, redacted, secretsOf, withoutEnvironment } from "../model/target/secrets.ts";
import { readTarget } from "./target-file.ts";

const TARGET = `name: shop
start: { command: "node --env-file=settings server.js \${port}", directory: api, ready: GET /health }
operations: { orders: { request: { path: /orders } } }`;

afterEach(() => {
  vi.unstubAllEnvs();
  forgetSecrets();
});

async function logged(files: Record<string, string>, log: string): Promise<string> {
  const directory = await temporaryFiles({ "target.yaml": TARGET, "api/server.js": "", ...files });
  return redacted(log, secretsOf((await readTarget(join(directory, "target.yaml"))).file));
}

test.each([
  ["api/.env", "\ufeffMAIL_PASSWORD=sunshine\r\nA=1\r\n", "sunshine"],
  [".env.local", 'export PARTNER="Zq7Lw2Xv9Kp4" # theirs', "Zq7Lw2Xv9Kp4"],
  ["api/config/dev.env", "DATABASE_URL=postgres://shop:p%40ssing@db.test/shop", "p@ssing"],
  ["api/settings", `ACCOUNT='{"private_key":"moonlight"}'`, "moonlight"],
  ["api/.env", `PEM=${["BEGIN", "END"].map((one) => `-----${one} PRIVATE KEY-----`).join("\nMIIEvQIB\n")}`, "MIIEvQIB"],
])("a run hides the secret of %s in %j", async (name, text, secret) => {
  expect(await logged({ [name]: text }, `got ${secret}`)).toBe("got [redacted]");
});

test("settings stay readable", async () => {
  const text = `NODE_ENV=development
KEY_HEADER=Idempotency-Key
REDIS_KEY=open_orders
TOKEN_TTL_MS=86400000
PRICE_ID=price_1Zq7Lw2Xv9
AUTH_URL=https://auth.example.com/token
ADMIN_PASSWORD=postgres
DB_NAME=shop_dev
DB_PASSWORD=shop_dev`;
  expect(await logged({ "api/.env": text }, text)).toBe(text);
});

test.each([
  ["MAIL_API_KEY", "madeup-mail", "madeup-mail"],
  ["SMTP_PASS", "sunshine", "sunshine"],
  ["PARTNER", "Zq7Lw2Xv9Kp4", "Zq7Lw2Xv9Kp4"],
  ["GITHUB_TOKEN", "madeup0123", "madeup0123"],
  ["AWS_SECRET_ACCESS_KEY", "/madeup/Zq7+Lw2", "/madeup/Zq7+Lw2"],
  ["BANK_URL", "https://shop:made/up#1@bank.invalid", "made/up#1"],
  ["BANK_URL", "https://madeupkey:@bank.invalid", "madeupkey"],
  ["MAIN_DB", "postgres://shop:made%20up1@db.invalid/shop", "made up1"],
  ["DSN", "shop:madeup1@tcp(db.invalid:3306)/shop", "madeup1"],
  ["BANK_AUTH", "shop:moonlight", "moonlight"],
  ["BANK_HEADERS", `Authorization=Basic ${btoa("shop:moonlight")}`, "moonlight"],
  ["API_KEYS", "madeup111,madeup222", "madeup222"],
  ["JAVA_OPTS", "-Xmx1g -Ddb.password=madeup1", "madeup1"],
])("a run hides the secret of the shell's %s=%s", async (name, value, secret) => {
  vi.stubEnv(name, value);
  expect(await logged({}, `got ${secret}`)).toBe("got [redacted]");
});

test("a run hides the encoded forms of a secret", async () => {
  const secret = 'madeup "é"/&+ madeup';
  vi.stubEnv("BANK_PASSWORD", secret);
  const json = JSON.stringify(secret);
  const forms = [
    encodeURIComponent(secret),
    encodeURI(secret),
    json,
    JSON.stringify(json),
    json.replace("é", "\\u00e9"),
  ];
  expect(await logged({}, forms.join("\n"))).not.toContain("madeup");
  for (const user of ["", "a:", "ab:", "abc:"])
    expect(await logged({}, Buffer.from(user + secret).toString("base64"))).toMatch(/^.{0,6}\[redacted\].{0,4}$/);
});

test("the ordinary values of a shell stay readable", async () => {
  const values = {
    PWD: "/tmp/a1b2c3d4e5f6/shop",
    OLDPWD: "/tmp/Projects",
    SSH_AUTH_SOCK: "/tmp/ssh-Zq7Lw2Xv9Kp4/agent.7",
    GIT_ASKPASS: "askpass",
    GIT_AUTHOR_EMAIL: "Jo.Doe@example.com",
    USER: "j4n3doe12345",
    HOSTNAME: "a1b2c3d4e5f6",
    LANG: "en_US.UTF-8",
    TERM: "xterm-256color",
    GITHUB_SHA: "4f9c1d7e2b8a6053c4d14f9c1d7e2b8a6053c4d1",
    GITHUB_HEAD_REF: "fix/Token-a1b2c3",
    DEPLOY_FROM: "feature/PAY-12-e2e-tests",
    TENANT: "11111111-1a1b-4111-8111-111111111111",
    AUTH_PORT: "8080",
    BANK_URL: "https://bank.invalid:8443/v1",
    KEY_FIELD: "requestId",
    DB_PASSWORD: "refunds",
    CACHE_PASSWORD: "orders",
  };
  for (const [name, value] of Object.entries(values)) vi.stubEnv(name, value);
  const text = Object.values(values).join("\n");
  expect(await logged({ "api/server.js": 'db.query("insert into refunds", [requestId])' }, text)).toBe(text);
});

test("a password stays secret if the code has it only as a default", async () => {
  vi.stubEnv("MAIL_PASS", "sunshine");
  expect(await logged({ "api/server.js": 'process.env.MAIL_PASS ?? "sunshine"' }, "sunshine")).toBe("[redacted]");
});

test("the name of a route does not depend on an unrelated secret of the shell", async () => {
  vi.stubEnv("MAIL_API_KEY", "madeup-mail");
  await logged({}, "");
  keepToken("admin");
  expect(withoutEnvironment("POST /admin/orders")).toBe("POST /admin/orders");
});
