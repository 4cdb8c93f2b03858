/**
 * A trial interleaves the requests of two customers. This file lists the possible second customers, beginning with
 * those who share the most with the first customer. A race needs a shared limit, and a limit may apply to anything that
 * both customers share, such as a user account, an event, or a company.
 */

import { firstOfEach } from "../../../../core/grouped.ts";
import type { SecondCustomer } from "../../../../model/run/flows.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import { isState } from "../../../../model/run/usual-names.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { usesNaming } from "../rivals/aim.ts";
import type { Recording, UsedRow } from "../rivals/recording.ts";
import { renewedValues } from "./flow-client.ts";
import type { Flow } from "./flows.ts";

const RENEWALS: readonly SecondCustomer["renews"][] = ["nothing", "person", "texts"];

export function secondCustomersOf(flow: Flow, recording: Recording): readonly SecondCustomer[] {
  const { steps, needs, early } = flow;
  const sources = recording.withSources(steps);
  const signIns = [...needs, ...steps].flatMap((one) => recording.signInOf(one));
  const objects = needs.filter((one) => sources.includes(one) && !signIns.includes(one)).toReversed();
  const allBut = (shared: JourneyRequest) => objects.filter((one) => !recording.withSources([shared]).includes(one));
  const sender = steps.find((one) => recording.credentialsOf(one).length > 0) ?? early;
  const other = otherCustomerOf(sender, recording);
  const all = [[], ...objects.map((one) => [one]), ...objects.map(allBut), objects].flatMap((own) =>
    RENEWALS.flatMap((renews): readonly SecondCustomer[] => {
      const setupWith = (signIn: readonly JourneyRequest[]) => setupOf(flow, recording, own, signIn);
      const names = (some: readonly JourneyRequest[]) => some.map(({ name }) => name);
      if (renews === "nothing") return [{ setup: names(setupWith([])), renews }];
      const signIn = recording.signInOf(sender);
      const fresh = { setup: names(setupWith(signIn)), renews };
      if (other === undefined) return [fresh];
      const theirs = recording.before(other).filter((one) => recording.signInOf(other).includes(one));
      const setup = [
        ...theirs.filter((one) => !recording.before(early).includes(one)),
        ...setupWith(signIn).filter((one) => !signIn.includes(one)),
      ];
      return [fresh, { setup: names(setup), renews, customerOf: other.name }];
    }),
  );
  const idOf = (one: SecondCustomer) => String([one.setup, one.customerOf, renewedValues(flow, one, recording).length]);
  return firstOfEach(all, idOf).filter((one) => !onlyRepeats(flow, one, recording));
}

/**
 * Compares two possible second customers. Returns true if `one` shares nothing with the first customer, such as an
 * account or a cart, that `other` does not also share.
 */
export function isFartherThan(one: SecondCustomer, other: SecondCustomer, recording: Recording): boolean {
  const signIns = recording.all.flatMap((request) => recording.signInOf(request)).map(({ name }) => name);
  return (
    RENEWALS.indexOf(one.renews) >= RENEWALS.indexOf(other.renews) &&
    other.setup.every((name) => one.setup.includes(name) || signIns.includes(name))
  );
}

/**
 * Lists the requests that prepare the second customer. They sign in, create the customer's own objects, such as a cart,
 * and fill these objects or provide what they consume.
 */
function setupOf(
  { needs, steps }: Flow,
  recording: Recording,
  own: readonly JourneyRequest[],
  signIn: readonly JourneyRequest[],
): readonly JourneyRequest[] {
  const sources = recording.withSources(steps);
  const usedUp = own.flatMap((one) => recording.rowsOf(one).flatMap(({ after, creator }) => (after ? [] : creator)));
  return needs.filter((one) => {
    const roots = sources.includes(one) ? own : [...own, ...signIn];
    const follows = recording.withSources([one]).some((source) => roots.includes(source));
    return follows || signIn.includes(one) || usedUp.includes(one);
  });
}

function otherCustomerOf(sender: JourneyRequest, recording: Recording): JourneyRequest | undefined {
  const headersOf = (one: JourneyRequest) =>
    String([...new Set(recording.credentialsOf(one).map(({ slot }) => slot.name))]);
  const others = recording
    .sequenceOf(sender)
    .filter((one) => one.response.status < 400 && headersOf(one) === headersOf(sender))
    .filter((one) => !recording.haveOneCustomer(one, sender));
  return others.find(({ route }) => route === sender.route) ?? others[0];
}

/**
 * Whether the second customer would only repeat the first customer's requests on the same object, such as paying an
 * order that is already paid. The code in `experiments/states/` tests such repeats.
 */
function onlyRepeats({ early, last, steps }: Flow, { setup, renews }: SecondCustomer, recording: Recording): boolean {
  const isOwn = (one: JourneyRequest | undefined) => one && (steps.includes(one) || setup.includes(one.name));
  const rows = recording.rowsOf(last).filter(({ before }) => before);
  const isOfBoth = (row: UsedRow): boolean => [early, last].every((one) => usesNaming(recording, one, row).length > 0);
  const movesState = ({ before = {}, after = {} }: UsedRow): boolean =>
    Object.keys(after).some(
      (column) => before[column] !== after[column] && (isState(column) || !isNumeric(after[column])),
    );
  // Another person's request for the same object, such as a seat, is a real race and not a repeat.
  const isStranger =
    renews !== "nothing" && recording.rowsOf(early).every(({ before, after }) => !before || before === after);
  if (early.changes.length === 0 || rows.some(({ creator }) => isOwn(creator))) return false;
  return rows.some((row) => isOfBoth(row) && movesState(row) && !(isStranger && !recording.owns(last, row)));
}
