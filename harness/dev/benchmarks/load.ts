/**
 * `npm run bench:load` compares the throughput of our load generator, which records every attempt, with wrk, which
 * records nothing. The tools take turns in a closed loop, against a trivial server and the reference service. An open
 * loop also measures how late our generator starts requests at a high rate.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { Failure } from "../../core/fail.ts";
import { median } from "../../core/median.ts";
import { generate } from "../../load/bench/generator.ts";
import { type Start, withKeyHolders } from "../../load/bench/key-holders.ts";
import type { LoadTarget } from "../../load/bench/load-target.ts";
import { scheduleOf } from "../../load/bench/schedule.ts";
import { Sender } from "../../load/sender/sender.ts";
import { closedLoop } from "./closed-loop.ts";
import { coreSecondsOf, coreSecondsOfEnded } from "./core-use.ts";
import { type LoadServer, startReference, startTrivialServer } from "./load-servers.ts";
import { RecordedTarget } from "./recorded-target.ts";
import { checkWrk, type Pattern, wrk } from "./wrk.ts";

const TIMEOUT_MS = 10_000;
/** These attempts warm up the JIT compiler of the client and the target. They are sent in at most five batches. */
const WARM_UP_ATTEMPTS = 20_000;
const WARM_UP_MS = 1_000;
const WARM_UP_PIECES_MAX = 5;
/** The goal for the delay between the planned and the actual start of a request. At most 1 % may exceed it. */
const LATE_MICROS_MAX = 1_000;
/** The limit of concurrent requests. Reaching it means that the trivial server cannot keep up. */
const IN_FLIGHT_MAX = 5_000;
const USAGE = 2;

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "25" },
    seconds: { type: "string", default: "1" },
    connections: { type: "string", default: "50" },
    rate: { type: "string", default: "5000" },
  },
});
const rounds = Number(values.rounds);
const seconds = Number(values.seconds);
const connections = Number(values.connections);
const rate = Number(values.rate);

/** A server, and everything that is needed to send load to it. */
interface Loaded {
  readonly server: LoadServer;
  readonly target: LoadTarget;
  readonly sender: Sender;
  /** How many attempts the history must contain in the end. */
  attempts: number;
}

/** The result of one client in one round. The CPU figures are null on systems that do not report them. */
interface Part {
  readonly perSecond: number;
  readonly clientCores: number | null;
  readonly serverCores: number | null;
}

const directory = mkdtempSync(join(tmpdir(), "idemproof-load-"));
try {
  checkWrk();
  print(`${connections} connections, ${rounds} rounds of ${seconds} s for each client; cores: client + server`);
  const atTrivialServer = await loaded(startTrivialServer, async (all) => {
    const ratio = await compareWithWrk(all);
    await measureLateness(all);
    return ratio;
  });
  const atReference = await loaded(() => startReference(directory), compareWithWrk);
  print(`ratio at the reference: ${atReference.toFixed(3)}`);
  print(`ratio: ${atTrivialServer.toFixed(3)}`);
} catch (error) {
  if (!(error instanceof Failure)) throw error;
  console.error(error.message);
  process.exitCode = USAGE;
} finally {
  rmSync(directory, { recursive: true });
}

/** Starts a server, measures, and checks that the history has every attempt. */
async function loaded(start: () => Promise<LoadServer>, measure: (loaded: Loaded) => Promise<number>): Promise<number> {
  await using server = await start();
  const recorded = await RecordedTarget.open(server, join(directory, `${server.name}.ndjson`), TIMEOUT_MS);
  const all = { server, target: recorded.loadTarget, sender: new Sender(TIMEOUT_MS), attempts: 0 };
  const ratio = await measure(all);
  all.sender[Symbol.dispose]();
  await recorded[Symbol.asyncDispose]();
  const { invoked, completed } = await recorded.recorded();
  if (invoked !== all.attempts || completed !== all.attempts) {
    throw new Error(`expected ${all.attempts} attempts in the history, found ${invoked}, ${completed} with an outcome`);
  }
  print(`${server.name}: all ${completed} attempts are in the history, with their outcomes`);
  return ratio;
}

/** Returns our rate divided by wrk's rate, as the median of all rounds. */
async function compareWithWrk(all: Loaded): Promise<number> {
  for (let piece = 0; piece < WARM_UP_PIECES_MAX && all.attempts < WARM_UP_ATTEMPTS; piece += 1) {
    await sendOurs(all, WARM_UP_MS);
  }
  await sendWithWrk(all, 1);
  const ratios: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    // Alternate which client runs first, because the second may benefit from a warmed-up machine.
    const isFirst = round % 2 === 0;
    const before = isFirst ? null : await sendWithWrk(all, seconds);
    const ours = await sendOurs(all, seconds * 1000);
    const theirs = before ?? (await sendWithWrk(all, seconds));
    const ratio = ours.perSecond / theirs.perSecond;
    ratios.push(ratio);
    print(`${all.server.name} round ${round + 1}: ours ${inWords(ours)}, wrk ${inWords(theirs)}, ${ratio.toFixed(3)}`);
  }
  return median(ratios);
}

async function sendOurs(all: Loaded, forMs: number): Promise<Part> {
  const { server, target, sender } = all;
  return part(
    server,
    () => coreSecondsOf(process.pid),
    async () => {
      const { attempts, successes, seconds: took, stray } = await closedLoop(target, sender, connections, forMs);
      all.attempts += attempts;
      if (stray !== null) throw new Error(`expected a success, found ${JSON.stringify(stray)}`);
      return successes / took;
    },
  );
}

async function sendWithWrk({ server, target }: Loaded, forSeconds: number): Promise<Part> {
  const options = { connections, seconds: forSeconds, script: join(directory, "wrk.lua") };
  return part(server, coreSecondsOfEnded, () => wrk(server.url, patternOf(target), options));
}

/** Measures the CPU use of client and server during `send`, which returns requests per second. */
async function part(
  { pid }: LoadServer,
  clientSeconds: () => number | null,
  send: () => Promise<number>,
): Promise<Part> {
  const [clientBefore, serverBefore, began] = [clientSeconds(), coreSecondsOf(pid), performance.now()];
  const perSecond = await send();
  const took = (performance.now() - began) / 1000;
  const cores = (before: number | null, after: number | null): number | null =>
    before === null || after === null ? null : (after - before) / took;
  return {
    perSecond,
    clientCores: cores(clientBefore, clientSeconds()),
    serverCores: cores(serverBefore, coreSecondsOf(pid)),
  };
}

/** Builds wrk's request with our own builder, so that both tools send the same request. */
function patternOf({ traffic }: LoadTarget): Pattern {
  const { attempt, request } = traffic.builder.build(traffic.firstUse());
  return { request, key: attempt.key ?? "", reference: attempt.reference };
}

async function measureLateness(all: Loaded): Promise<void> {
  const { server, target, sender } = all;
  const options = { inFlightMax: IN_FLIGHT_MAX, signal: target.stage.signal, sender, onStart: () => undefined };
  const starts = startsFor(seconds * 1000);
  // Warm up again, because the closed loop did not run all of the generator's code.
  all.attempts += (await generate(startsFor(WARM_UP_MS), [target], options)).started;
  let late = { p50: 0, p99: 0, max: 0 };
  const { clientCores, serverCores } = await part(
    server,
    () => coreSecondsOf(process.pid),
    async () => {
      const { started, notStarted, lateness } = await generate(starts, [target], options);
      all.attempts += started;
      if (notStarted > 0) throw new Error(`${notStarted} of ${starts.length} requests were not started`);
      late = lateness;
      return started;
    },
  );
  const cores = coresInWords(clientCores, serverCores);
  const [p50, p99, max] = [late.p50, late.p99, late.max].map((micros) => (micros / 1000).toFixed(2));
  print(`open loop at ${rate} a second: late by p50 ${p50} ms, p99 ${p99} ms, max ${max} ms (${cores} cores)`);
  print(`99 % of starts within ${LATE_MICROS_MAX / 1000} ms: ${late.p99 <= LATE_MICROS_MAX ? "yes" : "no"}`);
}

function startsFor(durationMs: number): readonly Start[] {
  const load = { rate, durationMs, pace: "exponential", seed: 1 } as const;
  return withKeyHolders(scheduleOf([{ target: 0, class: "first-use" }], load), [null]);
}

function inWords({ perSecond, clientCores, serverCores }: Part): string {
  return `${Math.round(perSecond)}/s (${coresInWords(clientCores, serverCores)})`;
}

function coresInWords(...cores: readonly (number | null)[]): string {
  return cores.map((each) => each?.toFixed(2) ?? "?").join(" + ");
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
