import { expect, test } from "vitest";
import { Settlement } from "../../burst/settlement.ts";
import type { Ending } from "./delivery-watch.ts";
import { Copy, PublishedMessage } from "./published-message.ts";

function published(replica: number | null) {
  const copy = new Copy(new Settlement(() => undefined), () => () => undefined, replica);
  return copy;
}

function deliver(message: PublishedMessage, replica: number): (ending: Ending) => void {
  const accepted = message.deliver(replica, true, () => undefined);
  if (typeof accepted === "string") throw new Error(`the replica does not get the message: ${accepted}`);
  return accepted.end;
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

test("a message for any replica keeps its place in the queue", () => {
  const atReplicaOne = (copy: Copy) => new PublishedMessage(copy).deliver(1, true, () => undefined);
  expect(atReplicaOne(published(0))).toBe("other-consumer");
  expect(atReplicaOne(published(null))).toMatchObject({ isRedelivered: false });
});
