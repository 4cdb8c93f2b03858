/** Stripe's API v1, as far as payments need it: its routes, its form encoding, and its errors. */
import qs from "qs";
import { parseJson } from "../../../core/json.ts";
import { movesMoney } from "../../../model/run/outbound.ts";
import { jsonReply, type Reply } from "../../processor/processor-server.ts";
import { type Executed, type Handler, PROBLEMS, type Preset, type Problem } from "../preset.ts";
import { type Kind, type Made, type Params, StripeError, StripeObjects } from "./stripe-objects.ts";
import { StripePayments } from "./stripe-payments.ts";

const PATH = /^\/v1\/(payment_intent|charge|refund|customer)s(?:\/([^/]+)(?:\/(\w+))?)?\/?$/;

interface Action extends Pick<Handler, "noun" | "isGuarded"> {
  readonly run: () => Made;
}

export function stripePreset(): Preset {
  const objects = new StripeObjects();
  const payments = new StripePayments(objects);
  return {
    key: { header: "idempotency-key" },
    replayHeader: "idempotent-replayed",
    errorReply,
    forgetBefore: (time) => objects.forgetBefore(time),
    handlerFor({ method, path, query }, text) {
      const [, kind, id, verb] = PATH.exec(path) ?? [];
      if (kind === undefined) return null;
      const params: Params = Object(parseJson(text) ?? qs.parse(method === "POST" ? text : query.slice(1)));
      const part = id === undefined ? "" : id === "search" ? "/search" : "/{id}";
      const route = `${method} /v1/${kind}s${part}${verb === undefined ? "" : `/${verb}`}`;
      const action =
        writeOf(route, id ?? "", params, payments) ?? safeOf(route, kind as Kind, id ?? "", params, objects);
      return action && { ...action, route, execute: () => executed(action, params, objects) };
    },
  };
}

function writeOf(route: string, id: string, params: Params, payments: StripePayments): Action | null {
  switch (route) {
    case "POST /v1/payment_intents": {
      const noun = String(params["confirm"]) === "true" ? "charge" : "payment intent";
      return { noun, run: () => payments.createIntent(params) };
    }
    case "POST /v1/payment_intents/{id}/confirm":
      return { noun: "charge", isGuarded: true, run: () => payments.confirm(id, params) };
    case "POST /v1/payment_intents/{id}/capture":
      return { noun: "capture", isGuarded: true, run: () => payments.capture(id, params) };
    case "POST /v1/payment_intents/{id}/cancel":
      return { noun: "cancellation", isGuarded: true, run: () => payments.cancel(id) };
    case "POST /v1/charges":
      return { noun: "charge", run: () => payments.createCharge(params) };
    case "POST /v1/charges/{id}/capture":
      return { noun: "capture", isGuarded: true, run: () => payments.captureCharge(id, params) };
    case "POST /v1/refunds":
      // Without an amount it refunds all that is left.
      return { noun: "refund", isGuarded: params["amount"] === undefined, run: () => payments.refund(params) };
    case "POST /v1/customers":
      return { noun: "customer", run: () => payments.createCustomer(params) };
    default:
      return null;
  }
}

/** Reads, and updates that set the same values each time. */
function safeOf(route: string, kind: Kind, id: string, params: Params, objects: StripeObjects): Action | null {
  const run = {
    [`GET /v1/${kind}s`]: () => objects.list(kind, params),
    [`GET /v1/${kind}s/search`]: () => objects.search(kind, params),
    [`GET /v1/${kind}s/{id}`]: () => (kind === "customer" ? objects.adopt(kind, id) : objects.get(kind, id)),
    [`POST /v1/${kind}s/{id}`]: () => objects.update(objects.adopt(kind, id), params),
  }[route];
  return run === undefined ? null : { noun: null, run: () => ({ object: run() }) };
}

function executed({ run }: Action, params: Params, objects: StripeObjects): Executed {
  try {
    const { object, undoes } = run();
    const { id, amount, currency } = object;
    return {
      result: "executed",
      reply: jsonReply(200, objects.expanded(object, params)),
      ...(typeof id === "string" && { id }),
      ...(typeof amount === "number" && { amount: `${amount} ${currency}` }),
      ...(undoes !== undefined && { undoes }),
    };
  } catch (error) {
    if (!(error instanceof StripeError)) throw error;
    const { status, code, message } = error;
    if (status === 402) return { result: "declined", reply: errorReply("declined", "charge") };
    return { result: "refused", reply: jsonReply(status, { error: { type: "invalid_request_error", code, message } }) };
  }
}

function errorReply(problem: Problem, noun: string | null): Reply {
  const [status, message] = PROBLEMS[problem];
  switch (problem) {
    case "declined": {
      if (noun === "refund" || !movesMoney({ noun: noun ?? "" }))
        return jsonReply(400, { error: { type: "invalid_request_error", message } });
      const error = { type: "card_error", code: "card_declined", decline_code: "generic_decline" };
      return jsonReply(status, { error: { ...error, message: "Your card was declined." } });
    }
    case "mismatch":
      return jsonReply(400, { error: { type: "idempotency_error", message } });
    case "in-flight":
      return jsonReply(status, { error: { type: "idempotency_error", code: "idempotency_key_in_use", message } });
    case "undeclared":
      return jsonReply(status, { error: { type: "invalid_request_error", message } });
    case "unavailable":
      return jsonReply(status, { error: { type: "api_error", message } });
    case "fatal": {
      const reply = errorReply("unavailable", noun);
      return { ...reply, headers: { ...reply.headers, "stripe-should-retry": "false" } };
    }
  }
}
