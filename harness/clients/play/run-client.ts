/** Runs the scenarios against a client program, which is started anew for each round, and writes the history. */
import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { Journal } from "../../history/journal.ts";
import type { DescribedClient } from "../../model/client/client.ts";
import { type ClientFacts, type Round, type RoundEnd, UNDISTURBED } from "../../model/client/client-history.ts";
import { lastLines, Reaper } from "../../service/process/reaper.ts";
import { listen } from "../../service/processor/addresses.ts";
import type { Counterpart } from "./counterpart.ts";
import type { Program } from "./program.ts";
import { programSandbox } from "./program-sandbox.ts";
import { type ClientStage, RoundRunner } from "./round.ts";
import type { ClientScenario, Script } from "./scenarios.ts";
import type { RoundLimits } from "./watch.ts";

/** The run ends after the program had to be stopped this often, because each time costs a whole timeout. */
const STOPPED_MAX = 3;

/** What differs between `client` and `stutter`. */
export interface ClientRunner {
  readonly mode: ClientFacts["mode"];
  readonly scenarios: readonly ClientScenario[];
  counterpart(script: Script, earlier: readonly Round[]): Counterpart;
  limits(script: Script): RoundLimits;
  /** Advice for the user if, without any fault, the program sends no request to judge, or reports no success. */
  readonly advice: { readonly noRequest: string; readonly noSuccess: string };
}

export interface ClientRunOptions extends Pick<ClientFacts, "name" | "version" | "command"> {
  readonly client: DescribedClient;
  readonly program: Program;
  readonly port?: number | undefined;
  /** What else the program may use. Without it, the program runs outside the sandbox. */
  readonly sandbox?: { readonly allow: readonly string[] } | undefined;
  /** An existing folder with `logs` in it. */
  readonly directory: string;
  readonly signal: AbortSignal;
  onScenario(number: number, of: number, title: string): void;
}

/** Returns the path of the history. */
export async function runClientScenarios(clientRunner: ClientRunner, options: ClientRunOptions): Promise<string> {
  const { client, directory, port } = options;
  let runner: RoundRunner | null = null;
  await using reaper = new Reaper();
  using addresses = await listen(async (incoming) => runner?.receive(incoming) ?? "close", client.file, reaper, port);
  const sandbox = options.sandbox && (await programSandbox(reaper, options.program, options.sandbox.allow));
  await using journal = new Journal(join(directory, "history.ndjson"));
  const began = performance.now();
  const stage: ClientStage = {
    ...options,
    reaper,
    addresses,
    sandbox,
    now: () => Math.round((performance.now() - began) * 1000),
    record: (event) => journal.recordText(JSON.stringify(event)),
  };
  stage.record({ type: "client-run", format: 1, at: 0, run: factsOf(clientRunner, options) });
  const reason = await runAll();
  stage.record({ type: "client-run-ended", at: stage.now(), reason });
  return journal.path;

  /** Returns why the run ends early, or null. */
  async function runAll(): Promise<string | null> {
    const rounds: Round[] = [];
    const scenarios = clientRunner.scenarios.filter(({ skipped }) => skipped === undefined);
    for (const [index, { id, title, next }] of scenarios.entries()) {
      options.onScenario(index + 1, scenarios.length, title);
      const before = rounds.length;
      for (let script = next([]); script !== null; script = next(rounds.slice(before))) {
        const counterpart = clientRunner.counterpart(script, rounds);
        const number = rounds.length - before + 1;
        runner = new RoundRunner(stage, { scenario: id, number, counterpart, limits: clientRunner.limits(script) });
        const round = await runner.run();
        runner = null;
        rounds.push(round);
        if (options.signal.aborted) return "the run was interrupted";
        const obstacle = id === UNDISTURBED ? await obstacleIn(round, number, clientRunner, stage) : null;
        if (obstacle !== null) return obstacle;
        if (round.end.how !== "exited") break;
      }
      const stopped = rounds.filter(({ end }) => end?.how !== "exited");
      if (stopped.length >= STOPPED_MAX) return `the program had to be stopped ${STOPPED_MAX} times`;
    }
    return null;
  }
}

function factsOf({ mode, scenarios }: ClientRunner, { name, version, command, client }: ClientRunOptions): ClientFacts {
  const { file, contract, key } = client;
  return {
    mode,
    name,
    startedAtMs: Date.now(),
    version,
    command,
    contract,
    key,
    namesOperations: file.operation !== undefined,
    namesOutcomes: file.outcome !== undefined,
    levels: file.levels,
    scenarios: scenarios.map(({ next: _, ...facts }) => facts),
  };
}

/**
 * Returns why the run cannot continue after a fault-free start, or null. Faults prove nothing about a program that
 * fails without them.
 */
async function obstacleIn(
  { requests, end }: Round & { readonly end: RoundEnd },
  number: number,
  { advice }: ClientRunner,
  { directory, sandbox }: ClientStage,
): Promise<string | null> {
  const lines = await lastLines(join(directory, end.log));
  const output = ["Its last output:", lines, sandbox?.blocked() ?? []].flat().join("\n");
  if (end.how !== "exited") {
    return `without any fault, the program ${end.words}. It must make one operation, or a few, and then end. ${output}`;
  }
  const hasFailed = end.told !== "succeeded" && end.told !== null;
  if (requests.length > 0) {
    return hasFailed
      ? `without any fault, the program ${end.words} and reported no success. ${advice.noSuccess} ${output}`
      : null;
  }
  if (number > 1) {
    return "the program sent no operation when it was started again. Each start must make a new one: give it ${operation} as its marker, or ${state} as the folder for what it stores";
  }
  const message = `the program ${end.words}, and ${advice.noRequest} ${output}`;
  if (hasFailed) throw new Failure("not-ready", message);
  return message;
}
