import { execFileSync } from "node:child_process";
import { afterEach, expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { forgetSecrets } from "../model/target/secrets.ts";
import { withEnvironment } from "../target-file/environment-values.ts";
import { GivenSecrets } from "./given-secrets.ts";
import type { InitOptions } from "./options.ts";
import { projectAt } from "./project/project.ts";

const before = new Set(Object.keys(process.env));
afterEach(() => {
  for (const name of Object.keys(process.env)) if (!before.has(name)) delete process.env[name];
  forgetSecrets();
});

test.each<InitOptions>([
  { header: ["Authorization: Bearer madeup-one", "x-api-key: madeup-two", "x-partner: madeupZq7Lw2Xv9"] },
  { header: ["authorization: Bearer madeup-one"], env: ["CALLERS=madeup-one=alice"] },
  { request: ["POST /orders?api_key=madeup-one"], ready: "GET /health?token=madeup-two" },
  { body: '{"amount":5,"password":"madeup-one"}' },
  { database: "postgres://shop:madeup%2Fone@localhost/shop" },
  { database: "postgres://shop@localhost/shop?password=madeup-one" },
  { url: ["http://shop:madeup-one@localhost:3000"] },
  { env: ["STRIPE_WEBHOOK_SECRET=whsec_madeup", "BANK_URL=https://shop:madeup-one@${dependency.bank.host}"] },
  { dependency: ["bank=http://shop:madeup-one@localhost:4000"] },
])("variables take the secrets of %j", async (options) => {
  const secrets = new GivenSecrets(await temporaryFiles({}));
  const safe = await secrets.outOfOptions(options);
  expect(JSON.stringify([safe, secrets.notes()])).not.toContain("madeup");
  expect(withEnvironment(safe, process.env).value).toEqual(options);
  for (const name of JSON.stringify(safe).match(/(?<=env:)\w+/g) ?? []) expect(secrets.notes().join()).toContain(name);
});

test.each([
  "API_TOKEN=madeup-one sh -c 'echo $API_TOKEN'",
  "DB_PASSWORD='madeup one$' sh -c 'echo $DB_PASSWORD'",
  'echo --api-key madeup-one --client-secret="madeup-two"',
  "sh -c 'echo \"postgres://shop:madeup-one@db/shop\"'",
  "echo curl -H 'authorization: Bearer madeup-one' -u shop:madeup-two",
  "echo mysql -pmadeup-one madeupZq7Lw2Xv9Kp4",
])("the command %j reads its secrets from variables, and does the same", async (start) => {
  const safe = await new GivenSecrets(await temporaryFiles({})).outOfOptions({ start });
  const output = (command = "") => execFileSync("sh", ["-c", command], { encoding: "utf8", env: process.env });
  expect(JSON.stringify(safe)).not.toContain("madeup");
  expect(output(safe.start)).toBe(output(start));
  expect(safe.env).toContainEqual(expect.stringMatching(/^(\w+)=\$\{env:\1\}$/));
});

test("a secret that the shell has expanded goes back to its variable, but a route that equals a password stays", async () => {
  Object.assign(process.env, { BANK_TOKEN: "madeup-1", BANK_PASSWORD: "quokkas" });
  const safe = await new GivenSecrets(await temporaryFiles({})).outOfOptions({
    request: ["POST /quokkas"],
    body: '{"note":"madeup-1"}',
  });
  expect(safe).toEqual({ request: ["POST /quokkas"], body: '{"note":"${env:BANK_TOKEN}"}' });
});

test("a URL is one variable if its password is a word that reports must show", async () => {
  const { database } = await new GivenSecrets(await temporaryFiles({})).outOfOptions({
    database: "postgres://shop:shop@localhost/shop",
  });
  expect(database).toBe("${env:IDEMPROOF_AUTH_DATABASE}");
});

test("options without secrets stay as they are", async () => {
  const options = {
    start: "PORT=${port} TOKEN=$OWN_TOKEN exec node --env-file .env dist/auth/server-1a2b3c4d5e.js --auth none",
    migrate: "psql ${postgres} -f schema.sql",
    header: ["x-tenant: acme", "idempotency-key: a1b2c3d4e5f6a7b8", "authorization: Bearer ${env:TOKEN}"],
    request: ["POST /orders?page=2"],
    body: '{"amount":5,"source":"tok_visa"}',
    env: ["CURRENCY=usd", "JWT_SECRET=test", "DB=mysql://${mysql.user}:${mysql.password}@${mysql.host}/shop"],
    database: "postgres://postgres:postgres@localhost/shop",
  };
  expect(await new GivenSecrets(await temporaryFiles({})).outOfOptions(options)).toEqual(options);
});

test("a command that init copies from a Procfile reads its secret from a variable", async () => {
  const worker = "node worker.js --queue redis://:madeup-one@cache";
  const project = projectAt(await temporaryFiles({ Procfile: `worker: ${worker}` }));
  const steps = { command: "node server.js", beside: { worker } };
  const found = { project, steps, variables: [], usesStripe: false, hidden: [], workers: [], notes: [] };
  expect(new GivenSecrets(await temporaryFiles({})).outOfService(found)).toMatchObject({
    steps: { ...steps, beside: { worker: 'node worker.js --queue redis://:"$IDEMPROOF_AUTH_QUEUE"@cache' } },
    variables: [{ name: "IDEMPROOF_AUTH_QUEUE", value: "${env:IDEMPROOF_AUTH_QUEUE}" }],
  });
});
