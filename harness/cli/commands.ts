/** The commands. `--help` prints this list and loads none of them, since loading takes most of a short command's time. */
import type { Command } from "commander";

export interface ListedCommand {
  readonly name: string;
  /** What follows the name. */
  readonly usage: string;
  readonly description: string;
  readonly load: () => Promise<Command>;
}

export const COMMANDS: readonly ListedCommand[] = [
  {
    name: "run",
    usage: "[options] [target]",
    description: "play the scenarios against a target, judge what happened, and write the reports",
    load: async () => (await import("./run.ts")).runCommand(),
  },
  {
    name: "init",
    usage: "[options] [source...]",
    description: "write a target file from an OpenAPI document, a curl command, or one request",
    load: async () => (await import("./init/init.ts")).initCommand(),
  },
  {
    name: "detect",
    usage: "[options] <target>",
    description: "print how a service treats keys, beside the contract that its target file claims",
    load: async () => (await import("./detect.ts")).detectCommand(),
  },
  {
    name: "contract",
    usage: "[options] <target>",
    description: "write the page that clients of an API need to retry correctly",
    load: async () => (await import("./contract.ts")).contractCommand(),
  },
  {
    name: "explore",
    usage: "[options] [target]",
    description: "play every order of the statements that two requests send to the database",
    load: async () => (await import("./explore.ts")).exploreCommand(),
  },
  {
    name: "fuzz",
    usage: "[options] [target]",
    description: "run generated sequences of requests and faults, and shrink one that fails",
    load: async () => (await import("./fuzz.ts")).fuzzCommand(),
  },
  {
    name: "replay",
    usage: "[options] <report> <violation>",
    description: "play the scenario of one violation again, and count how often the violation shows again",
    load: async () => (await import("./replay.ts")).replayCommand(),
  },
  {
    name: "report",
    usage: "[options] <history>",
    description: "write report.html, which shows each failure as a picture, for a stored history",
    load: async () => (await import("./report.ts")).reportCommand(),
  },
  {
    name: "again",
    usage: "[options] [target]",
    description: "replay the failures that earlier runs found and that are not fixed yet",
    load: async () => (await import("./again.ts")).againCommand(),
  },
  {
    name: "check",
    usage: "[options] <history>",
    description: "judge a stored history again",
    load: async () => (await import("./check.ts")).checkCommand(),
  },
  {
    name: "matrix",
    usage: "[options] <targets...>",
    description: "run several targets, and compare their harms and promises in one table",
    load: async () => (await import("./matrix/matrix.ts")).matrixCommand(),
  },
  {
    name: "zoo",
    usage: "[options]",
    description: "run the broken targets, and print which invariants caught which target",
    load: async () => (await import("./zoo/zoo.ts")).zooCommand(),
  },
  {
    name: "bench",
    usage: "[options] [targets...]",
    description: "measure what the key layer costs: no key, first use, replay, conflict, and mismatch in one run",
    load: async () => (await import("./bench/bench.ts")).benchCommand(),
  },
  {
    name: "client",
    usage: "[options] [words...]",
    description: "start a client program against a server that fails on purpose, and judge how it retries",
    load: async () => (await import("./client/client.ts")).clientCommand(),
  },
  {
    name: "serve",
    usage: "[options] [client.yaml]",
    description: "run a mock API that honours keys as a contract promises, until Ctrl-C",
    load: async () => (await import("./client/serve.ts")).serveCommand(),
  },
  {
    name: "stutter",
    usage: "[options] [words...]",
    description: "run your end-to-end tests through a proxy that repeats keyed requests and loses answers",
    load: async () => (await import("./client/stutter.ts")).stutterCommand(),
  },
  {
    name: "list",
    usage: "[options] [kind]",
    description: "list scenarios, invariants, contracts, and targets",
    load: async () => (await import("./list.ts")).listCommand(),
  },
];
