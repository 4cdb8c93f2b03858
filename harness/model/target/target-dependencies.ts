/** `dependencies` in a target file: the services that the target calls, and how Idemproof mocks each. */
import { z } from "zod";
import { status } from "./contract.ts";
import { calledRoute, headers, json, jsonObject, path, pointer, route, text } from "./schema-text.ts";

export const PRESET_IDS = ["stripe", "smtp", "processor"] as const;
/**
 * How long a change stays invisible to searches. Stripe documents "under 1 minute" (https://docs.stripe.com/search).
 */
export const SEARCH_LAG_MS = 60_000;

/** Only the port of `forward` may be a placeholder, so that the host is known before the run starts. */
const SHARED_PORT = /(?<=^https?:\/\/[^/?#]+:)\$\{(sharedPort\.\w+)\}(?=\/|$)/;
const FORWARD = "a URL such as http://127.0.0.1:4010 or http://127.0.0.1:${sharedPort.mock}";

/** The placeholder body that `init` writes for a mock response if it does not know the real one. */
export const GUESSED_BODY = { id: "${id}" };
/** Where `init` expects the idempotency key of a call. */
export const GUESSED_KEY = { header: "Idempotency-Key" };

const reply = z.strictObject({
  status: status.default(200).describe("The response's status"),
  headers: headers.default({}).describe("The response's headers"),
  body: json.optional().describe("JSON, or the whole body as text. ${id} becomes a new id for each executed call"),
});

const response = reply.extend({
  finds: route
    .optional()
    .describe(
      "A route that creates objects, such as `POST /charges`. The mock searches those objects by the path or query of the call, and puts the results into `body`",
    ),
  notFound: reply
    .optional()
    .describe(
      "With `finds`: the response if no object matches. Default: an empty list if `body` has a list, and otherwise 404",
    ),
});

const keyPlace = z
  .union([
    z.strictObject({ header: z.string().min(1).describe("The header with the key") }),
    z.strictObject({ body: pointer.describe("The field of the JSON or form body with the key") }),
    z.strictObject({ query: z.string().min(1).describe("The query parameter with the key") }),
  ])
  .meta({ title: "a place such as { header: Idempotency-Key }, { body: /key }, or { query: key }" });

/** The event types that the Stripe mock sends. */
export const STRIPE_EVENTS = Object.entries({
  payment_intent: "created requires_action amount_capturable_updated succeeded payment_failed canceled",
  charge: "succeeded failed captured refunded updated",
  refund: "created updated",
  transfer: "created updated reversed",
  customer: "created updated",
  "checkout.session": "completed expired",
  "customer.subscription": "created updated deleted",
  invoice: "created finalized paid payment_succeeded payment_failed payment_action_required",
}).flatMap(([kind, names]) => names.split(" ").map((name) => `${kind}.${name}`));

const webhook = z
  .strictObject({
    route: text(/^POST \/[!-~]*$/, "POST and a path of the service, such as POST /webhooks/stripe").describe(
      "Where the service receives Stripe's events",
    ),
    secret: z.string().min(1).describe("The signing secret of that endpoint. It appears in no output"),
    events: z
      .array(text(/^[a-z_]+(\.[a-z_]+)+$/, "an event type such as invoice.paid"))
      .min(1)
      .optional()
      .describe("The subscribed event types. Default: all"),
    customerPays: z
      .boolean()
      .default(true)
      .describe(
        "Unless this is `false`, a simulated customer pays each Checkout Session and payment intent that the service creates",
      ),
    return: z
      .strictObject({
        method: z.enum(["GET", "POST", "PUT", "PATCH"]).default("GET").describe("The HTTP method"),
        path: path.describe("The request's path"),
        body: jsonObject.optional().describe("The JSON body"),
      })
      .optional()
      .describe(
        "The request with which the customer's browser returns after paying. It can contain {CHECKOUT_SESSION_ID} and {PAYMENT_INTENT_ID}. Default: a GET of `success_url`",
      ),
  })
  .meta({ title: "a map with route and secret" });

const dependency = z.strictObject({
  preset: z.enum(PRESET_IDS).optional().describe("A built-in mock"),
  respond: z
    .record(route, response)
    .meta({ title: "a map of routes" })
    .optional()
    .describe("Fixed responses by route, such as `POST /send`. `*` matches any text. They override a preset"),
  openapi: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The provider's OpenAPI document, relative to the target file. Each route returns its first documented success, unless `respond` overrides it",
    ),
  forward: z
    .string()
    .refine((url) => isHttpUrl(forwardUrl(url)))
    .meta({ title: FORWARD })
    .optional()
    .describe(
      "Your own mock or service, which gets the calls that no other setting handles. Its port can be ${sharedPort.NAME}. A remote host needs `--allow-host`",
    ),
  key: keyPlace
    .optional()
    .describe("Where a call has its idempotency key. Default: where the preset expects it, or else no key"),
  keyConfirmed: z
    .boolean()
    .optional()
    .describe(
      "`false`: it is only a guess that the provider honours keys, so the run asks you if the mock drops a repeated call. Default: `false` for a key that comes from `openapi`, and otherwise `true`",
    ),
  ignoresKeys: z
    .boolean()
    .optional()
    .describe(
      "Only without `preset`. `true`: the mock executes every call, even one with a used key. If your service sends an idempotency key, and you set neither `ignoresKeys` nor `key`, the run asks which one applies",
    ),
  host: text(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, "a host name such as api.stripe.com, without scheme or port")
    .optional()
    .describe("For an SDK with a fixed address: calls to this host reach the mock through `HTTPS_PROXY`"),
  safe: z
    .array(route)
    .default([])
    .describe("Routes that are safe to repeat, such as `POST /search`. Their calls are not effects"),
  atMostOnce: z
    .boolean()
    .optional()
    .describe(
      "For a provider without idempotency keys. `true`: a repeated call fails the run, even after a fault. `false`: a call may repeat after a fault. If unset, the run asks when a job repeats a call",
    ),
  required: z
    .array(calledRoute)
    .optional()
    .describe(
      "The calls that must not be lost. The run fails if a request normally makes such a call, but succeeds without it. Default: calls that move money",
    ),
  optional: z.array(calledRoute).optional().describe("Calls that a successful request may omit"),
  undoes: z
    .array(calledRoute)
    .optional()
    .describe("Calls that undo a payment, besides those that are named like a refund"),
  varyingAmounts: z
    .array(route)
    .optional()
    .describe("Routes whose amount may differ between two equal requests, such as a charge with a changing price"),
  searchLagMs: z
    .int()
    .min(0)
    .optional()
    .describe(`For the preset stripe: how long a change takes to reach search results. Default: ${SEARCH_LAG_MS}`),
  oneAccount: z
    .boolean()
    .optional()
    .describe(
      "For the preset stripe. `true`: all API keys belong to one account. Default: each API key has its own account",
    ),
  ignoredParameters: z
    .array(z.string().min(1))
    .optional()
    .describe(
      "Request parameters that the mock ignores. Otherwise the preset stripe refuses an unknown parameter, and a route with `finds` uses each as a search filter. Write `[]` if the run asks, and all parameters are filters",
    ),
  webhook: webhook
    .optional()
    .describe("For the preset stripe: your service's endpoint, to which the mock sends signed events"),
  starttls: z
    .boolean()
    .optional()
    .describe("For the preset smtp. `true`: the mock offers STARTTLS, and the service trusts its certificate"),
});

export const dependencies = z.record(z.string(), dependency).meta({ title: "a map of dependencies" });

/** Extracts the port placeholder from a `forward` URL, such as `sharedPort.mock`. */
export function sharedPortIn(forward: string): string | undefined {
  return SHARED_PORT.exec(forward)?.[1];
}

/** Fills in the port placeholder. Without `ports`, the port is 0 and only the host is meaningful. */
export function forwardUrl(forward: string, ports: Readonly<Record<string, string>> = {}): string {
  return forward.replace(SHARED_PORT, (_, name: string) => ports[name] ?? "0");
}

function isHttpUrl(url: string): boolean {
  return URL.canParse(url) && /^https?:$/.test(new URL(url).protocol) && !url.includes("${sharedPort");
}

/** Whether the mock uses TLS. The target's processes must then trust the test certificate authority. */
export function usesTls({ host, starttls }: DependencyFile): boolean {
  return host !== undefined || starttls === true;
}

export function webhooksOf(file: { readonly dependencies?: Dependencies | undefined }): readonly Webhook[] {
  return Object.values(file.dependencies ?? {}).flatMap((one) => one.webhook ?? []);
}

export interface DocumentedRoute {
  readonly method: string;
  /** The path, with `{name}` for parameters. */
  readonly path: string;
  /** The base path of the OpenAPI document's server. A call may omit it. */
  readonly base: string;
  readonly status: number;
  readonly type: string;
  readonly body: unknown;
}

type Dependencies = z.output<typeof dependencies>;
/**
 * The settings of one dependency. `documented` has the routes of its OpenAPI document, which is read when an
 * environment starts.
 */
export type DependencyFile = z.output<typeof dependency> & { readonly documented?: readonly DocumentedRoute[] };
export type Webhook = z.output<typeof webhook>;
export type KeyPlace = z.output<typeof keyPlace>;
export type PresetId = (typeof PRESET_IDS)[number];

export interface FixedReply extends Omit<z.output<typeof reply>, "body"> {
  readonly body?: unknown;
}

export interface FixedResponse extends FixedReply {
  readonly finds?: string | undefined;
  readonly notFound?: FixedReply | undefined;
}

/**
 * Where the dependency's calls carry their idempotency key. Undefined if none is declared, or if the dependency ignores
 * keys.
 */
export function declaredKeyOf({ key, ignoresKeys, preset }: DependencyFile): KeyPlace | undefined {
  return ignoresKeys && preset === undefined ? undefined : key;
}

/** Removes default values from a response, so that it looks as a user would write it. */
export function withoutDefaults({ finds, status, headers, body, notFound }: FixedResponse): object {
  return {
    finds,
    ...(status !== 200 && { status }),
    ...(Object.keys(headers).length > 0 && { headers }),
    body,
    notFound: notFound && withoutDefaults(notFound),
  };
}
