/** Scenarios that reuse an idempotency key in a different scope: from another user, or on another route. */

import { grouped } from "../../../core/grouped.ts";
import { cutOf } from "../../play/candidate-log.ts";
import { haveOneUser } from "../experiments/requests/variants.ts";
import { acceptsSecond, otherUser } from "./key-experiments.ts";
import { playWithKey, type Sent, unjudged } from "./key-play.ts";
import { isDocumented, type KeyScenario, onlyForOperations } from "./key-scenario.ts";
import { retried } from "./retry-scenarios.ts";

/**
 * To test one idempotency key on two routes, we need a request of another route that succeeds right before the tested
 * request. At most this many are tried, because each costs a restore of the stores and two requests.
 */
const ATTEMPTS_MAX = 60;

export const otherCaller: KeyScenario = {
  id: "same-key-other-caller",
  exercises: "scopes-are-isolated",
  isAlwaysShown: true,
  isPromised: ({ scope }) => isDocumented(scope.caller),
  families: ["other-user"],
  async play(route) {
    const other = await otherUser(route);
    if (typeof other === "string") return { notChecked: other };
    const sent: Sent = { request: other.request, caller: "second-user" };
    const isAccepted = await playWithKey(unjudged(route), async (play) => {
      await play.send();
      return (await play.send({ ...sent, key: play.anotherKey() })).reading === "success";
    });
    if (!isAccepted) return { notChecked: "the route refuses the second user also with a new key" };
    return retried(route, {}, [sent]);
  },
};

export const otherRoute: KeyScenario = {
  id: "same-key-other-route",
  exercises: "scopes-are-isolated",
  isPromised: ({ scope }) => isDocumented(scope.endpoint),
  families: ["other-route"],
  async play(route) {
    const keyedAlike = route.all.filter((one) => one.key && one.onceBy === route.request.onceBy);
    const others = keyedAlike.filter((one) => one.route !== route.request.route && haveOneUser(one, route.request));
    if (others.length === 0) return { notChecked: "its user sends a key to no other route" };
    const byRoute = grouped(others, (one) => one.route);
    const turnOf = (one: (typeof others)[number]): number => byRoute.get(one.route)?.indexOf(one) ?? 0;
    const cut = cutOf(
      others.toSorted((one, other) => turnOf(one) - turnOf(other)),
      {
        most: ATTEMPTS_MAX,
        what: "requests of other routes with a key",
        idOf: ({ name }) => `the contract for the key of ${name}`,
      },
    );
    for (const of of cut.kept) if (await acceptsSecond(route, { of })) return retried(route, { of }, [{}]);
    route.run.candidates.leaveRest(cut, "payload");
    const among = cut.rest.length > 0 ? `, in ${ATTEMPTS_MAX} attempts` : "";
    return { notChecked: `no other route with a key succeeds right before this one${among}` };
  },
};

export const otherQuery = onlyForOperations(
  "same-key-other-query",
  ({ scope }) => isDocumented(scope.query),
  "the test does not say which query changes the outcome",
);
