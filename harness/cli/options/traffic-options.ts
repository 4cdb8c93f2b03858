/** The options with which `load` and `bench` test a running service: `--url` and its related flags. */
import type { Command } from "commander";
import type { DirectOptions } from "../../api/target/direct-options.ts";
import { withRunOnlyFlagsHidden } from "./run-only-flags.ts";
import { addUrlOptions } from "./url-options.ts";

export interface TrafficOptions extends DirectOptions {
  readonly dryRun?: boolean;
}

export function addTrafficOptions(command: Command): Command {
  return withRunOnlyFlagsHidden(addUrlOptions(command)).option(
    "--dry-run",
    "with --url: count the planned requests and objects, and send nothing",
  );
}
