/**
 * Starts the service to learn which operation creates the object that a webhook refers to, and which other operations
 * act on that object.
 */

import { firstLook } from "../../api/terminal/first-look.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { Failure } from "../../core/fail.ts";
import type { Candidate } from "../../http/samples/sample.ts";
import { trafficTo } from "../../http/traffic.ts";
import { Client } from "../../operations/detect/client.ts";
import type { SeenCall } from "../../service/mocks/seen-call.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { YamlSource } from "../../target-file/text/yaml-source.ts";
import { lookupResponses } from "../guessing/webhook-lookup.ts";
import { makersAmong } from "../keyless/makers.ts";
import { formsOf, withOwnSteps } from "../keyless/setups.ts";
import { notATarget } from "../operations/run.ts";
import { missingRead, withResponse } from "../operations/unanswered.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import { bareTarget } from "../proposal/draft.ts";
import { type Given, isOn, type Proposal } from "../proposal/proposal.ts";
import { deliveriesText } from "../proposal/target-text.ts";
import { rateLimitOf } from "../recovery/rate-limit.ts";
import { lookedDatabase } from "../start/database.ts";
import { type Links, linksOf } from "./links.ts";
import type { Payload } from "./payload.ts";
import { type Redelivery, redeliveriesOf } from "./redelivery.ts";
import type { Receiver } from "./trials.ts";
import { deliveryLines } from "./webhook.ts";

/** The candidate operations, and the results of trying them. */
export interface Operations extends Pick<Proposal, "key" | "operations" | "keyless"> {
  readonly candidates: readonly Candidate[];
}

export interface WebhookObjects extends Omit<Links, "plain"> {
  /** Includes the mock's response to `lookup`, if the webhook needs one. */
  readonly given: Given;
  readonly lookup?: SeenCall | undefined;
  readonly redeliveries: readonly Redelivery[];
  readonly requests: number;
}

interface Search {
  readonly path: string;
  readonly payload: Payload;
  readonly operations: Operations;
  readonly options: InitOptions;
  readonly files: ProjectFiles;
}

export async function webhookObjects(given: Given, search: Search): Promise<WebhookObjects> {
  const { lookup, ...first } = await searched(given, search);
  if (first.needed !== undefined || lookup === undefined) return first;
  let { requests } = first;
  for (const body of lookupResponses(search.files, lookup.route, search.path)) {
    const next = await searched(withResponse(given, lookup, body), search);
    requests += next.requests;
    if (next.needed !== undefined) return { ...next, lookup, requests };
  }
  return { ...first, requests };
}

/**
 * Runs one search on a newly started service. `lookup` in the result is an outgoing GET for which the mock had no
 * response.
 */
async function searched(given: Given, search: Search): Promise<WebhookObjects> {
  const { path, payload, options, files } = search;
  const nothing = { given, redeliveries: [], requests: 0 };
  const { makers, actions } = rolesOf(search.operations);
  if (makers.length === 0) return nothing;
  const [sinceMs, interrupted] = [Date.now(), interruption()];
  const target = bareTarget({ ...given, isInstalled: true });
  return firstLook(
    target,
    { database: databaseOf(options, true), showsChanges: true },
    async (running, signal, progress) => {
      progress.step(`looking for the object that POST ${path} is about`);
      await using database = (await lookedDatabase(options, { given, running, sinceMs, signal }))?.database ?? null;
      const traffic = trafficTo(running.urls, signal, rateLimitOf(files));
      const calls = running.dependencies?.log.calls ?? [];
      const senderOf = (one: Payload) =>
        Client.open(traffic, deliveryTarget(given, deliveryLines([one], path, given, files)));
      const receiver: Receiver = { given, traffic, database, processor: running.processor, calls, senderOf };
      const { plain, needed, ownCall } = await linksOf(receiver, payload, makers);
      const redeliveries = needed ? await redeliveriesOf(receiver, path, { link: needed, plain }, actions) : [];
      return { given, needed, ownCall, redeliveries, lookup: missingRead(given, calls), requests: traffic.sent };
    },
  ).catch((error: unknown) => {
    interrupted.throwIfAborted();
    // Ignores the failure here. It occurs again in the short run of the plain delivery, and is reported then.
    if (error instanceof Failure) return nothing;
    throw error;
  });
}

/**
 * Lists the operations that may create an object (`makers`), and those that may act on it (`actions`). Operations that
 * are commented out in the target file also count as makers.
 */
function rolesOf({ candidates, key, operations, keyless }: Operations) {
  const keyed = operations.map((one) => ({ ...one, key: key.value }));
  const requests = keyless.filter(({ command, lines }) => command === undefined && !("scheduled" in lines));
  const makers = [
    ...keyed.filter(({ sample }) => /^(POST|PUT)$/.test(sample.method)),
    ...makersAmong(
      candidates.filter(({ line }) => ![...keyed, ...keyless].some((one) => one.line === line)),
      [],
    ),
    ...requests.map(({ sample }) => ({ sample, key: undefined })),
  ];
  return {
    makers: makers.map(({ sample, key }) => ({ sample: formsOf(withOwnSteps(sample))[0] ?? sample, key })),
    actions: [...requests.filter(isOn), ...keyed],
  };
}

function deliveryTarget(given: Given, lines: readonly string[]) {
  const { value } = new YamlSource(deliveriesText(given, lines, []));
  return parseTarget(value, given.directory ?? process.cwd(), notATarget, "deliveries");
}
