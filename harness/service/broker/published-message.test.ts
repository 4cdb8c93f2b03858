import { expect, test } from "vitest";
import { Settlement } from "../../http/burst/settlement.ts";
import type { Ending } from "./delivery-watch.ts";
import { Copy, PublishedMessage } from "./published-message.ts";

function published(replica: number | null, publish: () => void = () => undefined) {
  return new Copy(new Settlement(() => undefined), () => () => undefined, replica, publish);
}

function offer(message: PublishedMessage, replica: number, isRedelivered = false) {
  return message.deliver(replica, { canBeKept: true, isRedelivered }, () => undefined);
}

function deliver(message: PublishedMessage, replica: number, isRedelivered = false): (ending: Ending) => void {
  const end = offer(message, replica, isRedelivered);
  if (end === "remove") throw new Error("the replica does not get the message");
  return end;
}

test("a message that comes again before its consumer is seen to be gone is finished by its second consumer", async () => {
  const first = published(0);
  const message = new PublishedMessage(first);
  message.add(first);
  const lose = deliver(message, 0);
  deliver(message, 1)("acknowledged");
  lose("lost");
  expect(await first.settlement.outcome).toMatchObject({ status: 200 });
  const again = published(0);
  message.add(again);
  deliver(message, 0)("acknowledged");
  expect(await again.settlement.outcome).toMatchObject({ status: 200 });
});

test("each acknowledgement finishes one copy, whichever it is", async () => {
  const copies = [published(0), published(1)] as const;
  const message = new PublishedMessage(copies[0]);
  for (const copy of copies) message.add(copy);
  const ends = [deliver(message, 0), deliver(message, 1)];
  for (const end of ends) end("acknowledged");
  expect(await Promise.all(copies.map(({ settlement }) => settlement.outcome))).toMatchObject([
    { status: 200 },
    { status: 200 },
  ]);
});

test("a message for another replica is published again, and one for any replica is delivered", () => {
  let count = 0;
  const atReplicaOne = (replica: number | null) => offer(new PublishedMessage(published(replica, () => count++)), 1);
  expect(atReplicaOne(0)).toBe("remove");
  expect(atReplicaOne(null)).toBeTypeOf("function");
  expect(count).toBe(1);
});

test("a copy that the broker dropped at its delivery limit does not take the outcome of the next one", async () => {
  const [dropped, next] = [published(0), published(0)];
  const message = new PublishedMessage(dropped);
  message.add(dropped);
  deliver(message, 0)("returned");
  message.add(next);
  deliver(message, 0)("returned");
  deliver(message, 0, true)("acknowledged");
  expect([dropped.deliveries, next.deliveries]).toEqual([1, 2]);
  expect(await next.settlement.outcome).toMatchObject({ status: 200 });
});
