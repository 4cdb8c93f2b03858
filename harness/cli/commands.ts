/** The commands. `--help` prints this list and loads none of them, since loading takes most of a short command's time. */
import type { Command } from "commander";

export interface ListedCommand {
  readonly name: string;
  /** The heading under which `--help` lists the command. */
  readonly group: string;
  /** The arguments that `--help` shows after the command's name, such as `[options] [target]`. */
  readonly usage: string;
  readonly description: string;
  readonly load: () => Promise<Command>;
}

export const COMMANDS: readonly ListedCommand[] = [
  {
    name: "init",
    group: "Test an API",
    usage: "[options] [source...]",
    description: "find your project, watch its service, and write a target file",
    load: async () => {
      await limitOptimisers();
      return withVerbose((await import("./init.ts")).initCommand());
    },
  },
  {
    name: "run",
    group: "Test an API",
    usage: "[options] [target]",
    description: "test an API with duplicates, retries, and faults",
    load: async () => {
      await limitOptimisers();
      return withVerbose((await import("./run.ts")).runCommand());
    },
  },
  {
    name: "explore",
    group: "Test an API",
    usage: "[options] [target]",
    description: "run the interleavings of the database statements of two requests",
    load: async () => withVerbose((await import("./explore.ts")).exploreCommand()),
  },
  {
    name: "fuzz",
    group: "Test an API",
    usage: "[options] [target]",
    description: "run generated sequences of requests and faults, and shrink one that fails",
    load: async () => withVerbose((await import("./fuzz.ts")).fuzzCommand()),
  },
  {
    name: "load",
    group: "Test an API",
    usage: "[options] [target]",
    description: "find the rate at which an API breaks, and check for duplicates above that rate",
    load: async () => withVerbose((await import("./load/load.ts")).loadCommand()),
  },
  {
    name: "merge",
    group: "Test an API",
    usage: "[options] <folders...>",
    description: "join the shards of one run into one report",
    load: async () => withVerbose((await import("./merge.ts")).mergeCommand()),
  },
  {
    name: "replay",
    group: "Work on a failure",
    usage: "[options] <report> <violation>",
    description: "repeat one violation, and count how often it fails again",
    load: async () => withVerbose((await import("./replay.ts")).replayCommand()),
  },
  {
    name: "again",
    group: "Work on a failure",
    usage: "[options] [target]",
    description: "repeat all unfixed failures, or keep the service running to debug one",
    load: async () => withVerbose((await import("./again.ts")).againCommand()),
  },
  {
    name: "accept",
    group: "Work on a failure",
    usage: "[options] [words...]",
    description: "answer a question of the last run, or accept one of its failures",
    load: async () => (await import("./accept.ts")).acceptCommand(),
  },
  {
    name: "known",
    group: "Work on a failure",
    usage: "[options] [reports...]",
    description: "accept the failures of a run, so that only new ones fail",
    load: async () => (await import("./known.ts")).knownCommand(),
  },
  {
    name: "report",
    group: "Work on a failure",
    usage: "[options] [history]",
    description: "open the last report, or write one for a recorded history",
    load: async () => (await import("./report.ts")).reportCommand(),
  },
  {
    name: "check",
    group: "Work on a failure",
    usage: "[options] <history>",
    description: "judge a recorded history again",
    load: async () => withVerbose((await import("./check.ts")).checkCommand()),
  },
  {
    name: "client",
    group: "Test a client",
    usage: "[options] [words...]",
    description: "test how a client program retries, against a server that injects faults",
    load: async () => withVerbose((await import("./client/client.ts")).clientCommand()),
  },
  {
    name: "stutter",
    group: "Test a client",
    usage: "[options] [words...]",
    description: "run your end-to-end tests through a proxy that duplicates requests and drops responses",
    load: async () => withVerbose((await import("./client/stutter.ts")).stutterCommand()),
  },
  {
    name: "serve",
    group: "Test a client",
    usage: "[options] [client.yaml]",
    description: "run a mock API with idempotency keys, until Ctrl-C",
    load: async () => (await import("./client/serve.ts")).serveCommand(),
  },
  {
    name: "bench",
    group: "Measure and compare",
    usage: "[options] [targets...]",
    description: "measure the latency and storage that idempotency keys cost",
    load: async () => withVerbose((await import("./bench/bench.ts")).benchCommand()),
  },
  {
    name: "matrix",
    group: "Measure and compare",
    usage: "[options] <targets...>",
    description: "test several targets, and compare them in one table",
    load: async () => withVerbose((await import("./matrix/matrix.ts")).matrixCommand()),
  },
  {
    name: "zoo",
    group: "Measure and compare",
    usage: "[options]",
    description: "check that Idemproof catches each of its deliberately broken targets",
    load: async () => withVerbose((await import("./zoo/zoo.ts")).zooCommand()),
  },
  {
    name: "detect",
    group: "Look up",
    usage: "[options] <target>",
    description: "compare how a service treats keys with what its contract promises",
    load: async () => withVerbose((await import("./detect.ts")).detectCommand()),
  },
  {
    name: "contract",
    group: "Look up",
    usage: "[options] <target>",
    description: "print a retry guide for the clients of an API",
    load: async () => withVerbose((await import("./contract.ts")).contractCommand()),
  },
  {
    name: "list",
    group: "Look up",
    usage: "[options] [kind]",
    description: "list scenarios, invariants, contracts, and targets",
    load: async () => (await import("./list.ts")).listCommand(),
  },
];

function withVerbose(command: Command): Command {
  return command.option("--verbose", "print every step, scenario, and check").on("option:verbose", () => {
    process.env["IDEMPROOF_VERBOSE"] = "1";
  });
}

/**
 * A run parses each statement once. Optimising the SQL parser would cost half a second of CPU while the replicas start.
 * Its JavaScript has no hot loop either, so inlining takes more CPU time than it saves.
 */
async function limitOptimisers(): Promise<void> {
  const { setFlagsFromString } = await import("node:v8");
  setFlagsFromString("--no-wasm-dynamic-tiering --no-wasm-tier-up --no-turbo-inlining");
}
