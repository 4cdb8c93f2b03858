import { createServer } from "node:net";
import { expect, test } from "vitest";
import { freePort } from "./port.ts";

test("each port is used once, and the system gives none of them to another process", async () => {
  const ports: number[] = [];
  for (let number = 0; number < 50; number += 1) ports.push(await freePort());
  expect(new Set(ports).size).toBe(50);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});

test("a port at which a server listens is not used", async () => {
  const taken = (await freePort()) + 1;
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(taken, "127.0.0.1", resolve));
  try {
    for (let number = 0; number < 100; number += 1) expect(await freePort()).not.toBe(taken);
  } finally {
    server.close();
  }
});
