/** Turns the webhooks and messages of a target file into operations, whose key is the id of the message. */

import { isMap } from "../core/json.ts";
import { ACKNOWLEDGED } from "../model/target/delivery.ts";
import type { Delivery, TargetFile, TargetOperation } from "../model/target/target.ts";
import { INVALID_STATUSES } from "../model/target/target-operation.ts";
import { type Json, mapIn, valueIn } from "./file-value.ts";
import type { Mistake } from "./mistake.ts";
import { usesCompose } from "./rules/compose-rules.ts";
import { namesGivenToReplicas } from "./start-texts.ts";

/**
 * `written` is the file before defaults were applied. If it has no `contract.extends`, the contract `webhook` is used.
 */
export function withDeliveries(
  file: TargetFile,
  deliveries: Readonly<Record<string, Delivery>>,
  written: unknown,
): TargetFile {
  const id = Object.values(deliveries)[0]?.id ?? MESSAGE_ID;
  const { contract } = file;
  return {
    ...file,
    deliveries,
    operations: operationsOf(deliveries),
    contract: {
      ...contract,
      extends: valueIn(written, ["contract", "extends"]) === undefined ? "webhook" : contract.extends,
      key: { ...contract.key, placement: typeof id === "string" ? { body: id } : id },
    },
  };
}

export function operationsOf(deliveries: Readonly<Record<string, Delivery>>): TargetFile["operations"] {
  return Object.fromEntries(Object.entries(deliveries).map(([name, one]) => [name, operationOf(one)]));
}

/** The property of a message that holds its id. */
const MESSAGE_ID = { header: "message-id" };

const FORM_TYPE = /^content-type: application\/x-www-form-urlencoded/i;

/** Truncated JSON, used as an invalid message that no receiver can process. */
const UNREADABLE = '{"reference":';

function operationOf({ webhook, queue = "", headers, body, setup, sign, slow, fails }: Delivery): TargetOperation {
  const path = webhook?.slice("POST ".length);
  const isForm =
    path !== undefined && Object.entries(headers ?? {}).some((header) => FORM_TYPE.test(header.join(": ")));
  return {
    request: { method: "POST", path: path ?? queue, body, ...(isForm && { form: body }), ...(headers && { headers }) },
    success: [...ACKNOWLEDGED],
    outcome: [],
    equal: [],
    different: [],
    invalid: { raw: UNREADABLE },
    invalidStatus: [...INVALID_STATUSES],
    downstream: false,
    ...(setup && { setup }),
    ...(sign && { sign }),
    ...(slow && { slow }),
    ...(fails && { fails }),
  };
}

export function deliveryRules(file: Json): readonly Mistake[] {
  const deliveries = Object.entries(mapIn(file, ["deliveries"]));
  if (deliveries.length === 0) {
    if (file["operations"] !== undefined || file["journeys"] !== undefined) return [];
    return [{ path: ["operations"], problem: "found nothing, expected a map of what clients can do, or deliveries" }];
  }
  return [
    ...deliveries.flatMap(([name, one]) =>
      isMap(one) ? waysOf(file, one).map((problem) => ({ path: ["deliveries", name], problem })) : [],
    ),
    ...placesOfIds(deliveries.map(([, one]) => one)),
  ];
}

/** Does every delivery come from a queue? */
export function takesOnlyMessages(file: Json): boolean {
  const deliveries = Object.values(mapIn(file, ["deliveries"]));
  return deliveries.length > 0 && deliveries.every((one) => isMap(one) && one["queue"] !== undefined);
}

/** Validates how a message reaches the target: by webhook or by queue. */
function waysOf(file: Json, { webhook, queue, id, sign }: Json): readonly string[] {
  if ((webhook === undefined) === (queue === undefined)) {
    const amount = webhook === undefined ? "neither `webhook` nor `queue`" : "both `webhook` and `queue`";
    return [`found ${amount}, expected one of them`];
  }
  if (queue === undefined) {
    return id === undefined
      ? [
          "found no `id`, expected where the id of the message stands, such as /id in the body, or { header: x-event-id }",
        ]
      : [];
  }
  return [
    ...(sign === undefined
      ? []
      : ["found `sign`, expected it only beside `webhook`: nothing signs the messages of a queue"]),
    ...(namesGivenToReplicas(file).has("amqp") || usesCompose(file)
      ? []
      : [
          "found `queue`, and no ${amqp} in start.env, expected it there: the service takes its messages from that broker",
        ]),
  ];
}

/** All deliveries must have their id in the same place, because a target has only one key placement. */
function placesOfIds(deliveries: readonly unknown[]): readonly Mistake[] {
  const places = new Set(deliveries.flatMap((one) => (isMap(one) ? [placeOf(one["id"])] : [])));
  if (places.size <= 1) return [];
  return [
    {
      path: ["deliveries"],
      problem: `found ids at ${[...places].join(" and ")}, expected the same place in each: describe the others in a file of their own`,
    },
  ];
}

function placeOf(id: unknown): string {
  return isMap(id) ? `the header ${String(id["header"]).toLowerCase()}` : String(id ?? "the property messageId");
}
