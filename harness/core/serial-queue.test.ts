import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { SerialQueue } from "./serial-queue.ts";

test("work waits for earlier work, and runs also after that has failed", async () => {
  const queue = new SerialQueue();
  const order: string[] = [];
  const failing = queue.run(async () => {
    await setImmediate();
    order.push("first");
    throw new Error("refused");
  });
  void queue.run(async () => order.push("second"));
  await queue.settled();
  expect(order).toEqual(["first", "second"]);
  await expect(failing).rejects.toThrow("refused");
});
