/** Tests the real testcontainers library against fake Docker engines, which only respond to `/info`. */
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { inSmallHeap } from "../../dev/testing/small-heap.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

/**
 * This script pretends to run in a container. It records every address that it tries, and connects only to sockets in
 * its home folder, so it cannot reach a real engine.
 */
const SEARCH = `
  const [{ Socket }, { default: fs }] = [await import("node:net"), await import("node:fs")];
  const [{ connect }, { existsSync }, tried] = [Socket.prototype, fs, new Set()];
  fs.existsSync = (path) => path === "/.dockerenv" || existsSync(path);
  Socket.prototype.connect = function (given) {
    const { path, host } = [given].flat()[0];
    tried.add(path ?? host);
    if (path?.startsWith(process.env.HOME + "/")) return connect.call(this, given);
    throw new Error("not an engine of this test");
  };
  const found = await tested.engine().then(({ modem }) => modem.socketPath, ({ message }) => message);
  return { found, tried: [...tried] };`;

/** Starts a fake engine. It has no networks, and so no default bridge. */
async function fakeEngine(path: string): Promise<void> {
  const server = createServer(({ url }, response) =>
    response.writeHead(url?.endsWith("/info") ? 200 : 404, { connection: "close" }).end('{"OperatingSystem":"fake"}'),
  );
  await once(server.listen(path), "listening");
  onTestFinished(() => void server.close());
}

async function search(hasEngine: boolean) {
  const home = await temporaryFiles({ ".testcontainers.properties": "tc.host=tcp://127.0.0.1:1" });
  const named = join(home, "named.sock");
  if (hasEngine) await fakeEngine(named);
  // This is the socket path of rootless Docker, which testcontainers would try.
  await fakeEngine(join(home, "docker.sock"));
  const env = {
    HOME: home,
    XDG_RUNTIME_DIR: home,
    DOCKER_HOST: `unix://${named}`,
    TESTCONTAINERS_HOST_OVERRIDE: undefined,
  };
  return { named, result: await inSmallHeap("service/containers/testcontainers", SEARCH, env) };
}

describe("with DOCKER_HOST", { tags: "docker" }, () => {
  test("no other engine is tried, although one would respond", async () => {
    const { named, result } = await search(false);
    expect(result).toEqual({ found: expect.stringContaining("found no Docker engine that responds"), tried: [named] });
  });

  test("an engine without a default bridge is found", async () => {
    const { named, result } = await search(true);
    expect(result).toEqual({ found: named, tried: [named] });
  });
});
