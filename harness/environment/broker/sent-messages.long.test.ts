// @module-tag rabbitmq
import { connect } from "amqplib";
import { expect, test } from "vitest";
import { opened } from "../../dev/testing/restorable-contract.ts";
import { rowsOf } from "../../model/run/table-state.ts";
import { Reaper } from "../process/reaper.ts";
import { Broker } from "./broker.ts";
import { startRabbitmq } from "./rabbitmq.ts";

test("each published message is a row, and a restore drains its queue", async () => {
  await using reaper = new Reaper();
  const options = { secrets: [], signal: new AbortController().signal, virtualHosts: ["calm"] };
  const { url } = await startRabbitmq(reaper, await reaper.makeDirectory("idemproof-test-"), options);
  await using broker = await Broker.open(`${url}/calm`, 1);
  const service = await connect(broker.urlOf(0));
  const channel = await service.createConfirmChannel();
  await channel.assertQueue("mails");
  await channel.assertQueue("private", { exclusive: true });
  const store = opened(broker.restorable());
  const first = await store.read();
  for (const properties of [{ messageId: "1" }, { messageId: "1" }, {}, {}])
    channel.sendToQueue("mails", Buffer.from("hello"), properties);
  await channel.waitForConfirms();
  const rows = ["1", null, null].map((id) => ({ routing_key: "mails", message_id: id, body: "hello" }));
  expect(rowsOf((await store.read()).tables.get("amqp:mails"))).toEqual(rows);
  await store.write(first);
  expect(await channel.get("mails")).toBe(false);
  expect(await store.read()).toEqual(first);
  await service.close();
});
