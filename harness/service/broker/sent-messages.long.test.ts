// @module-tag rabbitmq
import { connect } from "amqplib";
import { expect, test, vi } from "vitest";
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

  // A worker holds a message of its own queue during the restore, and gives it back later.
  const worker = await connect(await broker.openForWorker());
  const jobs = await worker.createConfirmChannel();
  const got: string[] = [];
  await jobs.assertQueue("jobs");
  await jobs.prefetch(1);
  await jobs.consume("jobs", (message) => got.push(String(message?.content)));
  for (const body of ["held", "waiting"]) jobs.sendToQueue("jobs", Buffer.from(body));
  await jobs.waitForConfirms();
  await vi.waitFor(() => expect(got).toEqual(["held"]), 10_000);
  expect((await store.read()).jobs).toBe("due");
  await store.write(first);
  jobs.nackAll();
  jobs.sendToQueue("jobs", Buffer.from("next"));
  await vi.waitFor(() => expect(got).toEqual(["held", "next"]), 10_000);
  await worker.close();
});
