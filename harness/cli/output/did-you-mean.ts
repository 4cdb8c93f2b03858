/** Commander suggests commands and flags. This adds a suggestion for their values, and for commands that people expect. */
import { nearestName } from "../../core/nearest-name.ts";

const EXPECTED_COMMANDS: Readonly<Record<string, string>> = {
  validate: "run --dry-run",
  lint: "run --dry-run",
  test: "run",
  open: "report",
  show: "report",
};

/** The line to print below an error of commander, or "". */
export function didYouMean(error: string): string {
  const [, command = ""] = /unknown command '(\w+)'$/.exec(error) ?? [];
  const [, value = "", choices = ""] = /'([^']*)' is invalid.*\. Allowed choices are (.*)\.$/.exec(error) ?? [];
  const meant = Object.hasOwn(EXPECTED_COMMANDS, command)
    ? EXPECTED_COMMANDS[command]
    : value && nearestName(value, choices.split(", "));
  return meant ? `(Did you mean ${meant}?)` : "";
}
