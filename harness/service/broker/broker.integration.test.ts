import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Channel, type ChannelModel, type ConsumeMessage, connect } from "amqplib";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { outcomeOf } from "../../http/burst/send-once.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { accepts } from "../network/port.ts";
import { Reaper } from "../process/reaper.ts";
import { Broker } from "./broker.ts";
import type { SeenDelivery } from "./published-message.ts";
import { SharedRabbitmq } from "./shared-rabbitmq.ts";

const QUEUE = "orders";
const TIMEOUT_MS = 10_000;
const signal = new AbortController().signal;

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-broker-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

describe("a RabbitMQ of this machine", { tags: "rabbitmq" }, () => {
  const reaper = new Reaper();
  let url = "";
  let broker: Broker;
  let consumers: ChannelModel[] = [];

  beforeAll(async () => {
    ({ url } = await new SharedRabbitmq().start(reaper, folder, "calm", { secrets: [], signal }));
    broker = await Broker.open(url, 2);
  }, 120_000);
  beforeEach(async () => {
    await Promise.all(consumers.map((consumer) => consumer.close().catch(() => undefined)));
    consumers = [];
  });
  afterAll(async () => {
    await broker[Symbol.asyncDispose]();
    await reaper[Symbol.asyncDispose]();
    expect(await accepts(Number(new URL(url).port))).toBe(false);
  });

  async function consume(
    replica: number,
    work: (channel: Channel, message: ConsumeMessage) => void,
    noAck = false,
  ): Promise<ChannelModel> {
    const connection = await connect(broker.urlOf(replica));
    connection.on("error", () => undefined);
    consumers.push(connection);
    const channel = await connection.createChannel();
    await channel.assertQueue(QUEUE);
    await channel.consume(QUEUE, (message) => message && work(channel, message), { noAck });
    return connection;
  }

  /** Publishes a message for a replica, and resolves to its outcome and its deliveries. */
  async function deliver(id: string, replica = 0, queue = QUEUE, timeoutMs = TIMEOUT_MS) {
    const seen: (SeenDelivery & { outcome?: Outcome })[] = [];
    const request = { method: "PUBLISH", path: queue, headers: { "message-id": id }, body: `{"of":"${id}"}` };
    const exchange = broker.exchange(request, replica, { barrier: "none", timeoutMs }, (delivery) => {
      const one: (typeof seen)[number] = { ...delivery };
      seen.push(one);
      return (outcome) => {
        one.outcome = outcome;
      };
    });
    return { outcome: await outcomeOf(exchange, signal), seen };
  }

  test("a replica consumes from the moment at which it asks for messages until it is gone", async () => {
    expect(broker.isConsuming(0)).toBe(false);
    const consumer = await consume(0, () => undefined);
    expect([broker.isConsuming(0), broker.isConsuming(1)]).toEqual([true, false]);
    await consumer.close();
    expect(broker.isConsuming(0)).toBe(false);
  });

  test("a message has an outcome when its consumer acknowledges or rejects it", async () => {
    await consume(0, (channel, message) =>
      message.properties.messageId === "good" ? channel.ack(message) : channel.reject(message, false),
    );
    expect((await deliver("good")).outcome).toMatchObject({ kind: "responded", status: 200 });
    expect((await deliver("bad")).outcome).toMatchObject({ kind: "responded", status: 422 });
  });

  test("a message reaches the replica that it is for, and looks new there", async () => {
    const marks: boolean[] = [];
    for (const replica of [0, 1]) {
      await consume(replica, (channel, message) => {
        marks.push(message.fields.redelivered);
        channel.ack(message);
      });
    }
    for (const [index, replica] of [1, 1, 0, 0, 1].entries()) {
      expect((await deliver(`to-${index}`, replica)).seen).toMatchObject([{ replica, isRedelivered: false }]);
    }
    expect(marks).toEqual([false, false, false, false, false]);
  });

  test("a message reaches its replica and its queue without using up a delivery limit", async () => {
    const queues = ["limited-a", "limited-b"];
    const received: string[] = [];
    for (const replica of [0, 1]) {
      const channel = await (await consume(replica, () => undefined)).createChannel();
      for (const queue of queues) {
        await channel.assertQueue(queue, { arguments: { "x-queue-type": "quorum", "x-delivery-limit": 0 } });
        await channel.consume(queue, (message) => {
          received.push(`${queue} at ${replica}`);
          if (message) channel.ack(message);
        });
      }
    }
    await Promise.all(queues.map((queue, replica) => deliver("limited", replica, queue)));
    expect(received.toSorted()).toEqual(["limited-a at 0", "limited-b at 1"]);
  });

  test("a message whose consumer is gone is delivered again, and says so", async () => {
    const first = await consume(0, () => void first.close());
    await consume(1, (channel, message) => {
      expect(message.fields.redelivered).toBe(true);
      channel.ack(message);
    });
    const { outcome, seen } = await deliver("lost", 0);
    expect(outcome).toMatchObject({ status: 200 });
    expect(seen).toMatchObject([
      { replica: 0, isRedelivered: false, outcome: { kind: "indeterminate", reason: "closed" } },
      { replica: 1, isRedelivered: true, outcome: { status: 200 } },
    ]);
  });

  test("a consumer without acknowledgements has acknowledged a message as soon as it gets it", async () => {
    await consume(0, () => undefined, true);
    expect((await deliver("automatic")).outcome).toMatchObject({ status: 200 });
  });

  test("a message that waits behind others is not late while these are processed", async () => {
    let busy = Promise.resolve();
    const work = async (channel: Channel, message: ConsumeMessage): Promise<void> => {
      await sleep(300);
      channel.ack(message);
    };
    await consume(0, (channel, message) => {
      busy = busy.then(() => work(channel, message));
    });
    const outcomes = await Promise.all([1, 2, 3, 4, 5].map((number) => deliver(`slow-${number}`, 0, QUEUE, 1_000)));
    expect(outcomes.map(({ outcome }) => outcome)).toMatchObject(Array(5).fill({ status: 200 }));
  });

  test("a message for a queue that does not exist is refused", async () => {
    expect((await deliver("nowhere", 0, "no-such-queue")).outcome).toEqual({
      kind: "refused",
      reason: "the broker has no queue no-such-queue",
    });
  });
});

test("a target that names RabbitMQ is skipped with a clear reason if none is installed", async () => {
  const place = await writeTargetFolder(join(folder, "absent"), {
    start: { command: misbehaving("none"), env: { PORT: "${port}", AMQP: "${amqp}" } },
  });
  const { code, stderr } = await idemproof(
    ["run", place, "--quick", "--only", "missing-key", "--report-dir", join(place, "report")],
    { env: { PATH: "" } },
  );
  expect(stderr).toContain(
    "idemproof: skipped: the service needs RabbitMQ, and none was found: give its URL in IDEMPROOF_AMQP_URL, put rabbitmq-server on PATH (Debian: apt-get install rabbitmq-server), or pull the image rabbitmq:4-alpine for a running Docker engine",
  );
  expect(code).toBe(3);
});
