/**
 * Checks that a retry of `init` keeps the variables and steps that the user set with an option or in the target file.
 */
import { valueIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";

/**
 * A step only has to contain the user's command. `init` may add a prefix, for example to enter a copy of the project.
 */
export function keepsGivenValues({ place, chosen }: Given): boolean {
  const { env = {}, steps = {} } = chosen ?? {};
  return (
    Object.entries(env).every(([name, value]) => valueIn(place, ["start", "env", name]) === value) &&
    Object.entries(steps).every(([key, step]) => String(valueIn(place, ["start", key])).includes(String(step)))
  );
}
