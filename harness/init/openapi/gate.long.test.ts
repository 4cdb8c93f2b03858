// @module-tag git
// @module-tag toxiproxy
import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { git } from "../../journeys/changes/git.ts";

const [TEXT, NUMBER] = [{ type: "string" }, { type: "integer" }];
const post = (properties: object, parameters: object[] = []) => {
  const schema = { type: "object", properties, required: Object.keys(properties) };
  return { post: { parameters, requestBody: { content: { "application/json": { schema } } } } };
};
/** Describes the wallet example. A payment needs a wallet, and money from the bank's webhook. */
const DOCUMENT = {
  openapi: "3.1.0",
  paths: {
    "/payments/{id}/refund": post({}),
    "/wallets/{id}/payments": post({ amount: NUMBER }, [{ name: "Idempotency-Key", in: "header" }]),
    "/webhooks/bank": post({ id: TEXT, wallet: NUMBER, amount: NUMBER }),
    "/wallets": post({ owner: TEXT }),
    "/wallets/{id}/freeze": post({}),
  },
};

test("the journey from an OpenAPI document passes a harmless change, and blocks a broken one", {
  timeout: 900_000,
}, async () => {
  const server = await readFile(join(PROJECT, "targets/examples/wallet/server.mjs"), "utf8");
  const directory = await temporaryFiles({
    ".gitignore": "node_modules\n/reports/\n.idemproof/\n",
    "package.json": '{ "scripts": { "start": "node server.mjs" }, "dependencies": { "fastify": "5", "pg": "8" } }',
    "server.mjs": server,
    "openapi.json": JSON.stringify(DOCUMENT),
  });
  await symlink(join(PROJECT, "node_modules"), join(directory, "node_modules"));
  const init = await idemproof(["init", "openapi.json", "--yes"], { directory });
  expect(init.code, init.stdout + init.stderr).toBe(0);
  expect(init.stdout).toMatch(/left out POST \/wallets\/\{id\}\/freeze: it got 404/);
  const read = async (name: string) => parse(await readFile(join(directory, name), "utf8"));
  expect(await read("target.yaml")).toMatchObject({
    journeys: { openapi: { file: "openapi.journey.yaml" } },
    untested: ["POST /wallets/{id}/freeze"],
  });
  expect(Object.keys(await read("openapi.routes.yaml"))).toEqual(
    expect.arrayContaining(["POST /webhooks/bank", "POST /wallets/:id/payments", "POST /payments/:id/refund"]),
  );

  git(directory, ["init", "-b", "main"]);
  git(directory, ["add", "-A"]);
  git(directory, ["-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-m", "base"]);
  const gate = async (from: string, to: string) => {
    expect(server).toContain(from);
    await writeFile(join(directory, "server.mjs"), server.replace(from, to));
    return idemproof(["run", "target.yaml", "--quick", "--bail", "--against", "main"], { directory });
  };
  const harmless = await gate("there is nothing to refund", "this payment is not paid");
  expect(harmless.code, harmless.stdout + harmless.stderr).toBe(0);
  const broken = await gate('payment?.status !== "paid"', "!payment");
  expect(broken.code, broken.stdout + broken.stderr).toBe(1);
  expect(broken.stdout).toMatch(/✗ POST \/payments\/:id\/refund/);
});
