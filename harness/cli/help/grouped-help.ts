/** Prints the options of a command under the headings of its layout, and its examples last. */
import { type Command, Help, type Option } from "commander";
import { grouped } from "../../core/grouped.ts";
import { HELP_LAYOUTS } from "./layouts.ts";

/** A command without a layout keeps its single list. */
export function withGroupedHelp(command: Command): Command {
  const layout = HELP_LAYOUTS[command.name()];
  if (layout === undefined) return command;
  const all = new Help().visibleOptions(command).map((option) => option.helpGroup("Other options:"));
  const listed = Object.entries(layout.groups).flatMap(([heading, flags]) =>
    flags.flatMap((flag): Option | [] => all.find(({ long }) => long === flag)?.helpGroup(`${heading}:`) ?? []),
  );
  const examples = layout.examples.map(([purpose, line]) => `  # ${purpose}\n  npx idemproof ${line}`);
  return command.addHelpText("after", `\nExamples:\n${examples.join("\n\n")}`).configureHelp({
    visibleOptions: () => [...new Set([...listed, ...all])],
    // By default, Commander sorts the groups in the order in which their options were declared.
    groupItems: (_declared, visible, headingOf) => grouped(visible, headingOf),
  });
}
