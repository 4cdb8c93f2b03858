/** Notes for the report of a client. They do not change the verdict. */
import { ROUTES_MAX, usualCounts } from "../../model/client/client-history.ts";
import { responseText } from "./client-invariant.ts";
import { type Conduct, lastOf } from "./operations.ts";

export function notesOn({ run, rounds, operations }: Conduct): readonly string[] {
  const once = operations.flatMap(({ round, requests }) =>
    requests.length === 1 && round.end?.how === "exited" ? requests : [],
  );
  const dropped = once.filter(
    ({ answer, disturbance }) => disturbance && (answer === "error" || answer === "unanswered"),
  );
  const answers = [...new Set(dropped.map(responseText))];
  const hasWaited = once.some(({ disturbance, answer }) => disturbance === "slow" && answer === "success");
  const isUnnamed = run.namesOperations && operations.some(({ requests }) => lastOf(requests).reference === null);
  const isBatch = run.mode === "client" && operations.filter(({ round }) => round === rounds[1]).length > 1;
  const spared = run.mode === "client" ? routesWithoutRetry(rounds) : [];
  return [
    ...(spared.length > 0
      ? [`not tested, because Idemproof injects faults at only ${ROUTES_MAX} routes of a program: ${spared.join(", ")}`]
      : []),
    ...(isBatch && !run.namesOutcomes
      ? [
          "each run of the program makes several operations, so its exit code was not judged. If 0 means that all " +
            "succeeded, write `outcome: { exit: { 0: succeeded } }` into a client file",
        ]
      : []),
    ...(answers.length > 0 ? [`the client did not send its operation again after ${answers.join(", ")}`] : []),
    ...(hasWaited
      ? [
          "the client waited for the slow response. To see what it does after its " +
            "timeout, raise `slowMs` in the client file",
        ]
      : []),
    ...(isUnnamed
      ? [
          "some requests have no value at `operation`, so Idemproof tells operations " +
            "apart by program run and request body",
        ]
      : []),
  ];
}

/** The routes beyond the limit, at which no reply was lost or failed. A fault that ends the program tests no retry. */
function routesWithoutRetry(rounds: Conduct["rounds"]): readonly string[] {
  const faulty = rounds.flatMap(({ requests }) => {
    const routes = new Set(requests.flatMap(({ route, disturbance }) => (disturbance ? route : [])));
    return routes.size === ROUTES_MAX ? [...routes] : [];
  });
  return faulty.length === 0 ? [] : [...usualCounts(rounds).keys()].filter((route) => !faulty.includes(route));
}
