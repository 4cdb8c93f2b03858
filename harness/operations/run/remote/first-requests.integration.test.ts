import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { startSandbox } from "../../../dev/testing/hosted-sandbox.ts";
import type { Reply } from "../../../dev/testing/pagings.ts";

const BODY = { quote: "8fa9be20-ba43-4b15-abbb-9424e1481050", txn: "54a6bc09-cef9-49a8-9041-f1f0c654cd88" };

async function runAt(
  respond: (body: typeof BODY, path: string, count: number, headers: IncomingHttpHeaders) => Reply,
  ...flags: string[]
) {
  let count = 0;
  const server = createServer(async (request, response) => {
    const {
      status = 201,
      headers,
      body,
    } = respond((await json(request)) as typeof BODY, request.url ?? "", ++count, request.headers);
    response.writeHead(status, { ...headers }).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const directory = await mkdtemp(join(tmpdir(), "idemproof-first-"));
  onTestFinished(async () => {
    server.close();
    await rm(directory, { recursive: true });
  });
  const curl = `curl -L --retry 3 127.0.0.1:${(server.address() as AddressInfo).port}/a --json '${JSON.stringify(BODY)}'`;
  const { stderr, stdout } = await idemproof([
    "run",
    "--curl",
    curl,
    "--only",
    "retry-after-answer",
    "--report-dir",
    directory,
    ...flags,
  ]);
  return { stderr, stdout, count };
}

test("a key in an unknown field stops the run with its place, also behind a redirect", async () => {
  const { stderr, count } = await runAt(({ txn }, path) =>
    path === "/a" ? { status: 307, headers: { location: "/a/" }, body: {} } : { body: { id: `t_${txn.slice(-8)}` } },
  );
  expect(stderr).toContain("another UUID in /txn got a new one");
  expect(stderr).toContain("ignores --retry");
  expect(count).toBeLessThan(10);
});

test("a key in an unknown header stops the run with its name, and no credential is varied", async () => {
  const tokens = new Set();
  const flags = ["--header", `X-Token: ${BODY.quote.replace("8", "9")}`, "--header", `X-Request-ID: ${BODY.txn}`];
  const { stderr } = await runAt(
    (_, __, ___, headers) => {
      tokens.add(headers["x-token"]);
      return { body: { id: `t_${headers["x-request-id"]?.slice(-8)}` } };
    },
    ...flags,
  );
  expect(stderr).toMatch(/another UUID in the header X-Request-ID got a new one/i);
  expect(tokens.size).toBe(1);
});

test("a body that works only once stops the run with the ways to vary it", async () => {
  const { stderr, count } = await runAt((_, __, count) => ({ status: count === 1 ? 201 : 409, body: {} }));
  expect(stderr).toMatch(/only once.*\$\{operation\}.*`setup`/);
  expect(count).toBeLessThan(10);
});

test("a service that fails on each key, and works without one, fails the run", async () => {
  const { stdout } = await runAt((_, __, ___, headers) => ({
    status: headers["idempotency-key"] ? 500 : 201,
    body: {},
  }));
  expect(stdout).toMatch(/^FAIL /m);
});

test("a redirect to another origin is named, and gets no request", async () => {
  using other = await startSandbox();
  const { stderr } = await runAt(() => ({ status: 307, headers: { location: `${other.url}/a` }, body: {} }));
  expect(stderr).toContain(`it redirects to ${other.url}/a, and Idemproof never follows`);
  expect(other.truth.requests).toBe(0);
});
