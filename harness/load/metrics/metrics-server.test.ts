import { expect, test } from "vitest";
import { RawServer } from "../../dev/testing/raw-server.ts";
import { Meter } from "../figures/meter.ts";
import { registryOf } from "./load-metrics.ts";
import { MetricsServer } from "./metrics-server.ts";

test("a busy port is an error, and a scrape adds up the steps so far", async () => {
  const other = await RawServer.start();
  const { port, url } = other;
  await expect(MetricsServer.start(port)).rejects.toMatchObject({
    code: "usage",
    message: expect.stringContaining("another program listens there"),
  });
  await other[Symbol.asyncDispose]();
  await using server = await MetricsServer.start(port);
  const scrape = async () => (await (await fetch(new URL("/metrics", url))).text()).split("\n");
  expect(await scrape()).toEqual([""]);
  expect((await fetch(url)).status).toBe(404);

  const meter = new Meter();
  server.measures = { meter, operations: ['a"b'], judge: { progress: { duplicated: 2, hasViolations: true } } };
  const [first, second] = [meter.begin("rate", 0, 1_000), meter.begin("rate", 1_000_000, 1_000)];
  first.countRequest(1_000, { isSuccess: true, isError: false, isShed: false });
  second.countRequest(1_001, { isSuccess: true, isError: false, isShed: false });
  expect(await scrape()).toContain('idemproof_load_request_duration_seconds_count{operation="a\\"b"} 2');
  first.countRequest(20_000_000, { isSuccess: false, isError: true, isShed: true });
  expect(await scrape()).toEqual(
    expect.arrayContaining([
      'idemproof_load_requests_total{operation="a\\"b"} 3',
      'idemproof_load_requests_shed_total{operation="a\\"b"} 1',
      "# TYPE idemproof_load_request_duration_seconds histogram",
      'idemproof_load_request_duration_seconds_bucket{operation="a\\"b",le="0.001"} 1',
      'idemproof_load_request_duration_seconds_bucket{operation="a\\"b",le="10"} 2',
      'idemproof_load_request_duration_seconds_bucket{operation="a\\"b",le="+Inf"} 3',
      "idemproof_load_operations_duplicated 2",
      "idemproof_load_violated 1",
    ]),
  );
});

test("each operation of a mix has its own series, from zero", async () => {
  const meter = new Meter(true);
  meter.countRequest(meter.begin("rate", 0, 1_000), "order", 0, 1_000, {
    isSuccess: true,
    isError: false,
    isShed: false,
  });
  const judge = { progress: { duplicated: 0, hasViolations: false } };
  const text = await registryOf({ meter, operations: ["order", "refund"], judge }).metrics();
  expect(text).toContain('_requests_total{operation="order"} 1\nidemproof_load_requests_total{operation="refund"} 0');
});
