import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { pipeline } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { download, RELEASES } from "./download.ts";

async function addressOf(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function failureOf(url: string, env: Record<string, string>): Promise<string> {
  return download("", { ...RELEASES, url }, { env, signal: new AbortController().signal }).catch(String);
}

test("the download uses the proxy of its scheme, unless NO_PROXY names the host", async () => {
  const mirror = await addressOf(createServer((_, response) => response.end("other bytes")));
  const tunnels: unknown[] = [];
  const proxy = await addressOf(
    createServer().on("connect", ({ url, headers }, socket) => {
      tunnels.push([url, headers["proxy-authorization"]]);
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      pipeline(socket, connect(Number(mirror.split(":")[1]), "127.0.0.1"), socket, () => undefined);
    }),
  );
  expect(await failureOf(`http://${mirror}`, { HTTP_PROXY: proxy, NO_PROXY: "127.0.0.1" })).toContain("SHA-256");
  expect(tunnels).toEqual([]);
  expect(await failureOf(`http://${mirror}`, { http_proxy: proxy })).toContain("SHA-256");
  // The mirror has no TLS, so this download fails behind the proxy.
  const failure = await failureOf(`https://${mirror}`, { HTTPS_PROXY: `http://me:hunter22@${proxy}` });
  expect(tunnels).toEqual([
    [mirror, undefined],
    [mirror, `Basic ${btoa("me:hunter22")}`],
  ]);
  expect(failure).toContain("check HTTPS_PROXY");
  expect(failure).not.toContain("hunter22");
  expect(await failureOf(`https://${mirror}`, { HTTPS_PROXY: "no proxy" })).toContain("HTTPS_PROXY holds no address");
});
