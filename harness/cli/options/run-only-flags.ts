/** The flags of `--url` that add a test to `run`. `load` and `bench` have no such tests. */
import type { Command } from "commander";
import { warn } from "../../core/warning.ts";

export const RUN_ONLY_FLAGS = ["--other-user", "--other-credential", "--other-request", "--invalid", "--other-query"];

/** Hides these flags, and warns if one is given. They stay valid, so that the flags of a `run` can be pasted. */
export function withRunOnlyFlagsHidden(command: Command): Command {
  const options = command.options.filter(({ long = "" }) => RUN_ONLY_FLAGS.includes(long));
  for (const option of options) option.hideHelp();
  return command.hook("preAction", () => {
    const given = options.filter((one) => command.getOptionValue(one.attributeName()) !== undefined);
    if (given.length === 0) return;
    const flags = given.map(({ long }) => long).join(", ");
    warn(`warning: \`${command.name()}\` skips the tests of ${flags}: only \`run\` sends them`);
  });
}
