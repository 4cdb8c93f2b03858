/** How long a burst waits for targets that do not respond. The tests run together, because each takes seconds. */
import { expect, test } from "vitest";
import { startRawHttp2 } from "../../dev/testing/raw-http2-server.ts";
import { RawServer } from "../../dev/testing/raw-server.ts";
import type { Barrier } from "../../model/run/event.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { burst } from "./burst.ts";

const BARRIERS: readonly Barrier[] = ["last-body-byte", "http2"];

test.concurrent.each(BARRIERS)(
  "%s: a target that never starts its TLS handshake is refused in time",
  async (barrier) => {
    await using server = await RawServer.start();
    const outcome = await fired(new URL(`https://127.0.0.1:${server.port}`), barrier);
    expect(outcome).toEqual({ kind: "refused", reason: "no connection within 5000 ms" });
  },
);

test.concurrent("a target that never responds to a ping does not block the burst", async () => {
  await using server = await startRawHttp2(() => undefined, { isMute: true });
  expect(await fired(server.url, "http2")).toEqual({ kind: "indeterminate", reason: "timeout" });
});

test.concurrent("a target that stops reading does not block the burst", async () => {
  await using server = await RawServer.start(({ socket }) => socket.pause());
  const outcome = await fired(server.url, "last-body-byte", "x".repeat(20_000_000));
  expect(outcome).toEqual({ kind: "indeterminate", reason: "timeout" });
});

async function fired(url: URL, barrier: Barrier, body = "{}"): Promise<Outcome | undefined> {
  const request = { method: "POST", path: "/", headers: {}, body };
  const [completion] = await burst(
    [{ replica: 0, request, abortAfterMs: null }],
    { barrier, timeoutMs: 300, urls: [url], http2Urls: [url], now: () => performance.now() * 1000 },
    () => undefined,
  );
  return completion?.outcome;
}
