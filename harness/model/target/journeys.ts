/** `journeys` in a target file: the team's own tests, which each run records. */

import { z } from "zod";
import type { Contract } from "./contract.ts";
import { ROUTE_ANSWERS, SCOPED_ANSWER, SCOPED_EXAMPLES } from "./route-answer.ts";
import type { SavedState } from "./saved-state.ts";
import { field, pointer, text } from "./schema-text.ts";
import type { SavedUnreached } from "./service-routes.ts";
import { setupRequest } from "./setup.ts";
import { signSchema } from "./signature.ts";

/** What the same request does when it comes a second time. */
const REPEAT_EFFECTS = ["same-response", "changes-nothing", "refused", "server-error", "runs-again"] as const;
export type RepeatEffect = (typeof REPEAT_EFFECTS)[number];

/** A replay that also has the status of the first response. `same response` says nothing about the status. */
export const SAME_STATUS = "same-response-and-status";
/** What a snapshot can say about a repeat. */
export const SAVED_REPEATS = [SAME_STATUS, ...REPEAT_EFFECTS] as const;
export type SavedRepeat = (typeof SAVED_REPEATS)[number];

export function effectOfSaved(saved: SavedRepeat): RepeatEffect {
  return saved === SAME_STATUS ? "same-response" : saved;
}

/**
 * Whether a duplicate is handled safely.
 * A server error does not count: it may be an accidental collision, and the next duplicate may run again.
 */
export function isSafeRepeat(effect: string | undefined): boolean {
  return effect !== "runs-again" && effect !== "server-error";
}

export const journey = z.strictObject({
  command: z
    .string()
    .min(1)
    .default("")
    .describe(
      "A test that sends HTTP requests to `$IDEMPROOF_URL`. It runs in the same folder and sandbox as the service, with the same variables",
    ),
  suite: z
    .string()
    .min(1)
    .optional()
    .describe(
      "Instead of `command`: a command for in-process tests, such as `pytest`. Idemproof records their requests, and sends them to the running service",
    ),
  file: z
    .union([z.string().min(1), z.array(z.string().min(1)).min(1)])
    .meta({ title: "a path, or a list of paths" })
    .optional()
    .describe(
      "Instead of `command`: a journey that `init` has saved, a HAR file, an `.http` file, or a Postman collection with its environment file. Paths are relative to the target file",
    ),
  urlVariable: text(/^[A-Za-z_]\w*$/, "the name of a variable, such as BASE_URL")
    .optional()
    .describe("The variable that gives your test the service's URL. Default: `IDEMPROOF_URL`"),
  port: z.int().min(1).max(65_535).optional().describe("The fixed port that your test calls"),
  timeoutMs: z
    .int()
    .min(1_000)
    .optional()
    .describe("Idemproof stops a test that sends no request for this long. Default: 60000, or 180000 for a suite"),
  fixedIds: z
    .boolean()
    .optional()
    .describe(
      "Set `true` if your test or service expects ids such as 1. With `false`, Idemproof gives each table a different first id. Default: `false`, and then `true` if the test fails or seems to use a hard-coded id",
    ),
  environments: z
    .int()
    .min(1)
    .max(16)
    .optional()
    .describe(
      "How many copies of the service run trials in parallel. Default: up to 8, as CPU and memory allow. Trials run one by one if the service has a fixed port, runs unsandboxed in your project folder, or has a store that Idemproof cannot restore",
    ),
  pauseMs: z
    .int()
    .min(0)
    .optional()
    .describe(
      "The longest pause of a request whose lease or lock a trial lets expire. Idemproof changes stored timestamps instead of waiting. 0 switches these trials off. Default: 600000",
    ),
  volatile: z
    .array(pointer)
    .optional()
    .describe("The fields in which a replay may differ from the first response, such as `/balance`"),
  retentionMs: z
    .int()
    .min(0)
    .optional()
    .describe(
      "How long the service must remember a key. Default: `contract.retentionMs`. If neither is set and the service may forget a key within ten minutes, the run asks",
    ),
  afterDecline: z
    .enum(["stored", "released"])
    .optional()
    .describe(
      "Whether the retry of a declined payment may succeed: `stored` forbids it, and `released` allows it. Default: `contract.stored.declined`",
    ),
  afterFailedJob: z
    .enum(["stored", "released"])
    .optional()
    .describe(
      "What a retry gets if the job behind a 202 failed permanently. `stored`: it may get that 202 again. `released`: it must do the work, or report the failure",
    ),
  sentBy: z
    .record(z.string(), z.enum(["provider", "scheduler", "client"]))
    .optional()
    .describe(
      "For each route: who sends its requests. A `provider` sends webhooks, which can repeat or arrive out of order. A `scheduler`, such as cron, sends its request again even after a success. Default: guessed from the request",
    ),
  deliveryFields: z
    .record(z.string(), z.array(z.string()))
    .optional()
    .describe(
      "For each route: the fields that change when a provider resends an event, such as `attempt`. The resent event must have no second effect",
    ),
  repeatedHeader: z
    .enum(["same-key", "allowed"])
    .optional()
    .describe(
      "For a retry with the idempotency header twice. `same-key`: the service must replay or refuse it. `allowed`: it may take effect again. Default: `allowed`, with a note in the report",
    ),
  userHeaders: z
    .record(z.string(), z.boolean())
    .optional()
    .describe(
      "For each header: `true` if it identifies the user, as in `{ x-tenant: true }`. One user must never get another user's replay. Default: detected",
    ),
  differentRequest: z
    .record(z.string(), z.enum(["runs", "ignored", "refused"]))
    .optional()
    .describe(
      "For each route: whether the service may treat a request with a changed field as a retry. `runs`: no, it must execute or refuse the request. `ignored`: yes, unless the request has an explicit idempotency key. `refused`: like `runs`, for a service that refuses with a 2xx, such as `{ status: mismatch }`",
    ),
  secondUse: z
    .record(z.string(), z.enum(["once", "allowed"]))
    .optional()
    .describe(
      "For each route: whether a finished action may happen again, such as a second payment of a paid order. The second request has a new key, event id, user, or route, or it comes after the object was reopened or has expired. `once` forbids the second effect, and `allowed` accepts it",
    ),
  equalEffects: z
    .record(z.string(), z.enum(["once", "allowed"]))
    .optional()
    .describe(
      "For each route: whether one request may have the same effect twice, such as two equal mails. `once` forbids that, and `allowed` accepts it",
    ),
  afterUndo: z
    .record(z.string(), z.enum(["runs", "ignored"]))
    .optional()
    .describe(
      "For each route: whether the service may ignore a request that repeats an undone action, as when a user pauses a subscription, resumes it, and pauses it again, or one that comes after its object has expired. `runs`: no, it must execute or refuse the request. `ignored`: yes, it may return a success and do nothing",
    ),
  whileQueued: z
    .record(z.string(), z.enum(["runs", "ignored"]))
    .optional()
    .describe(
      "For each route: whether the service may ignore a request while an earlier one's job is unfinished. `runs`: no, it must execute or refuse the request. `ignored`: yes, it may merge the two requests",
    ),
  otherSender: z
    .record(z.string(), z.enum(["runs", "ignored"]))
    .optional()
    .describe(
      "For each route: whether the service may ignore an event whose id another sender has used. `runs`: no, it must execute or refuse the event. `ignored`: yes, it may drop the event",
    ),
  lostWebhook: z
    .record(z.string(), z.enum(["recovers", "waits"]))
    .optional()
    .describe(
      "For each route: what the service must do if a provider's webhook never arrives. `recovers`: within four hours, it must ask the provider for the result or stop waiting. `waits`: it may wait for ever. Default: `waits`, with a note in the report of a full run",
    ),
  jobs: z
    .array(z.string().trim().min(1))
    .optional()
    .describe(
      "Your cron commands, such as `python manage.py expire_orders`. Idemproof moves the timestamps in your test's rows back by an hour, a day, and 40 days, and runs each command. If the command then writes, Idemproof tests it like a route",
    ),
  staleRead: z
    .record(z.string(), z.enum(["refused", "allowed"]))
    .optional()
    .describe(
      "For each route: whether two users may get the same seat or number, after both have read that it is free. `refused`: only one may get it. `allowed`: both may. By default, the run asks about unclear cases",
    ),
  checksContract: z
    .boolean()
    .optional()
    .describe(
      "`false`: the run does not check `contract` on this journey. Harm, such as a duplicate effect, still fails the run",
    ),
  snapshot: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The path of the snapshot, which `init` and `run --update-routes` write. Default: `NAME.routes.yaml`, if it exists",
    ),
  routes: z
    .record(
      z.string(),
      z.union([
        z.enum(ROUTE_ANSWERS),
        text(SCOPED_ANSWER, `${[...ROUTE_ANSWERS, ...SCOPED_EXAMPLES].join(", ")}, or the like`),
      ]),
    )
    .optional()
    .describe(
      "For each route: what a repeated request may do. `once`: it must have no second effect. `once per user, code`: requests with the same user and `code` count as repeats. `once up to orders.total`: the amounts for one order must not add up to more than its total. `allowed`: it may take effect again. `untested`: the run skips the route",
    ),
});

export type JourneyFile = z.output<typeof journey> & {
  /** From the snapshot file, keyed by `plainRoute`: what a duplicate did for each use of the route. */
  readonly saved?: Readonly<Record<string, readonly SavedRepeat[]>>;
  /**
   * The routes that the snapshot file marks as `accepted`: the user accepts that the service executes a repeated
   * request again. Keyed by `plainRoute`.
   */
  readonly accepted?: Readonly<Record<string, true>>;
  /** From the snapshot file: the states of each object. */
  readonly states?: Readonly<Record<string, readonly SavedState[]>>;
  /** From the snapshot file: the tables and columns that count as logs. */
  readonly logs?: readonly string[];
  /** From the snapshot file of a test suite: the routes with a recorded request that is known to fail when replayed. */
  readonly notReplayed?: readonly string[];
  /** From the snapshot file: the writing routes that no test sends. */
  readonly unreached?: SavedUnreached;
};

/** The idempotency contract to check. Undefined if the target file names none, or turns it off for this journey. */
export function contractOfJourney(
  { contract, namesContract }: { readonly contract: Contract; readonly namesContract?: true },
  { checksContract = true }: JourneyFile,
): Contract | undefined {
  return checksContract && namesContract ? contract : undefined;
}

export function snapshotNameOf(name: string, { snapshot }: Pick<JourneyFile, "snapshot">): string {
  return snapshot ?? `${encodeURIComponent(name)}.routes.yaml`;
}

export function repeatInWords(effect: SavedRepeat): string {
  return effect.replaceAll("-", " ");
}

/** The value of a route's line in the snapshot, with one entry for each way in which the test uses the route. */
export function listInSnapshot(words: readonly string[]): string {
  return words.length === 1 ? words.join() : `[${words.join(", ")}]`;
}

/**
 * Whether a route has regressed: fewer of its requests handle a duplicate safely than before, and more execute it
 * again. Only counts are compared, because tests may add, remove, or reorder requests. An undefined entry was not
 * tested.
 */
export function lostSafety(was: readonly SavedRepeat[], now: readonly (SavedRepeat | undefined)[]): boolean {
  const again = (all: typeof now): number => all.filter((one) => one === "runs-again").length;
  return again(now) > again(was) && now.length - again(now) < was.filter(isSafeRepeat).length;
}

/** Normalises a route for comparison, because people write a parameter as `:orderId`, `{id}`, `<id>`, or `*`. */
export function plainRoute(route: string): string {
  return route
    .trim()
    .replace(/\s+/g, " ")
    .replace(/(?<=\/)(:\w+|\{\w+\}|<[\w:]+>|\*)/g, ":id")
    .replace(/\/$| #\d+$/, "")
    .toLowerCase();
}

const source = z.strictObject({ value: field.optional(), header: z.string().min(1).optional() });
const upload = z.strictObject({ field: z.string(), name: z.string(), type: z.string(), base64: z.base64() });

const savedStep = z.strictObject({
  request: setupRequest,
  /** The files to upload. If the list is present, even empty, the form is sent as multipart/form-data. */
  uploads: z.array(upload).optional(),
  /** When the request was recorded. On replay, its dates shift by the time that has passed since. */
  recordedAt: z
    .string()
    .refine(
      (one) => /^\d{4}-/.test(one) && !Number.isNaN(Date.parse(one)),
      "expected a time such as 2026-03-01T10:00:00Z",
    )
    .optional(),
  /** How to compute a fresh signature each time that the request is sent. */
  sign: signSchema.optional(),
  /** The number of the client that sends the request. Each client has its own cookies. Default: 1. */
  client: z.int().min(1).optional(),
  /** The expected status. Default: any success. */
  status: z.int().min(200).max(599).optional(),
  /** The path to which the response redirects, with `{id}` for each id. */
  redirect: z.string().min(1).optional(),
  /** The values of the response that later requests use as `${name}`. */
  take: z.record(z.string(), source).optional(),
});

/** Each request needs three checkpoints, so recording this many takes several minutes. */
export const REQUESTS_MAX = 10_000;

/** A `.journey.yaml` file: recorded requests whose ids and tokens come from earlier responses. */
export const savedJourney = z.strictObject({ steps: z.array(savedStep).min(1) });
export const SAVED_JOURNEY = /\.ya?ml$/i;

export type SavedStep = z.output<typeof savedStep>;
export type Upload = z.output<typeof upload>;

/** Reads the value of one route from a setting that maps routes to values. */
export function valueFor<Value>(route: string, setting: Readonly<Record<string, Value>> = {}): Value | undefined {
  return Object.entries(setting).find(([name]) => plainRoute(name) === plainRoute(route))?.[1];
}
