/** What the user has set with an option or in the file. No try of `init` may drop or replace it. */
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
