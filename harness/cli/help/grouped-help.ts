/** Prints the options of a command under the headings of its layout, and its examples last. */
import { type Command, Help, type Option } from "commander";
import { grouped } from "../../core/grouped.ts";
import { HELP_LAYOUTS } from "./layouts.ts";

/** Groups the options in the command's `--help`. A command without an entry in `HELP_LAYOUTS` is returned unchanged. */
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
    // Keeps the groups in the layout's order. By default, Commander uses the order in which the options were declared.
    groupItems: (_declared, visible, headingOf) => grouped(visible, headingOf),
  });
}
