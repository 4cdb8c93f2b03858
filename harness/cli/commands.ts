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
    group: "Everyday",
    usage: "[options] [source...]",
    description: "set up your project: find its service, and write target.yaml",
    load: async () => {
      await limitOptimisers();
      return withVerbose((await import("./init.ts")).initCommand());
    },
  },
  {
    name: "run",
    group: "Everyday",
    usage: "[options] [target]",
    description: "test your service with duplicates, races, errors, and crashes",
    load: async () => {
      await limitOptimisers();
      return withVerbose((await import("./run.ts")).runCommand());
    },
  },
  {
    name: "accept",
    group: "Everyday",
    usage: "[options] [words...]",
    description: "answer a question of the last run, or accept its failures",
    load: async () => (await import("./accept.ts")).acceptCommand(),
  },
  {
    name: "again",
    group: "Everyday",
    usage: "[options] [target] [failure]",
    description: "check your repairs: test only what failed",
    load: async () => withVerbose((await import("./again.ts")).againCommand()),
  },
  {
    name: "report",
    group: "Everyday",
    usage: "[options] [history]",
    description: "open the last report, or write one for a recorded history",
    load: async () => (await import("./report.ts")).reportCommand(),
  },
  {
    name: "bench",
    group: "Measure",
    usage: "[options] [targets...]",
    description: "measure the latency and storage that idempotency keys cost",
    load: async () => withVerbose((await import("./bench/bench.ts")).benchCommand()),
  },
  {
    name: "load",
    group: "Measure",
    usage: "[options] [targets...]",
    description: "find the rate at which an API breaks, and check for duplicates above that rate",
    load: async () => withVerbose((await import("./load/load.ts")).loadCommand()),
  },
  {
    name: "check",
    group: "Work with the reports of a run",
    usage: "[options] <history>",
    description: "judge a stored run again, without starting the service",
    load: async () => withVerbose((await import("./check.ts")).checkCommand()),
  },
  {
    name: "merge",
    group: "Work with the reports of a run",
    usage: "[options] <folders...>",
    description: "join the shards of one run into one report",
    load: async () => withVerbose((await import("./merge.ts")).mergeCommand()),
  },
  {
    name: "explore",
    group: "Test deeper",
    usage: "[options] [target]",
    description: "run the interleavings of the database statements of two requests",
    load: async () => withVerbose((await import("./explore.ts")).exploreCommand()),
  },
  {
    name: "fuzz",
    group: "Test deeper",
    usage: "[options] [target]",
    description: "run generated sequences of requests and faults, and shrink one that fails",
    load: async () => withVerbose((await import("./fuzz.ts")).fuzzCommand()),
  },
  {
    name: "detect",
    group: "Test deeper",
    usage: "[options] [target]",
    description: "show how a service treats keys, beside what its contract promises",
    load: async () => withVerbose((await import("./detect.ts")).detectCommand()),
  },
  {
    name: "matrix",
    group: "Test deeper",
    usage: "[options] [targets...]",
    description: "test several targets, and compare them in one table",
    load: async () => withVerbose((await import("./matrix/matrix.ts")).matrixCommand()),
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
    name: "contract",
    group: "Look up",
    usage: "[options] [target]",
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
  {
    name: "zoo",
    group: "Look up",
    usage: "[options]",
    description: "test Idemproof itself against services with known bugs",
    load: async () => withVerbose((await import("./zoo/zoo.ts")).zooCommand()),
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
