import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serving, stageAt } from "../../../dev/testing/stage.ts";
import { checkPlainRequests } from "./readiness.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-readiness-"));
});
afterAll(() => rm(directory, { recursive: true }));

const slow = { headers: { "work-ms": "400" }, ms: 400 };

test("a handler that is slow on request is ready, and one that is not slow is reported", async () => {
  await using obliging = await serving(async (_, respond, { headers }) => {
    await sleep(Number(headers["work-ms"] ?? 0));
    respond({});
  });
  await using stage = await stageAt(obliging.url, null, join(directory, "obliging"), { slow });
  expect(await checkPlainRequests(stage)).toMatchObject({ repeatsReference: true, notes: [] });
  await using deaf = await serving((_, respond) => respond({}));
  await using other = await stageAt(deaf.url, null, join(directory, "deaf"), { slow });
  await expect(checkPlainRequests(other)).rejects.toThrow(
    /with the additions of `slow` got its response after \d+ ms, expected about 400 ms/,
  );
});

test("a target may accept a marker only once", async () => {
  const keys = new Set<string>();
  await using server = await serving((key, respond) => {
    keys.add(key);
    respond(keys.size > 3 ? { status: "409" } : {});
  });
  await using stage = await stageAt(server.url, null, join(directory, "once"));
  expect(await checkPlainRequests(stage)).toMatchObject({ repeatsReference: false, notes: [] });
});

test("a request that works only twice ends the run, and one that fails now and then does not", async () => {
  let asked = 0;
  await using usedUp = await serving((_, respond) => respond(++asked > 2 ? { status: "500" } : {}));
  await using stage = await stageAt(usedUp.url, null, join(directory, "used-up"));
  await expect(checkPlainRequests(stage)).rejects.toThrow(/worked at first, and then 7 new operations .* got 500/);
  asked = 0;
  await using flaky = await serving((_, respond) => respond(++asked % 2 === 0 ? { status: "500" } : {}));
  await using other = await stageAt(flaky.url, null, join(directory, "flaky"));
  await checkPlainRequests(other);
});

test("server errors after a start are noted, and end the run only if they go on", async () => {
  let asked = 0;
  await using cold = await serving((_, respond) => respond(++asked <= 4 ? { status: "500" } : {}));
  await using stage = await stageAt(cold.url, null, join(directory, "cold"));
  expect((await checkPlainRequests(stage)).notes).toEqual([expect.stringMatching(/got 500 .*after 4 failures/)]);
  await using broken = await serving((_, respond) => respond({ status: "500" }));
  await using other = await stageAt(broken.url, null, join(directory, "broken"));
  await expect(checkPlainRequests(other)).rejects.toThrow(/a plain create .* got 500/);
});

test("a plain request that is told to wait is sent again, and one that always is ends the run", async () => {
  const asked: string[] = [];
  await using server = await serving((key, respond) => {
    asked.push(key);
    respond(asked.length < 3 ? { status: "409" } : {});
  });
  await using stage = await stageAt(server.url, null, join(directory, "waits"));
  await checkPlainRequests(stage);
  expect(new Set(asked.slice(0, 3)).size).toBe(1);
  await using stuck = await serving((_, respond) => respond({ status: "409" }));
  await using other = await stageAt(stuck.url, null, join(directory, "stuck"));
  await expect(checkPlainRequests(other)).rejects.toThrow(
    /got 409 .*, expected 201[\s\S]*the request was: POST \/\S+ /,
  );
});

test("a slow request that fails, or has to wait, is not taken for a fast one", async () => {
  const slowly = (first: { readonly status: string }) => {
    let asked = 0;
    return serving(async (_, respond, { headers }) => {
      const isSlow = headers["work-ms"] !== undefined;
      if (isSlow && ++asked === 1) return respond(first);
      await sleep(isSlow ? slow.ms : 0);
      respond({});
    });
  };
  await using busy = await slowly({ status: "409" });
  await using stage = await stageAt(busy.url, null, join(directory, "busy"), { slow });
  await checkPlainRequests(stage);
  // A slow request is accepted even if it ends with 409, because a fault can still interrupt it.
  await using losing = await serving(async (_, respond, { headers }) => {
    await sleep(Number(headers["work-ms"] ?? 0));
    respond(headers["work-ms"] === undefined ? {} : { status: "409" });
  });
  await using third = await stageAt(losing.url, null, join(directory, "losing"), { slow });
  await checkPlainRequests(third);
  await using failing = await slowly({ status: "500" });
  await using other = await stageAt(failing.url, null, join(directory, "failing"), { slow });
  await expect(checkPlainRequests(other)).rejects.toThrow(
    /a create with the additions of `slow` at .* got 500 .*, expected 201/,
  );
});

test("a target that is busy for a moment still accepts a marker twice", async () => {
  const keys = new Set<string>();
  await using server = await serving((key, respond) => {
    const isNew = !keys.has(key);
    keys.add(key);
    respond(keys.size > 3 && isNew ? { status: "409" } : {});
  });
  await using stage = await stageAt(server.url, null, join(directory, "twice"));
  expect(await checkPlainRequests(stage)).toMatchObject({ repeatsReference: true, notes: [] });
});
