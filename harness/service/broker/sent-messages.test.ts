import { expect, test } from "vitest";
import { FRAME } from "./frames.ts";
import { SentMessages } from "./sent-messages.ts";

const text = (value: string): Buffer => Buffer.concat([Buffer.of(value.length), Buffer.from(value)]);
const declare = (queue: string, setting: string) => ({
  type: FRAME.method,
  payload: Buffer.concat([Buffer.of(0, 50, 0, 10, 0, 0), text(queue), text(setting)]),
});
const PUBLISH = { type: FRAME.method, payload: Buffer.concat([Buffer.of(0, 60, 0, 40, 0, 0), text(""), text("mail")]) };
const header = (flags: number, properties: Buffer = Buffer.of()) => ({
  type: FRAME.header,
  payload: Buffer.concat([Buffer.of(0, 60, 0, 0), Buffer.alloc(8), Buffer.of(flags, 0), properties]),
});

test.each([
  ["a queue with a time to live", [declare("retries", "x-message-ttl")], "retries"],
  ["a message with an expiration", [PUBLISH, header(1, text("5000"))], "mail"],
  ["a plain queue and message", [declare("mail", "x-queue-type"), PUBLISH, header(0)], undefined],
  ["the events of Celery", [declare("celeryev.1", "x-message-ttl")], undefined],
])("the note on expiring messages, after %s", async (_, frames, name) => {
  const sent = new SentMessages(async () => undefined);
  await sent.read();
  const follow = sent.follower(false);
  for (const frame of frames) follow({ channel: 1, bytes: frame.payload, ...frame });
  expect(sent.uncompared).toEqual(name ? [`no trial waited for the messages of ${name} to expire in RabbitMQ`] : []);
});
