import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { pipeline } from "node:stream";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { selfSigned } from "../../dev/testing/certificate.ts";
import { Sender } from "../../load/sender/sender.ts";
import { environmentProxy } from "../burst/proxy-choice.ts";
import { sendOnce } from "../burst/send-once.ts";
import { reachLikeCurl, withoutPassword } from "./curl-access.ts";
import { connectionOptions } from "./curl-request.ts";
import { unexpandedIn } from "./words.ts";

const certificate = selfSigned();
const { key, cert, certPath } = certificate;
writeFileSync(`${certPath}.key`, key);
afterAll(() => certificate[Symbol.dispose]());
const IDENTITY = `-E ${certPath} --key ${certPath}.key`;
const PASSWORD = `Basic ${btoa("ann:p@ss")}`;

/** The response is longer than one read. */
const echo: RequestListener = ({ url, headers }, response) =>
  void response.end(`${url} ${headers["user-agent"]} ${headers["proxy-authorization"]}\n`.padEnd(200_000));

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const servicePort = () => portOf(createTlsServer({ key, cert, ca: cert, requestCert: true }, echo));

/** Each tunnel leads to this port, whatever it names. */
function proxyPort(to: number): Promise<number> {
  const proxy = createServer(echo).on("connect", ({ headers }, socket) => {
    if (headers["proxy-authorization"] !== PASSWORD) return void socket.end("HTTP/1.1 407 No\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(to, "127.0.0.1"), socket, () => undefined);
  });
  return portOf(proxy);
}

/** What the sender of a run and that of a load get, once if they agree. */
async function sent(address: string, options: string): Promise<string> {
  const url = new URL(address);
  reachLikeCurl(url, connectionOptions([`curl ${address} ${options}`]));
  const request = { method: "GET", path: "/a", headers: {}, body: "" };
  using sender = new Sender(30_000);
  const limits = { timeoutMs: 30_000, signal: new AbortController().signal };
  const outcomes = [await sendOnce(url, request, limits), await sender.send(url, request)];
  return [...new Set(outcomes.map((one) => (one.kind === "responded" ? one.body.text.trim() : one.reason)))].join();
}

test("a client certificate works with --cacert or -k, and neither alone does", async () => {
  const url = `https://127.0.0.1:${await servicePort()}`;
  expect(await sent(url, `${IDENTITY} --cacert ${certPath}`)).toBe("/a idemproof undefined");
  expect(await sent(url, `${IDENTITY} -sk`)).toBe("/a idemproof undefined");
  expect(await sent(url, IDENTITY)).toBe("DEPTH_ZERO_SELF_SIGNED_CERT");
  expect(await sent(url, "-k")).not.toContain("/a");
  await expect(sent(url, `-E ${certPath}`)).rejects.toThrow("with its --key");
});

test("a proxy tunnels HTTPS and forwards HTTP, and only the proxy gets its password", async () => {
  const port = await servicePort();
  const options = `${IDENTITY} --cacert ${certPath} --noproxy '' -x 127.0.0.1:${await proxyPort(port)}`;
  const allowed = `${options} -U ann:p@ss`;
  expect(await sent(`https://127.0.0.1:${port}`, allowed)).toBe("/a idemproof undefined");
  expect(await sent(`https://127.0.0.1:${port}`, options)).toBe("the proxy responded 407");
  expect(await sent(`https://other.localhost:${port}`, allowed)).toBe("ERR_TLS_CERT_ALTNAME_INVALID");
  expect(await sent(`http://127.0.0.1:${port}`, allowed)).toBe(`http://127.0.0.1:${port}/a idemproof ${PASSWORD}`);
});

test.each([
  ["https://api.shop.test", { NO_PROXY: "hop.test" }, "proxy.test:3128"],
  ["https://api.shop.test", { NO_PROXY: "a.test, .shop.test" }, undefined],
  ["https://192.0.2.7", { no_proxy: "192.0.2.0/24" }, undefined],
  ["http://api.shop.test", {}, undefined],
  ["https://localhost", {}, undefined],
  ["https://localhost", { https_proxy: "http://127.0.0.1:3128" }, "127.0.0.1:3128"],
])("with HTTPS_PROXY, %s and %j choose the proxy %s", (url, env, host) => {
  using _ = redirectWarnings(() => undefined);
  expect(environmentProxy(new URL(url), { HTTPS_PROXY: "proxy.test:3128", ...env })?.url.host).toBe(host);
});

test("a report keeps paths and variables, and no password", () => {
  const command = "curl a -E c.pem:Zq7 -E $CERT --pass Zq7 --pass $PASS -U a:Zq7 -x http://a:Zq7@p -x a:Zq7@p";
  expect(
    connectionOptions([command])
      .map((one) => withoutPassword(one).value)
      .join(" "),
  ).toBe("c.pem:[redacted] ${env:CERT} [redacted] ${env:PASS} [redacted] http://[redacted]@p [redacted]@p");
});

test("what only a shell could replace is named", () => {
  expect(unexpandedIn("curl a -H \"A: $token $(id) $B \\$c ${key}\" -d '$input'")).toEqual(["$token", "$(…)"]);
});
