import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, type Ran } from "../dev/testing/command.ts";

const ENV = { SHOP_TOKEN: "tok-5e0a7c", SHOP_NOTE: "note of Ann Miller", SHOP_ID: "770077" };
const CARD = "4242424242424242";
const EMAIL = "ann.miller@example.org";

let directory = "";
let server: Server;
const responses = new Map<string, string>();

/** Echoes everything that it receives, as a careless service does. */
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-kept-secret-"));
  server = createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    const key = String(request.headers["idempotency-key"]);
    const told = {
      key,
      told: JSON.parse(body) as object,
      customer: { email: EMAIL },
      by: request.headers.authorization,
    };
    const first = responses.get(key);
    const status = first === undefined || first === body ? 201 : 422;
    responses.set(key, first ?? body);
    response.writeHead(status, {
      "content-type": "application/json",
      ...(first && { "idempotency-replayed": "true" }),
    });
    response.end(JSON.stringify(told));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  await writeFile(
    join(directory, "target.yaml"),
    `name: shop
urls: ["\${env:SHOP_URL}"]
callers: { alice: { headers: { authorization: "Bearer \${env:SHOP_TOKEN}" } } }
operations:
  order:
    request:
      method: POST
      path: /orders
      body: { id: "\${operation}", note: "\${env:SHOP_NOTE}", shop: "\${env:SHOP_ID}", card: { number: "${CARD}" } }
    success: [201]
    outcome: [/card/number]
contract: strict
tables: { undecided: warn }
redact: [/card/number, /told/card/number, /customer/email]
`,
  );
});

afterAll(async () => {
  server.close();
  await rm(directory, { recursive: true, force: true });
});

function run(env: Readonly<Record<string, string>>): Promise<Ran> {
  const only = ["--quick", "--rounds", "1", "--only", "retry-after-answer,other-payload-after-completion"];
  return idemproof(["run", directory, ...only, "--report-dir", join(directory, "out")], { env });
}

test("values of the environment and personal data are in no output, and a run still compares them", async () => {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { code, stdout, stderr } = await run({ ...ENV, SHOP_URL: url });
  const files = (await readdir(join(directory, "out"))).filter((name) => name !== "logs");
  const written = await Promise.all(files.map((name) => readFile(join(directory, "out", name), "utf8")));
  const everything = [stdout, stderr, ...written].join("\n");
  expect([...responses.values()].join()).toContain(CARD);
  for (const secret of [...Object.values(ENV), url, CARD, EMAIL, "4242424242424243"]) {
    expect(everything.includes(secret), secret).toBe(false);
  }
  expect(stdout).toMatch(/✓ every-outcome-field-is-fingerprinted|✓ no-replay-across-mismatch/);
  expect({ code, stderr }).toMatchObject({ code: 0 });
});

test("a missing variable is a usage error that names the variable and its line", async () => {
  const { code, stderr } = await run({ ...ENV, SHOP_URL: "", SHOP_TOKEN: "" });
  expect(stderr).toMatch(
    /target\.yaml:2:\d+: urls\.0: found \$\{env:SHOP_URL\}, but the variable SHOP_URL is empty or not set/,
  );
  expect(stderr).toContain("SHOP_TOKEN");
  expect(code).toBe(2);
});

test("a mistake in a value from the environment does not show it", async () => {
  const { code, stderr } = await run({ ...ENV, SHOP_URL: "hidden-place" });
  expect(stderr).toContain("urls.0: found");
  expect(stderr).not.toContain("hidden-place");
  expect(code).toBe(2);
});
