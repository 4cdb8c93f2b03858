import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

const LIMIT = { timeout: 120_000 };
const RUN = ["run", "--quick", "--max-objects", "80"];

/** Runs a command against a service that puts each response inside a 200. A broken one claims its key too late. */
async function against(args: readonly string[], isBroken = false) {
  const keys = new Map<unknown, { valor: number; id?: number }>();
  let count = 1_000;
  const pay = async (key: unknown, { valor }: { valor: number }) => {
    if (!key || !(valor > 0)) return { r: "E11", m: "valor errado" };
    const known = keys.get(key);
    if (known && known.valor !== valor) return { r: "E13", m: "outro valor" };
    if (known) return known.id ? { r: "00", d: known } : { r: "E12", m: "aguarde" };
    if (!isBroken) keys.set(key, { valor });
    await sleep(40);
    keys.set(key, { valor, id: ++count });
    return { r: "00", d: keys.get(key) };
  };
  await using server = createServer(async (request, response) => {
    const body = (await json(request).catch(() => ({}))) as { valor: number };
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(await pay(request.headers["idempotency-key"], body)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const flags = ["--url", url, "--request", "POST /p", "--body", '{"valor":500}', "--contract", "neutral", "--verbose"];
  const { code, stdout, stderr } = await idemproof([...args, ...flags, "--responses-only"], {
    directory: await temporaryFiles({}),
  });
  return { code, output: stdout + stderr };
}

test("--url finds the code of an envelope, so only the broken service fails", LIMIT, async () => {
  const [correct, broken] = [await against(RUN), await against(RUN, true)];
  expect([correct.code, broken.code], correct.output + broken.output).toEqual([0, 1]);
  expect(correct.output).toContain("its /r is not 00");
});

test("--success replaces the experiment", LIMIT, async () => {
  expect((await against([...RUN, "--success", "/r=OK"])).output).toMatch(/a plain request .* got 200/);
  expect((await against([...RUN, "--success", "/r"])).output).toContain("expected values of one field");
});

test("a load retries a duplicate that is refused inside a 200", LIMIT, async () => {
  const { output } = await against(["load", "--rate", "30", "--duration", "2s"]);
  expect(output).toContain("its /r is not 00");
  expect(output).not.toMatch(/^FAIL|requests failed/m);
});
