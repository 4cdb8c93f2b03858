// Each order writes an event to an outbox. A relay sends it to Kafka, and a consumer ships the order.
// The zoo replaces the step below by a wrong one.
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, logLevel, Partitioners } from "kafkajs";
import { pool, repeat, SCHEMA, serveOrders, transaction } from "../orders.mjs";

const STEPS = {
  // The relay can send an event twice, and Kafka can deliver it twice. The inbox commits with the shipment.
  isNew: async (client, id) =>
    (await client.query("insert into inbox values ($1) on conflict do nothing", [id])).rowCount > 0,
};

const [topic, groupId] = ["orders", "shipping"];
const kafka = new Kafka({
  brokers: [process.env.KAFKA_BROKER],
  logLevel: logLevel.ERROR,
  retry: { initialRetryTime: 100, maxRetryTime: 300, retries: 300 },
});

export async function start(role, changes = {}) {
  await { migrate, api, relay, consumer, wait }[role]({ ...STEPS, ...changes });
}

async function migrate() {
  await pool.query(`${SCHEMA}
    create table outbox (id uuid primary key default gen_random_uuid(), payload jsonb);
    create table inbox (id uuid primary key);
    create table shipments (id bigserial primary key, order_id uuid, reference text, amount int)`);
  await pool.end();
}

function api() {
  serveOrders({ inTransaction: (client, order) => client.query("insert into outbox (payload) values ($1)", [order]) });
}

async function relay() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  // The rows stay locked until Kafka has their events. After a crash, the next relay sends them again.
  const take = "delete from outbox where id in (select id from outbox limit 500 for update skip locked) returning *";
  await repeat(200, () =>
    transaction(async (client) => {
      const { rows } = await client.query(take);
      const messages = rows.map(({ id, payload }) => ({ key: id, value: JSON.stringify(payload) }));
      if (messages.length > 0) await producer.send({ topic, messages });
    }),
  );
}

async function consumer(steps) {
  // The partition of a killed consumer goes to another one after `sessionTimeout`.
  const lease = { sessionTimeout: 2000, rebalanceTimeout: 2000, heartbeatInterval: 300, maxWaitTimeInMs: 200 };
  const reader = kafka.consumer({ groupId, ...lease });
  await reader.connect();
  await reader.subscribe({ topic, fromBeginning: true });
  // KafkaJS commits the offset after `eachMessage` has returned.
  await reader.run({
    eachMessage: ({ message }) =>
      transaction(async (client) => {
        if (!(await steps.isNew(client, String(message.key)))) return;
        const { id, reference, amount } = JSON.parse(message.value);
        const insert = "insert into shipments (order_id, reference, amount) values ($1, $2, $3)";
        await client.query(insert, [id, reference, amount]);
      }),
  });
}

/** Ends when the broker runs and a consumer has joined its group. */
async function wait() {
  const admin = kafka.admin();
  await admin.connect();
  const isStable = async () => (await admin.describeGroups([groupId])).groups[0].state === "Stable";
  while (!(await isStable().catch(() => false))) await sleep(200);
  await admin.disconnect();
}
