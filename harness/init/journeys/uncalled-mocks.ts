/**
 * Gives the many addresses that a test did not call one shared mock, so that the file shows the mocks that matter. They
 * still need a mock: a late job or the handling of a fault may call one, and a run must see that call.
 */
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Given } from "../proposal/proposal.ts";

/** A few keep their names, because a change of the mocks costs `init --run` another start. */
const UNCALLED_MAX = 4;
const SHARED = "others";

/** `named` has the values of `--dependency`. */
export function withSharedMock(
  given: Given,
  calls: readonly Pick<SeenCall, "dependency">[],
  named: readonly string[] = [],
): Given {
  const all = mapIn(given.place, ["dependencies"]);
  const ofUser = JSON.stringify([given.chosen, given.journeys]);
  const uncalled = Object.keys(all)
    .filter((name) => valueIn(all, [name, "respond"]) !== undefined && valueIn(all, [name, "host"]) === undefined)
    .filter((name) => !named.includes(name) && !ofUser.includes(`\${dependency.${name}`))
    .filter((name) => !calls.some(({ dependency }) => dependency === name));
  const [first = ""] = uncalled;
  const isOwn = ["start", "dependencies"].some((key) => given.own?.[key] !== undefined);
  if (uncalled.length <= UNCALLED_MAX || SHARED in all || isOwn) return given;
  const start = JSON.stringify(given.place["start"]).replaceAll(/(?<=\$\{dependency\.)\w+/g, (name) =>
    uncalled.includes(name) ? SHARED : name,
  );
  const called = Object.entries(all).filter(([name]) => !uncalled.includes(name));
  return {
    ...given,
    place: {
      ...given.place,
      start: JSON.parse(start),
      dependencies: { ...Object.fromEntries(called), [SHARED]: all[first] },
    },
    reasons: { ...given.reasons, [`dependencies/${SHARED}`]: "for the addresses that the test did not call" },
  };
}
