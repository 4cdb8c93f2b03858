/**
 * Lists the variables whose values `init` made up. The service may fail because of one, without naming it in the error.
 */
import { escaped } from "../../core/escaped.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { isMadeUp } from "../journeys/journey-variables.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Service } from "../start/service.ts";

export const ASKED_FOR = "the service asked for it";

/**
 * Returns a message that names the made-up variables, or "" if there are none. Excludes the run's addresses and the
 * values that the user set.
 */
export function madeUpText({ place, own, chosen, reasons }: Given, { variables, withheld = [] }: Service): string {
  const guesses = [...variables, ...withheld].filter((one) => one.isGuessed || isMadeUp(one));
  const names = Object.entries(mapIn(place, ["start", "env"]))
    .filter(([name]) => (chosen?.env?.[name] ?? valueIn(own, ["start", "env", name])) === undefined)
    .filter(([, value]) => !/\$\{(?!sharedPort|scratch)/.test(String(value)))
    .map(([name]) => name)
    .filter(
      (name) =>
        guesses.some((one) => one.name === name && !one.isCopied) || reasons?.[`start/env/${name}`] === ASKED_FOR,
    );
  return names.length === 0
    ? ""
    : `init made up the values of ${escaped(names.join(", "))}. If the service needs another one, set it in start.env or with --env\n`;
}
