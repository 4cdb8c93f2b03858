import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stageAt } from "../../../dev/testing/stage.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import { openStage } from "../stage.ts";
import { plainTotals } from "./plain-totals.ts";

const TOTALS = { http: "GET /totals", rows: "", columns: { operation: "/of", stock: "/stock", balance: "/balance" } };

test("what plain requests add up to is known by operation, without what differs between them", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-totals-"));
  let rows: readonly unknown[] = [];
  const server = createServer((_, response) => void response.end(JSON.stringify(rows)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  try {
    await using plain = await stageAt(url, null, join(directory, "history.ndjson"));
    const target = { ...plain.target, file: { ...plain.target.file, totals: TOTALS } };
    const stage = openStage({ ...plain, target });
    const builder = new AttemptBuilder(stage, "plain-request");
    const attempts = ["one", "two"].map(
      (operation) => builder.build({ operation, endpoint: "create", caller: "alice" }).attempt,
    );
    // The first reading finds nothing.
    server.once("request", () => {
      rows = attempts.map(({ reference }, index) => ({ of: reference, stock: "-1", balance: 9 - index }));
    });
    expect(await plainTotals(stage, attempts)).toEqual({
      create: { request: '/orders {"reference":""}', columns: { stock: "-1" } },
    });
    await expect(plainTotals(stage, [])).rejects.toThrow(/`totals` shows no row whose `operation` is the marker/);
  } finally {
    server.close();
    await rm(directory, { recursive: true });
  }
});
