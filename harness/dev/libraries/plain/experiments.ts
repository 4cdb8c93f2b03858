/** Reproduces each situation of the table directly: sends requests, kills a process or a session, and counts rows. */
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "@redis/client";
import type { Library } from "../library.ts";
import { FORM_IDS, FORMS, type Form, REPLAYED_HEADERS, type Situation, type Symptom } from "../vocabulary.ts";
import type { Ledger, Moment } from "./ledger.ts";
import { isFinal, isInProgress, isSuccess, NO_REPLY, Order, type Reply, TIMEOUT_MS, wordsFor } from "./order.ts";
import type { Service } from "./service.ts";

export interface Experiment {
  readonly situation: Situation;
  readonly form?: Form;
  readonly title: string;
  readonly needs?: (library: Library) => boolean;
  /** The experiment needs a rare chain of events. The table shows its result only if the Idemproof run saw it too. */
  readonly onlyConfirms?: true;
  run(service: Service, ledger: Ledger): Promise<Seen>;
}

export interface Seen {
  readonly steps: readonly string[];
  readonly symptoms: readonly Symptom[];
}

type Fault = (service: Service, ledger: Ledger, session: number) => Promise<string>;

/** The wait after a response, because some libraries store a response after they have sent it. */
const SETTLE_MS = 200;
const RACES_MAX = 100;
const RACE_CLIENTS = 12;
/** The most requests per client in a race. Each client retries immediately while the key is in progress. */
const RACE_REQUESTS_MAX = 50;

const replays = ({ isReceiver }: Library): boolean => !isReceiver;
const usesRedis = ({ store }: Library): boolean => store === "Redis";
const hasLeaseInDatabase = (library: Library): boolean =>
  !usesRedis(library) && typeof library.target.contract.leaseMs === "number" && replays(library);

const endSession: Fault = async (_service, ledger, session) => {
  await ledger.endSession(session);
  return "PostgreSQL ends that session";
};

const kill: Fault = async (service, ledger, session) => {
  await service.signal("SIGKILL");
  await ledger.endSession(session);
  return "SIGKILL ends the process, and it starts again";
};

const fillRedis: Fault = async (service, ledger) => {
  await redis(service, "CONFIG", "SET", "maxmemory", "1");
  await ledger.release();
  await sleep(SETTLE_MS);
  await redis(service, "CONFIG", "SET", "maxmemory", "0");
  return `the insert commits, while Redis is out of memory for ${SETTLE_MS} ms`;
};

export const EXPERIMENTS: readonly Experiment[] = [
  { situation: "retry", title: "A retry after the response", run: retryAfter(null) },
  ...FORM_IDS.map(
    (form): Experiment => ({
      situation: "form",
      form,
      title: `A retry after ${FORMS[form]}`,
      needs: replays,
      run: inForm(form),
    }),
  ),
  { situation: "at-once", title: `${RACE_CLIENTS} clients send one request`, run: race },
  { situation: "payload", title: "The key comes again with another amount", needs: replays, run: otherPayload },
  { situation: "user", title: "Bob sends Alice's request and key", needs: replays, run: otherUser },
  { situation: "error", title: "The handler responds with 503 once", needs: replays, run: failedOnce },
  { situation: "error", title: "The insert fails", run: interrupted("before the insert", endSession) },
  { situation: "error", title: "An error after the commit", run: interrupted("after the commit", endSession) },
  {
    situation: "error",
    title: "Redis refuses to store the response",
    needs: usesRedis,
    run: interrupted("before the insert", fillRedis),
  },
  {
    situation: "error",
    title: "Another payload follows an error after the commit",
    needs: replays,
    onlyConfirms: true,
    run: otherPayloadAfterError,
  },
  { situation: "crash", title: "A freeze while the key is claimed", needs: hasLeaseInDatabase, run: frozenClaim },
  { situation: "crash", title: "A crash before the insert", run: interrupted("before the insert", kill) },
  { situation: "crash", title: "A crash after the commit", run: interrupted("after the commit", kill) },
  { situation: "lost-keys", title: "Redis loses its keys", needs: usesRedis, run: retryAfter("FLUSHALL") },
];

function retryAfter(command: string | null): Experiment["run"] {
  return async (service, ledger) => {
    const order = await completedOrder(service);
    if (command !== null) {
      await redis(service, command);
      order.steps.push(`Redis runs ${command}`);
    }
    await order.retry();
    return outcomeOf(order, ledger);
  };
}

/** Reports only the worst symptom, because a second execution also has another body and other headers. */
function inForm(form: Form): Experiment["run"] {
  return async (service, ledger) => {
    const order = new Order(service, form);
    const first = await order.note("the request", order.send());
    await sleep(SETTLE_MS);
    const retry = await order.retry();
    const { steps, symptoms } = await outcomeOf(order, ledger);
    if (symptoms.length > 0) return { steps, symptoms: symptoms.slice(0, 1) };
    if (retry.status !== first.status || retry.body !== first.body)
      return { steps: [...steps, `the body had ${first.body}, and then ${retry.body}`], symptoms: ["wrong response"] };
    const others = REPLAYED_HEADERS.flatMap((name) => {
      const [was, is] = [first.headers.get(name), retry.headers.get(name)];
      return was === null || was === is ? [] : `the header ${name} is now ${is ?? "missing"}`;
    });
    return { steps: [...steps, ...others], symptoms: others.length > 0 ? ["other headers"] : [] };
  };
}

async function race(service: Service, ledger: Ledger): Promise<Seen> {
  for (let round = 1; ; round += 1) {
    const order = new Order(service);
    const client = async (replica: number): Promise<void> => {
      for (let sent = 0; sent < RACE_REQUESTS_MAX; sent += 1) if (isFinal(await order.send({ replica }))) return;
    };
    await Promise.all(Array.from({ length: RACE_CLIENTS }, (_, replica) => client(replica)));
    if (round < RACES_MAX && (await ledger.rowsOf(order.key)) === 1) continue;
    const statuses = [...new Set(order.replies.map(wordsFor))].sort().join(", ");
    order.steps.push(`round ${round} of at most ${RACES_MAX}, ${order.replies.length} requests: ${statuses}`);
    await order.retry();
    return outcomeOf(order, ledger);
  }
}

async function otherPayload(service: Service, ledger: Ledger): Promise<Seen> {
  const order = await completedOrder(service);
  const second = await order.note("the same key with another amount", order.send({ replica: 1, amount: 2999 }));
  const rows = await countRows(order, ledger);
  return { steps: order.steps, symptoms: rows > 1 ? ["executes"] : isFirstResponse(order, second) ? ["replays"] : [] };
}

async function otherUser(service: Service, ledger: Ledger): Promise<Seen> {
  const order = await completedOrder(service);
  const second = await order.note("the same request from Bob", order.send({ replica: 1, user: "bob" }));
  await countRows(order, ledger);
  return { steps: order.steps, symptoms: isFirstResponse(order, second) ? ["leak"] : [] };
}

async function failedOnce(service: Service, ledger: Ledger): Promise<Seen> {
  const order = new Order(service);
  await order.note("the request", order.send({ fails: true }));
  await order.retry();
  return outcomeOf(order, ledger);
}

async function otherPayloadAfterError(service: Service, ledger: Ledger): Promise<Seen> {
  const order = new Order(service);
  const sent: Promise<Reply>[] = [];
  await ledger.endSession(await ledger.hold(order.key, "after the commit", () => sent.push(order.send())));
  for (const first of sent) await order.note("the request, whose session ends after the commit", first);
  await sleep(SETTLE_MS);
  await order.note("the same key with another amount", order.send({ amount: 2999 }));
  await sleep(SETTLE_MS);
  const retry = await order.note("a retry of the first request", order.send());
  await countRows(order, ledger);
  return { steps: order.steps, symptoms: isFinal(retry) && !isSuccess(retry) ? ["refused"] : [] };
}

async function frozenClaim(service: Service, ledger: Ledger): Promise<Seen> {
  const order = new Order(service);
  const sent: Promise<Reply>[] = [];
  await ledger.holdFirstWrite(
    () => sent.push(order.send()),
    () => service.signal("SIGSTOP"),
  );
  order.steps.push("SIGSTOP freezes the process while the request's first write runs");
  const retry = await order.note("a retry at the other replica", order.send({ replica: 1 }));
  await service.signal("SIGCONT");
  await Promise.all(sent);
  if (retry.status === 0) order.steps.push(`it waited for ${TIMEOUT_MS / 1000} s, which is longer than the lease`);
  return { steps: order.steps, symptoms: retry.status === 0 ? ["stuck"] : [] };
}

/** Injects `fault` while the request waits at `moment`, and then retries. An acknowledged message is not sent again. */
function interrupted(moment: Moment, fault: Fault): Experiment["run"] {
  return async (service, ledger) => {
    const order = new Order(service);
    const sent: Promise<Reply>[] = [];
    const session = await ledger.hold(order.key, moment, () => sent.push(order.note("the request", order.send())));
    order.steps.push(`a request waits in PostgreSQL, ${moment}`);
    // Also send a duplicate, because a message receiver may acknowledge it before the first delivery has finished.
    if (service.library.isReceiver && moment === "before the insert")
      sent.push(order.note("a duplicate", order.send({ replica: 1 })));
    await sleep(SETTLE_MS);
    // List the fault in the steps before the responses that it causes.
    const faultAt = order.steps.length;
    order.steps.splice(faultAt, 0, await fault(service, ledger, session));
    await Promise.all(sent);
    await sleep(SETTLE_MS);
    await service.revive();
    if (!(service.library.isReceiver && order.replies.some(isSuccess))) await order.retry();
    return outcomeOf(order, ledger);
  };
}

async function completedOrder(service: Service): Promise<Order> {
  const order = new Order(service);
  const first = await order.note("the request", order.send());
  if (!isSuccess(first)) throw new Error(`${service.library.id} responded to a new order with ${wordsFor(first)}`);
  await sleep(SETTLE_MS);
  return order;
}

async function outcomeOf(order: Order, ledger: Ledger): Promise<Seen> {
  const rows = await countRows(order, ledger);
  const last = order.replies.at(-1) ?? NO_REPLY;
  const isAcknowledged = order.replies.some(isSuccess);
  const symptoms: Symptom[] = [];
  if (rows > 1) symptoms.push("twice");
  if (rows === 0 && isAcknowledged) symptoms.push("lost");
  if (rows > 0 && isFinal(last) && !isSuccess(last)) symptoms.push("refused");
  if (isInProgress(last)) symptoms.push("stuck");
  if (last.status >= 500 && !isAcknowledged) symptoms.push("keeps failing");
  return { steps: order.steps, symptoms };
}

async function countRows(order: Order, ledger: Ledger): Promise<number> {
  const rows = await ledger.rowsOf(order.key);
  order.steps.push(`rows in the table: ${rows}`);
  return rows;
}

/**
 * Whether a response is a replay of the first one. Each execution returns a new receipt, so equal bodies prove a
 * replay.
 */
function isFirstResponse({ replies, steps }: Order, { body }: Reply): boolean {
  const isSame = body === replies[0]?.body;
  if (isSame) steps.push("both responses have the same body");
  return isSame;
}

async function redis({ redisUrl }: Service, ...command: string[]): Promise<void> {
  const client = await createClient({ url: redisUrl }).connect();
  await client.sendCommand(command).finally(() => client.destroy());
}
