/** `--shard i/n` and `--run-name`: this process does one part of a run that several machines share. */
import { type Command, InvalidArgumentError } from "commander";
import { EXPECTED_SHARD, type Shard, shardIn } from "../../model/run/shard.ts";

export function addShardOptions(command: Command): Command {
  return command
    .option("--shard <i/n>", "split the run into n parts, and run part i; `idemproof merge` joins the reports", shardOf)
    .option("--run-name <text>", "a name that all shards share, which decides the default seed", runNameOf);
}

function shardOf(text: string): Shard {
  const shard = shardIn(text);
  if (shard !== null) return shard;
  const hint = /^0+\//.test(text) ? " Add 1 to an index that starts at 0, such as JOB_COMPLETION_INDEX." : "";
  throw new InvalidArgumentError(`Expected ${EXPECTED_SHARD}.${hint}`);
}

/** Refuses an empty name. A script may pass an unset variable, and all its runs would then look like one. */
function runNameOf(text: string): string {
  if (text.trim() === "") throw new InvalidArgumentError("Expected a name, such as the id of the CI run.");
  return text;
}
