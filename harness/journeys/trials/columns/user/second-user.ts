/** Creates a second user by repeating requests of the test, with the cart, order, or funds that a request needs. */

import { fieldsOf } from "../../../../http/actions/request/exact-request.ts";
import { type CandidateRule, impossible } from "../../../../model/run/candidates.ts";
import { meantStatus } from "../../../../model/target/inner-error.ts";
import type { Start } from "../../../play/baselines/baselines.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storesOwnerOfBoth } from "../../experiments/requests/credential-rows.ts";
import { areOfOneUser } from "../../experiments/requests/credentials.ts";
import { copyOf, haveOneUser, withCredentialsOf } from "../../experiments/requests/variants.ts";
import { type BuiltRival, buildRival } from "../../experiments/rivals/build-rival.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { effectsOf, IN_MEMORY, joinSecond, type SecondRequest } from "../../keys/second-request.ts";
import { userSetups } from "../../keys/second-setups.ts";
import type { Unplayed } from "../../keys/unplayed.ts";

export interface SecondUser extends SecondRequest {
  /** The second user's request, with its own idempotency key. */
  readonly sent: JourneyRequest;
}

const NOT_PERMITTED = impossible("one-permitted-user", "no other user of the test is permitted to send this request");

/** Creates a second user for a request. It finds none if the test has neither a sign-up nor another user. */
export async function secondUser(route: JourneyRoute): Promise<{ second?: SecondUser; unplayed?: Unplayed }> {
  const failed: BuiltRival[] = [];
  for (const [attempt, setup] of userSetups(recordingOf(route), route.request).entries()) {
    if (route.plays.losesMemory) return { unplayed: unbuilt(IN_MEMORY) };
    const built = await buildRival(route, setup);
    const { rival, problem } = built;
    if (rival === undefined || problem !== undefined) {
      failed.push(built);
      continue;
    }
    const second = { ...joinSecond(route, built, rival, { words: "of a second user", attempt }), sent: rival };
    if (!(await isOtherUser(route, built, second))) continue;
    if ((await afterFirst(route, second.rival, second.start)) === "runs") return { second };
    failed.push({ ...built, problem: "it does not run after that of the first user" });
  }
  const { problem } = failed.findLast(({ setup }) => setup.isNewCustomer) ?? failed.at(-1) ?? {};
  return problem === undefined ? {} : { unplayed: ruleOfRefusals(failed) ?? unbuilt(problem) };
}

/**
 * Returns the rule "only one user may send this request" if the service answered 403 or 404 to every second user tried.
 * A 404 counts only if all requests that prepare that user's data have succeeded.
 */
export function ruleOfRefusals(
  failed: readonly Pick<BuiltRival, "setup" | "sent" | "rival">[],
): CandidateRule | undefined {
  const areForbidden = failed.every(({ setup, sent, rival }) => {
    const status = rival && meantStatus(rival.response);
    return status === 403 || (status === 404 && sent.length === setup.prerequisites.length);
  });
  return failed.length > 0 && areForbidden ? NOT_PERMITTED : undefined;
}

/** Tells what the request `other` does when it is sent after the recorded request. */
export async function afterFirst(route: JourneyRoute, other: string, from: Start) {
  const [once, both] = [await effectsOf(route, [route.name], from), await effectsOf(route, [route.name, other], from)];
  if (once === undefined || both === undefined) return "refused";
  return route.comparison.isEqual(once, both) ? "nothing" : "runs";
}

/** Whether the second user really is another user. A repeated sign-in may only give the first user a new token. */
async function isOtherUser(route: JourneyRoute, built: BuiltRival, { sent, rival, start }: SecondUser) {
  const [{ request, run, all, comparison }, recording] = [route, recordingOf(route)];
  if (haveOneUser(request, sent)) return false;
  const isSameUser = areOfOneUser(request, sent, all, [...recording.before(request), ...built.sent, sent]);
  if (isSameUser !== undefined) return !isSameUser;
  if (storesOwnerOfBoth(sent, request, run.records)) return false;
  if (built.setup.isNewCustomer && repeatsSignIn(recording.signInOf(request), built.sent)) return false;
  const asFirst = join(route, copyOf(sent, "from the first user", withCredentialsOf(request, sent.request)));
  const [first, second = []] = [await effectsOf(route, [asFirst], start), await effectsOf(route, [rival], start)];
  return first === undefined || !comparison.isEqual(first, second);
}

/**
 * Whether the requests in `sent` have signed in as the recorded user again, with the same body.
 * A sign-in without any fields does not count, because it creates a new guest.
 */
export function repeatsSignIn(signIn: readonly JourneyRequest[], sent: readonly JourneyRequest[]): boolean {
  const named = signIn.filter(({ request }) => fieldsOf(request).size > 0);
  return named.length > 0 && named.every(({ request }) => sent.some((one) => one.request.body === request.body));
}

function unbuilt(problem: string): string {
  return `no request of a second user could be made: ${problem}. Let a second user send the request`;
}
