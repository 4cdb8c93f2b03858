/**
 * Finds a recorded write that disables what other requests need, such as a user's only wallet. An earlier write must
 * enable it again. That proves the cause of the refusal, and lets the replay continue.
 */

import { isAboutAccount, isWrite, lineOf, pathOf } from "../../http/actions/request/routes.ts";
import { slotsOf } from "../../http/actions/slots.ts";
import { hasKey } from "../../journeys/recordings/linking/keyed.ts";
import { hasWorked, type Player } from "../../journeys/recordings/linking/player.ts";
import type { Linked, Step } from "../../journeys/recordings/linking/step.ts";
import { uniqueValuesOf, variantsOf, withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import { AMOUNT } from "../../model/text/amounts.ts";

export interface Switch {
  readonly off: Step;
  /** The request that is refused after `off`. */
  readonly victim: Linked;
}

/** Each try costs at most five requests. */
const TRIES_MAX = 6;

/**
 * `refused` lists the requests that failed in the replay. Whatever a found switch disabled is enabled again afterwards.
 */
export async function switchesIn(
  steps: readonly Step[],
  refused: readonly Linked[],
  isChosen: (step: Step) => boolean,
  player: Player,
): Promise<readonly Switch[]> {
  const isWork = ({ request }: Linked): boolean => isWrite(request) && !isAboutAccount(request);
  const victims = [...refused, ...steps].filter((one) => isWork(one) && (hasKey(one) || hasAmount(one)));
  const plain = steps.filter((one) => isWork(one) && !victims.includes(one));
  const tries = plain.flatMap((off, index) =>
    plain
      .slice(0, index)
      .filter(
        (on) =>
          !isChosen(off) && mayUndo(on, off) && !steps.some(({ links }) => links.some(({ step }) => step === off)),
      )
      .flatMap((on) => victims.slice(0, 2).map((victim) => ({ on, off, victim }))),
  );
  const works = async ({ request, links }: Linked, values: readonly string[] = []): Promise<boolean> =>
    hasWorked(request, await player.send({ request: withTexts(request, variantsOf(values)), links }));
  const found: Switch[] = [];
  for (const { on, off, victim } of tries.slice(0, TRIES_MAX)) {
    if (found.some((one) => one.off === off)) continue;
    // Varies client-chosen ids, which may work only once, but keeps ids that other requests also use.
    const named = steps.filter((one) => one !== victim).flatMap(({ request }) => slotsOf(request));
    const own = uniqueValuesOf(victim.request).filter((value) => !named.some((slot) => slot.value === value));
    await works(on);
    // `off` must work right after `on`. This excludes a checkout, which also closes a cart but is refused for an empty
    // one.
    if (!(await works(off)) || (await works(victim, own))) continue;
    await works(on);
    if (await works(victim, own)) found.push({ off, victim });
  }
  return found;
}

/**
 * Whether the steps may undo each other: two methods on one path, or two actions on one object, with no new named
 * object.
 */
function mayUndo({ request: on }: Step, { request: off }: Step): boolean {
  const [one, other] = [pathOf(on), pathOf(off)];
  const parentOf = (path: string): string => path.replace(/\/[^/]*\/?$/, "");
  const isNear = one === other || (parentOf(other) !== "" && [one, parentOf(one)].includes(parentOf(other)));
  const isSame = lineOf(on) === lineOf(off) && on.body === off.body;
  return isNear && !isSame && uniqueValuesOf(on).length === 0;
}

function hasAmount({ request }: Linked): boolean {
  return slotsOf(request).some(({ name }) => AMOUNT.test(name));
}
