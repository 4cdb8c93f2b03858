/** A mock of the payment parts of Stripe's API v1. Its routes and objects are in `../stripe/`. */
import { type DependencyFile, SEARCH_LAG_MS } from "../../../model/target/target-dependencies.ts";
import { jsonReply, type Reply } from "../../processor/processor-server.ts";
import { type Executed, type Handler, PROBLEMS, type Preset, type Problem } from "../preset.ts";
import { accountOf } from "../stripe/account.ts";
import { cardError, type Decline, GENERIC_DECLINE } from "../stripe/cards.ts";
import { notFound, StripeError } from "../stripe/errors.ts";
import { causeOf } from "../stripe/events.ts";
import { expanded } from "../stripe/expand.ts";
import { type Made, PREFIXES } from "../stripe/kinds.ts";
import { newsOf } from "../stripe/news.ts";
import { ObjectStore, StripeObjects } from "../stripe/objects.ts";
import { listOf, type Params, paramsIn, typed } from "../stripe/params.ts";
import { ROUTES, type StripeRoute } from "../stripe/routes.ts";
import { unmodelledIn } from "../stripe/unmodelled.ts";

const PATH = /^(\/v1\/(?:checkout\/|billing_portal\/)?\w+)(?:\/([^/]+)(\/\w+)?)?\/?$/;
/** https://docs.stripe.com/api/idempotent_requests */
const KEY_LENGTH_MAX = 255;

/**
 * The `serve` command passes no `file`, because it has no preset settings. There is then one account, no seed data, and
 * no search lag, and unknown parameters are ignored.
 */
export function stripePreset(file?: DependencyFile): Preset {
  const searchLagMs = file === undefined ? 0 : (file.searchLagMs ?? SEARCH_LAG_MS);
  const webhook = file?.webhook;
  const store = new ObjectStore(searchLagMs);
  const accountIn: Preset["accountOf"] = ({ headers }) => accountOf(headers, file === undefined || !!file.oneAccount);
  return {
    key: { header: "idempotency-key" },
    keyLengthMax: KEY_LENGTH_MAX,
    keysOnlyPosts: true,
    replayHeader: "idempotent-replayed",
    searchLagMs,
    accountOf: accountIn,
    errorReply,
    forgetBefore: (time) => store.forgetBefore(time),
    state: store,
    handlerFor(request, text): Handler | null {
      const [, resource, id = "", verb = ""] = PATH.exec(request.path) ?? [];
      const route = `${request.method} ${resource}${id === "" ? "" : id === "search" ? "/search" : "/{id}"}${verb}`;
      const known = ROUTES.get(route);
      if (known === undefined || (known.kind === "event" && webhook === undefined)) return null;
      const given = paramsIn(request.query, text);
      const parameter = file && unmodelledIn(known, given).find((name) => !file.ignoredParameters?.includes(name));
      const objects = new StripeObjects(store, accountIn(request), webhook && causeOf(request.headers));
      const isRetrieval = route === `GET ${resource}/{id}`;
      const run = (injected?: Decline): Made => {
        if (isRetrieval && !objects.has(id) && !mayBeSeeded(known, id, file)) throw notFound(known.kind, id);
        return madeBy(known, objects, given, id, injected);
      };
      const { variant = "", isChargedNow, ...effect } = known.effectOf(given);
      return {
        route: route + variant,
        ...effect,
        execute: () => executed(run),
        ...((usesCard(effect.noun) || isChargedNow) && { decline: () => executed(() => run(GENERIC_DECLINE)) }),
        ...(parameter !== undefined && { unmodelled: parameter }),
        ...(webhook && { news: () => newsOf(objects, webhook) }),
      };
    },
  };
}

function mayBeSeeded({ kind }: StripeRoute, id: string, file: DependencyFile | undefined): boolean {
  if (kind === "event") return false;
  return ["customer", "price", "product"].includes(kind) || (file !== undefined && id.startsWith(`${PREFIXES[kind]}_`));
}

function usesCard(noun: string | null): boolean {
  return noun === "charge" || noun === "capture";
}

function madeBy(route: StripeRoute, objects: StripeObjects, given: Params, id: string, injected?: Decline): Made {
  const params = typed(Object.fromEntries(Object.entries(given).filter(([name]) => route.accepted.has(name))));
  const made = route.run(objects, params, id, injected);
  return { ...made, object: expanded(objects, made.object, listOf(given["expand"])) };
}

function executed(run: () => Made): Executed {
  try {
    const { object, undoes, isUnpaid, money = object } = run();
    const reply = jsonReply(200, object);
    if (isUnpaid) return { result: "declined", reply };
    const [{ id }, { amount, currency }] = [object, money];
    return {
      result: "executed",
      reply,
      ...(typeof id === "string" && { id }),
      ...(typeof amount === "number" && { amount: `${amount} ${currency}` }),
      ...(undoes !== undefined && { undoes }),
    };
  } catch (error) {
    if (!(error instanceof StripeError)) throw error;
    const { status, fields, keepsKey } = error;
    return { result: status === 402 ? "declined" : "refused", reply: jsonReply(status, { error: fields }), keepsKey };
  }
}

function errorReply(problem: Problem, noun: string | null, message = PROBLEMS[problem][1]): Reply {
  const [status] = PROBLEMS[problem];
  switch (problem) {
    case "declined":
      if (usesCard(noun)) return jsonReply(status, { error: cardError(GENERIC_DECLINE).fields });
      return jsonReply(400, { error: { type: "invalid_request_error", message } });
    case "mismatch":
      return jsonReply(400, { error: { type: "idempotency_error", message } });
    case "in-flight":
      return jsonReply(status, { error: { type: "idempotency_error", code: "idempotency_key_in_use", message } });
    case "invalid":
    case "long-key":
    case "unmodelled":
    case "undeclared":
      return jsonReply(status, { error: { type: "invalid_request_error", message } });
    // https://docs.stripe.com/rate-limits
    case "throttled":
      return jsonReply(status, { error: { type: "invalid_request_error", code: "rate_limit", message } });
    case "busy":
    case "unavailable":
      return jsonReply(status, { error: { type: "api_error", message } });
    case "fatal": {
      const reply = errorReply("unavailable", noun);
      return { ...reply, headers: { ...reply.headers, "stripe-should-retry": "false" } };
    }
  }
}
