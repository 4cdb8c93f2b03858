/** The options with which `load` and `bench` test a running service: `--url` and its related flags. */
import type { Command } from "commander";
import { type DirectOptions, isDirect } from "../../api/target/direct-options.ts";
import { addUrlOptions } from "./url-options.ts";

export interface TrafficOptions extends DirectOptions {
  readonly dryRun?: boolean;
}

/** Help texts for the options whose default differs from that of `run`. */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  contract: "the API's idempotency contract, from `idemproof list contracts` (default: neutral)",
  outcome: "the field to change when reusing a key with another payload, such as /amount (default: no such requests)",
};

export function addTrafficOptions(command: Command): Command {
  for (const option of addUrlOptions(command).options)
    option.description = DESCRIPTIONS[option.name()] ?? option.description;
  return command.option("--dry-run", "with --url: count the planned requests and objects, and send nothing");
}

/**
 * Defaults to the `neutral` contract. Only `run` can find the contract that fits best, and violations of a wrong one
 * would hide the measurements.
 */
export function withUsualContract(options: TrafficOptions): DirectOptions {
  return isDirect(options) ? { contract: "neutral", ...options } : options;
}
