/**
 * Builds a group that delivers a message again after another action on its object, such as `paid` after a refund.
 *
 * The first delivery is a `setup` step, and not a group member. As a member it could arrive for the first time after
 * the action, and a correct service may let a late payment revive a cancelled order.
 */
import { randomUUID } from "node:crypto";
import type { KeyPlace } from "../../http/samples/key-place.ts";
import { type Sample, type Written, writtenRequest } from "../../http/samples/sample.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { openClient } from "../proposal/draft.ts";
import type { Link } from "./links.ts";
import { doesMore, type Receiver, type Sent, sentOnce } from "./trials.ts";

/** An operation in the target file that may act on the webhook's object. */
export interface Action {
  readonly name: string;
  readonly line: string;
  readonly sample: Sample;
  /** Undefined if the operation takes no key. */
  readonly key?: KeyPlace;
}

export interface Redelivery {
  readonly action: Action;
  /** Undefined if the service refused one of the steps, or the action had no effect after them. */
  readonly group?: { readonly setup: Written; readonly request: Written } | undefined;
}

/** Limits the actions that get a redelivery group, because each group makes a run longer. */
const ACTIONS_MAX = 2;
const FIRST_DELIVERY = "first_delivery";

/**
 * Returns one redelivery for each action whose `setup` creates the linked object. `plain` is what the webhook does with
 * an invented id.
 */
export async function redeliveriesOf(
  receiver: Receiver,
  path: string,
  { link, plain }: { readonly link: Link; readonly plain: Sent },
  actions: readonly Action[],
): Promise<readonly Redelivery[]> {
  const send = (sample: Sample, placement?: KeyPlace) =>
    sentOnce(receiver, () => openClient(receiver, sample, placement), placement && { key: `\${uuid:${randomUUID()}}` });
  const found: Redelivery[] = [];
  for (const action of actions) {
    const first = firstDelivery(path, link, action.sample);
    if (first === undefined || found.length === ACTIONS_MAX) continue;
    const request = writtenRequest(first);
    const setup = { ...first.ownSetup, [FIRST_DELIVERY]: { request } };
    const works =
      doesMore(receiver, await send(first), plain) &&
      (await send({ ...first, ownSetup: setup })).isAccepted &&
      doesMore(receiver, await send({ ...action.sample, ownSetup: setup }, action.key));
    found.push({ action, group: works ? { setup, request } : undefined });
  }
  return found;
}

/**
 * Builds the webhook as a plain request that follows the action's setup steps. The message id is derived from the
 * object, so a redelivery has the same id.
 */
function firstDelivery(path: string, link: Link, { setup, ownSetup = {} }: Sample): Sample | undefined {
  const { payload, step, pointer } = link;
  const name = Object.keys(ownSetup).findLast((one) => routeOf(ownSetup, one) === routeOf(payload.setup, step));
  if (name === undefined) return undefined;
  const own = mapIn(ownSetup, [name]);
  const isFree = own["header"] === undefined && (own["value"] ?? pointer) === pointer;
  const other = `${name}_of_webhook`;
  const more = isFree ? { value: pointer } : { more: { ...mapIn(own, ["more"]), [other]: { value: pointer } } };
  const id = `evt-\${${name}}`;
  return {
    method: "POST",
    path,
    headers: { ...payload.headers, ...(typeof payload.id !== "string" && { [payload.id.header]: id }) },
    body: JSON.stringify(payload.body)
      .replaceAll(`\${${step}}`, () => `\${${isFree ? name : other}}`)
      .replaceAll("${message}", () => id),
    ...(payload.isForm && { isForm: true }),
    ...(setup && { setup }),
    ownSetup: { ...ownSetup, [name]: { ...own, ...more } },
  };
}

function routeOf(steps: Written, name: string): string {
  const { method = "POST", path } = mapIn(steps, [name, "request"]);
  return `${method} ${path}`.replaceAll(/\$\{\w+\}/g, "*");
}
