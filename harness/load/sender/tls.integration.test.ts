import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { selfSigned } from "../../dev/testing/certificate.ts";
import { created, REQUEST } from "../../dev/testing/raw-responses.ts";
import { Sender } from "./sender.ts";

const certificate = selfSigned();
afterAll(() => certificate[Symbol.dispose]());

test("a request to a target whose certificate is not trusted is refused, with the reason", async () => {
  await using server = await tlsTarget();
  using sender = new Sender(60_000);
  expect(await sender.send(server.url, REQUEST)).toEqual({ kind: "refused", reason: "DEPTH_ZERO_SELF_SIGNED_CERT" });
});

test.each(["localhost", "127.0.0.1"])(
  "a target at %s whose certificate is trusted answers two requests over one connection",
  async (host) => {
    await using server = await tlsTarget();
    const outcomes = await sendFromTrustingProcess(new URL(`https://${host}:${server.url.port}`));
    expect(outcomes).toMatchObject([created, created]);
    expect(server.connections()).toBe(1);
  },
);

async function tlsTarget(): Promise<{ url: URL; connections: () => number } & AsyncDisposable> {
  const { key, cert } = certificate;
  const server: Server = createServer({ key, cert }, (request, response) => {
    request.resume().on("end", () => response.writeHead(201).end("{}"));
  });
  let connections = 0;
  server.on("secureConnection", () => (connections += 1));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`),
    connections: () => connections,
    [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(() => resolve())),
  };
}

/** Sends from a new process, because Node reads the trusted certificates only at startup. */
async function sendFromTrustingProcess(url: URL): Promise<unknown> {
  const program = `
    import { Sender } from ${JSON.stringify(new URL("./sender.js", import.meta.url).href)};
    const sender = new Sender(5_000);
    const outcomes = [];
    for (let count = 0; count < 2; count += 1) {
      outcomes.push(await sender.send(new URL(${JSON.stringify(url.href)}), ${JSON.stringify(REQUEST)}));
    }
    sender[Symbol.dispose]();
    console.log(JSON.stringify(outcomes));
  `;
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], {
    env: { ...process.env, NODE_EXTRA_CA_CERTS: certificate.certPath },
  });
  expect(stderr).toBe("");
  return JSON.parse(stdout);
}
