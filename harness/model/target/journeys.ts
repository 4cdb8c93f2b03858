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
export const REPEAT_EFFECTS = ["same-response", "changes-nothing", "refused", "server-error", "runs-again"] as const;
export type RepeatEffect = (typeof REPEAT_EFFECTS)[number];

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
      "A test that sends HTTP requests to `$IDEMPROOF_URL`. It runs in the folder and the sandbox of the service, with its variables",
    ),
  suite: z
    .string()
    .min(1)
    .optional()
    .describe(
      "Instead of `command`: tests that call the application in their own process, such as `pytest` or `npm test`. A run sends their requests to the real service",
    ),
  file: z
    .union([z.string().min(1), z.array(z.string().min(1)).min(1)])
    .meta({ title: "a path, or a list of paths" })
    .optional()
    .describe(
      "Instead of `command`: a journey that `init` has saved, a HAR file, an `.http` file, or a Postman collection with its environment. Paths start at the target file",
    ),
  urlVariable: text(/^[A-Za-z_]\w*$/, "the name of a variable, such as BASE_URL")
    .optional()
    .describe("The variable from which your test reads the URL of the service, if that is not `IDEMPROOF_URL`"),
  port: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe("The port to which your test sends its requests, if that port is fixed"),
  timeoutMs: z
    .int()
    .min(1_000)
    .optional()
    .describe(
      "For how long the test may send no request before it counts as hanging. Default: 60000, and 180000 for a suite",
    ),
  fixedIds: z
    .boolean()
    .optional()
    .describe(
      "`true`: the test or the service expects ids such as 1, so the sequences stay as they are. `false`: each table counts from a number of its own. Default: `false`, and a second recording with `true` if the test fails or seems to miss a row",
    ),
  environments: z
    .int()
    .min(1)
    .max(16)
    .optional()
    .describe(
      "How many copies of the service share the trials. Default: more while cores are idle and memory is free, up to 8. A service with a fixed port, no sandbox copy, or a store that cannot be restored gets one",
    ),
  pauseMs: z
    .int()
    .min(0)
    .optional()
    .describe(
      "How long a trial simulates a stall of the process that holds a lease or a lock. A shorter lease expires meanwhile, so a duplicate can take over. 0 switches these trials off. Default: 600000",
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
      "For how long the service must remember a key. Default: `contract.retentionMs`. Without both, the run asks about a key that is forgotten within ten minutes",
    ),
  afterDecline: z
    .enum(["stored", "released"])
    .optional()
    .describe(
      "`stored`: a retry of a declined payment must not succeed. `released`: it may. Default: `contract.stored.declined`",
    ),
  afterFailedJob: z
    .enum(["stored", "released"])
    .optional()
    .describe(
      "What a retry may get if the request got a 202 and its job has failed for good. `stored`: a retry may get that 202 again. `released`: it must do the work, or report the failure",
    ),
  sentBy: z
    .record(z.string(), z.enum(["provider", "scheduler", "client"]))
    .optional()
    .describe(
      "For each route: who sends its requests. A `provider` delivers events again and in any order. A `scheduler` sends its request again even after a success. Default: guessed from the request",
    ),
  deliveryFields: z
    .record(z.string(), z.array(z.string()))
    .optional()
    .describe(
      "For each route: the counters, times, and flags that change when an event is delivered again. Such a delivery must not run again",
    ),
  repeatedHeader: z
    .enum(["same-key", "allowed"])
    .optional()
    .describe(
      "What a retry may do that has the header of its key twice. `same-key`: it must be replayed or refused. `allowed`: it may run again. Default: it may, and the scorecard says so",
    ),
  userHeaders: z
    .record(z.string(), z.boolean())
    .optional()
    .describe(
      "For each header: whether it says which user sends a request. Another user must not get the replay of a used key. Default: known by its name, or by a 401 for another value",
    ),
  differentRequest: z
    .record(z.string(), z.enum(["runs", "ignored", "refused"]))
    .optional()
    .describe(
      "For each route: what may happen to a second request that differs in a field, and has no key or only a measured one. `runs`: it must run or be refused. `ignored`: it may get the first result. `refused`: as `runs`, but under any used key, a 2xx that differs from a replay counts as a refusal",
    ),
  secondUse: z
    .record(z.string(), z.enum(["once", "allowed"]))
    .optional()
    .describe(
      "For each route: whether a new key, event id, user, or route may book an object again that the request has finished. `once`: it must not. `allowed`: it may",
    ),
  equalEffects: z
    .record(z.string(), z.enum(["once", "allowed"]))
    .optional()
    .describe(
      "For each route: whether one request may make equal calls or bookings, or repeat those of an earlier step. `once`: it must not. `allowed`: it may",
    ),
  afterUndo: z
    .record(z.string(), z.enum(["runs", "ignored"]))
    .optional()
    .describe(
      "For each route: what may happen to a new request after another request has undone the first one. `runs`: it must take effect or be refused. `ignored`: it may get a success without an effect",
    ),
  whileQueued: z
    .record(z.string(), z.enum(["runs", "ignored"]))
    .optional()
    .describe(
      "For each route: what may happen to a new request that arrives before the job of an earlier one has ended. `runs`: it must have its own effect, or be refused. `ignored`: the two may be merged",
    ),
  otherSender: z
    .record(z.string(), z.enum(["runs", "ignored"]))
    .optional()
    .describe(
      "For each route: what may happen to an event with an id that another sender has used. `runs`: it must run or be refused. `ignored`: it may count as a repeat",
    ),
  lostWebhook: z
    .record(z.string(), z.enum(["recovers", "waits"]))
    .optional()
    .describe(
      "For each route: what must happen if the webhook about its call never arrives. `recovers`: the service must ask the provider, or end the wait, within four hours. `waits`: it may keep waiting. Default: it may, and a full run says so",
    ),
  jobs: z
    .array(z.string().trim().min(1))
    .optional()
    .describe(
      "The commands that a scheduler runs, such as `python manage.py expire_orders`. Each runs after an hour, a day, and 40 days have passed in the rows of the test, and gets trials if it then writes",
    ),
  staleRead: z
    .record(z.string(), z.enum(["refused", "allowed"]))
    .optional()
    .describe(
      "For each route: what must happen if another customer has taken the place or the number that an earlier request offered. `refused`: only one may get it. `allowed`: both may. Default: refused",
    ),
  checksContract: z
    .boolean()
    .optional()
    .describe("`false`: `contract` does not apply to the routes of this journey, so only harm fails them"),
  snapshot: z
    .string()
    .min(1)
    .optional()
    .describe(
      "The file that says what a repeat does on each route. `init` and `run --update-routes` write it. Default: `NAME.routes.yaml`, if it exists",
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
      "What a repeated request may do on each route. `once`: a repeat must not run again. `once per :id` or `once per user, code`: nor must a request that agrees in these parts. `once up to orders.total`: the bookings on one object must not exceed that column. `allowed`: a repeat may run again. `untested`: the run leaves the route out",
    ),
});

export type JourneyFile = z.output<typeof journey> & {
  /** From the snapshot file, keyed by `plainRoute`: what a duplicate did for each use of the route. */
  readonly saved?: Readonly<Record<string, readonly RepeatEffect[]>>;
  /** From the snapshot file, keyed by `plainRoute`: the routes that have `accepted` in place of `runs again`. */
  readonly accepted?: Readonly<Record<string, true>>;
  /** From the snapshot file: the states of each object. Earlier releases did not save them. */
  readonly states?: Readonly<Record<string, readonly SavedState[]>>;
  /** From the snapshot file: the tables and columns that count as logs. Earlier releases did not save them. */
  readonly logs?: readonly string[];
  /** From the snapshot file of a test suite: the routes with a recorded request that is known to fail when replayed. */
  readonly notReplayed?: readonly string[];
  /** From the snapshot file: the writing routes that no test sends. Earlier releases did not save them. */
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

export function repeatInWords(effect: RepeatEffect): string {
  return effect.replace("-", " ");
}

/**
 * Whether a route has regressed: fewer of its requests handle a duplicate safely than before, and more execute it
 * again. Only counts are compared, because tests may add, remove, or reorder requests. An undefined entry was not
 * tested.
 */
export function lostSafety(was: readonly RepeatEffect[], now: readonly (RepeatEffect | undefined)[]): boolean {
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

/** A `.journey.yaml` file: recorded requests whose ids and tokens come from earlier responses. */
export const savedJourney = z.strictObject({ steps: z.array(savedStep).min(1) });
export const SAVED_JOURNEY = /\.ya?ml$/i;

export type SavedStep = z.output<typeof savedStep>;
export type Upload = z.output<typeof upload>;

/** Reads the value of one route from a setting that maps routes to values. */
export function valueFor<Value>(route: string, setting: Readonly<Record<string, Value>> = {}): Value | undefined {
  return Object.entries(setting).find(([name]) => plainRoute(name) === plainRoute(route))?.[1];
}
