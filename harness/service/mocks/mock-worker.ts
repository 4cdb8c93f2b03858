/** The thread that serves the mocks of a load. `mock-thread.ts` starts it. */
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { CallPosition } from "../../model/run/outbound.ts";
import { besideNamesOf } from "../replicas/worker.ts";
import { CallCuts } from "./call-cuts.ts";
import { CallFaults } from "./call-faults.ts";
import { Dependencies } from "./dependencies.ts";
import { HeldNews } from "./held-news.ts";
import type { CallBatch, EndedCall, FromMocks, MockControls, MockSettings, ToMocks } from "./mock-thread.ts";
import type { Arrival, SeenCall } from "./seen-call.ts";

const SEND_EVERY_MS = 200;
/** A key or an object is kept after its last use until both this much time and this many calls have passed. */
const KEPT = { ms: 120_000, calls: 10_000 };
const FORGET_EVERY_MS = 5_000;

const { file, options, directory } = workerData as MockSettings;
const tell = (message: FromMocks): void => parentPort?.postMessage(message);
/** The ids by which the main thread knows calls. Only calls that began during calibration have one. */
const ids = new WeakMap<SeenCall, number>();
const cuts = new CallCuts();
const held = new Map<number, () => void>();
const ended: EndedCall[] = [];
/** Samples of the total number of calls over time. They decide which old data can be deleted. */
const counts: { readonly at: number; readonly count: number }[] = [];
let count = 0;
/** The port that receives finished calls. Undefined during calibration, and null if calls are not recorded. */
let port: MessagePort | null | undefined;

/** Asks the main thread about each call, because the calibration holds calls to see whether their requests wait. */
class AskingFaults extends CallFaults {
  override async pass(call: SeenCall, position: CallPosition): Promise<"go" | "fail"> {
    const id = ids.get(call);
    if (id === undefined) return cuts.pass(call, position);
    tell({ type: "pass", id, position });
    await new Promise<void>((resolve) => held.set(id, resolve));
    return "go";
  }
}

const reaper = { makeDirectory: async () => directory };
const dependencies = await Dependencies.open(reaper, file, new AskingFaults(), { ...options, isBench: true });
dependencies.log.observer = {
  added(call) {
    count += 1;
    if (port !== undefined) return;
    ids.set(call, count);
    tell({ type: "added", id: count, arrival: arrivalOf(call) });
  },
  ended(call) {
    const { result, made, isGuarded, at, cut, isDroppedOnGuess } = call;
    const id = ids.get(call);
    if (id !== undefined) tell({ type: "ended", id, end: { result, made, isGuarded } });
    else if (port)
      ended.push({
        ...arrivalOf(call),
        result,
        made,
        ...(cut && { cut }),
        ...(isDroppedOnGuess && { isDroppedOnGuess }),
        atMs: Date.now() - (performance.now() - at),
      });
  },
  refused: (host) => tell({ type: "refused", host }),
};
const news = new HeldNews();
dependencies.log.news.otherwise = (one, call) => news.add(one, call);
const controls: MockControls = {
  take: (claim) => news.take(claim),
  pay: (number) => news.pay(number),
  unclaimed: () => news.unclaimed(),
  announce: (body) => dependencies.announce(body),
  cut: (cut) => cuts.arm(cut),
  release: () => cuts.release(),
};
parentPort?.on("message", async (message: ToMocks) => {
  if (message.type === "hand-over") port = message.port;
  else if (message.type === "ask")
    tell({ type: "answer", id: message.id, value: await controls[message.control](message.value as never) });
  else {
    held.get(message.id)?.();
    held.delete(message.id);
  }
});
setInterval(() => {
  const refusedHosts = [...dependencies.log.refusedHosts];
  if (ended.length + refusedHosts.length > 0)
    port?.postMessage({ calls: ended.splice(0), refusedHosts } satisfies CallBatch);
}, SEND_EVERY_MS);
setInterval(forget, FORGET_EVERY_MS);
const callers = [null, ...Array(file.start?.replicas ?? 0).keys(), ...besideNamesOf(file).map(({ name }) => name)];
for (const caller of callers) await dependencies.openFor(caller);
tell({ type: "listening", names: callers.map((caller) => [caller, dependencies.namesOf(caller)]) });

function arrivalOf({ dependency, route, noun, key, digest, likeness, isGuarded, replica, names }: SeenCall): Arrival {
  return { dependency, route, noun, key, digest, likeness, isGuarded, replica, names };
}

function forget(): void {
  const now = performance.now();
  counts.push({ at: now, count });
  const index = counts.findLastIndex((one) => now - one.at > KEPT.ms && count - one.count > KEPT.calls);
  const last = counts.splice(0, index + 1).at(-1);
  if (last === undefined) return;
  dependencies.forgetBefore(last.at);
  news.forgetBefore(last.at);
}
