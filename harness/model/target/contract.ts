/**
 * A contract lists what an API promises about its idempotency keys. APIs differ, so each promise is a set of allowed
 * responses. If an API's documentation says nothing, the promise is `undocumented`: the behaviour is recorded, but
 * never fails a run.
 *
 * The descriptions are published: `docs/reference/contracts.md` and editors show them.
 */

import { z } from "zod";
import { fieldIn } from "../../core/field.ts";
import { isMap } from "../../core/json.ts";
import { innerErrorOf } from "./inner-error.ts";
import type { Responded } from "./operation.ts";
import { field } from "./schema-text.ts";

const undocumented = z.literal("undocumented");

export const status = z.int().min(100).max(599).meta({ title: "a status from 100 to 599" });

/** A status together with an error code in the body, for APIs that give one status several meanings. */
const coded = z.strictObject({
  status,
  pointer: field.optional().describe("JSON pointer or pattern of the value that tells this response from others"),
  value: z
    .union([z.string(), z.number().transform(String), z.boolean().transform(String)])
    .optional()
    .describe("That value, such as an error code. Without it any value will do"),
});

/** One allowed response. */
const response = z.union([status.transform((status) => ({ status })), coded]);
/** A list of allowed responses in which a bare status stays a number, because histories store it that way. */
export const statuses = z
  .array(z.union([status, coded]).meta({ title: "a status from 100 to 599" }))
  .meta({ title: "a list of statuses" });
export const answers = z.array(response).min(1).meta({ title: "a list of responses such as [409]" });

/** How the service treats a key that is reused by another user, on another endpoint, or with another query. */
const treatment = z.union([
  undocumented,
  z
    .array(z.enum(["separate", "mismatch", "shared"]))
    .min(1)
    .meta({ title: "a list with any of separate, mismatch, shared" }),
]);

/** Whether the service stores an error response under its key, or releases the key for a retry. */
const storage = z.union([
  undocumented,
  z
    .array(z.enum(["stored", "released"]))
    .min(1)
    .meta({ title: "a list with any of stored, released" }),
]);

const milliseconds = z.union([undocumented, z.int().min(1).meta({ title: "a whole number of milliseconds" })]);
const headerNames = z.array(z.string()).meta({ title: "a list of header names" });

export const LEVELS = ["must", "should", "info"] as const;

const key = z
  .strictObject({
    placement: z
      .union([
        z.strictObject({
          header: z.string().regex(/^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/, "a header name"),
          quoted: z
            .boolean()
            .optional()
            .describe("The key stands in quotes, as a string of a structured field (RFC 9651) does"),
        }),
        z.strictObject({ body: field }),
        z.strictObject({ path: z.literal("${key}") }),
      ])
      .describe(
        "Where the client puts the key: in a `header`, in a `body` field, or in the `path`, as in `PUT /orders/${key}`. For a key in the path, write `path: ${key}`. `quoted: true` puts quotes around the key in the header, as in the IETF draft",
      ),
    maxLength: z
      .union([undocumented, z.int().min(1).meta({ title: "a number of characters" })])
      .describe("The longest key that the service accepts"),
    missing: z
      .union([undocumented, z.literal("executes"), answers])
      .describe("The response to a request without a key. `executes`: the service executes it without protection"),
    malformed: z
      .union([undocumented, answers])
      .describe("The response to a key that is empty, too long, or outside `key.format`"),
    caseSensitive: z
      .union([undocumented, z.literal(true)])
      .describe("`true`: keys that differ only in upper and lower case are two keys"),
    format: z.enum(["visible-ascii", "uuid"]).describe("The format of a valid key"),
  })
  .describe("How a request carries its key, and which keys the service accepts.");

const replay = z
  .strictObject({
    body: z
      .enum(["verbatim", "current-state"])
      .describe(
        "`verbatim`: a replay has the same bytes as the first response. `current-state`: a replay may show newer data, so Idemproof compares at most the ids in the two bodies",
      ),
    statuses: statuses.describe(
      "The statuses that a replay may have, besides the status of the first response. A 4xx can have many causes, so list it together with its error code, as in `{ status: 409, pointer: /code, value: already_done }`",
    ),
    volatile: z
      .array(z.string().regex(/^\//, "a JSON pointer such as /trace_id"))
      .optional()
      .describe("Fields of the body that may differ in each replay, such as `/trace_id`. They are never compared"),
    headers: headerNames.describe("Headers of the first response that every replay repeats"),
    marker: z
      .union([z.null(), z.strictObject({ header: z.string(), value: z.string() })])
      .describe("The header that marks a response as a replay, or `null` for none"),
  })
  .describe("What a retry gets after the first request has finished.");

const inFlight = z
  .strictObject({
    answers: z
      .union([undocumented, z.array(response).meta({ title: "a list of responses such as [409]" })])
      .describe(
        "The response to a duplicate while the first request is running. For an ambiguous status such as 400, add the error code. `[]`: the duplicate waits until the first request has finished",
      ),
    retryAfter: z
      .enum(["required", "optional"])
      .describe("Whether the response to a duplicate must have `Retry-After`"),
  })
  .describe("What a duplicate gets while the first request is running.");

const scope = z
  .strictObject({
    caller: treatment.describe("What happens if another user sends a used key"),
    endpoint: treatment.describe("What happens if a used key is sent to another operation"),
    query: treatment.describe("What happens if a used key is sent with another query string"),
  })
  .describe(
    "What happens if another user, route, or query reuses a key. `separate`: it counts as a new key. `mismatch`: the service refuses the request. `shared`: it counts as the same key as in the first request. If you list several values, each is allowed.",
  );

const stored = z
  .strictObject({
    validation: storage.describe("What a retry gets after the service refused the request as invalid"),
    failedBeforeEffect: storage.describe("What a retry gets after a 5xx that came before any effect"),
    declined: storage.describe(
      "What a retry gets after the payment provider declined the charge permanently. If your contract has a `stored` map without this key, the value is `undocumented`",
    ),
  })
  .describe(
    "What a retry gets after an error. `stored`: the same error again. `released`: the service executes the retry. If you list both values, each is allowed.",
  );

const promises = {
  key,
  scope,
  fingerprint: z
    .enum(["canonical", "raw", "none", "undocumented"])
    .describe(
      "How the service compares two payloads with the same key. `canonical`: by meaning, so JSON field order does not matter. `raw`: byte by byte. `none`: not at all",
    ),
  replay,
  inFlight,
  mismatch: z
    .union([undocumented, answers])
    .describe("The response to the same key with another payload, after the first request has finished"),
  mismatchInFlight: z
    .union([undocumented, answers])
    .describe("The response to the same key with another payload, while the first request is running"),
  stored,
  retentionMs: milliseconds.describe(
    "The minimum time for which the service remembers a key, counted from the first request",
  ),
  afterRetention: z
    .union([
      undocumented,
      z
        .array(z.enum(["new", "refused", "kept"]))
        .min(1)
        .meta({ title: "a list with any of new, refused, kept" }),
    ])
    .describe(
      "What a retry gets after the retention has ended. `new`: it executes as a new request. `refused`: an error. `kept`: the first response, until the cleanup deletes the key",
    ),
  leaseMs: milliseconds.describe(
    "The longest time that a crashed or stalled request may block its key. After that, a retry takes the key over",
  ),
  internalHeaders: headerNames.describe(
    "Headers that your idempotency code uses internally, such as `x-replayed` or `x-replay: force`. Idemproof adds these headers to requests, as an attacker could, and the service must ignore them",
  ),
  levels: z
    .record(z.string(), z.enum(LEVELS))
    .meta({ title: "a map of levels" })
    .describe(
      "Changes the level of a check to `must`, `should`, or `info`, as in `{ no-blind-reexecution: must }`. Only a violated `must` fails a run",
    ),
};

export const contractSchema = z.strictObject({
  id: z.string(),
  title: z.string(),
  source: z.string(),
  asOf: z.string(),
  ...promises,
  /** Observed, not promised: a concurrent duplicate gets this response, which has a success status. */
  stillProcessing: response.optional(),
  /**
   * Observed, not promised: the `compensated` requests get these refusals. They are final, although their status can
   * mean "retry later".
   */
  failuresByDesign: z.array(response).optional(),
});

export type Contract = z.output<typeof contractSchema>;
export type ResponsePattern = z.output<typeof response>;
export type Statuses = readonly (number | ResponsePattern)[];
export type Treatment = z.output<typeof treatment>;
export type Storage = z.output<typeof storage>;

/**
 * The `contract` of a target file: a profile, and the promises that differ from it.
 *
 * If a file sets any part of `stored`, `declined` defaults to `undocumented`. Keep this behaviour, so that existing
 * files get the same verdicts.
 */
export const contractOverridesSchema = z.strictObject({
  extends: z
    .string()
    .optional()
    .describe(
      "The profile that it starts from (`idemproof list contracts`). Default: `neutral`, which promises nothing",
    ),
  ...z.strictObject(promises).partial().shape,
  leaseMs: z
    .union([...milliseconds.options, z.literal("never")])
    .optional()
    .describe(
      `${promises.leaseMs.description}. \`never\`: nothing frees it but the expiry of its claim, if that has one`,
    ),
  key: partOf(key),
  scope: partOf(scope),
  replay: partOf(replay),
  inFlight: partOf(inFlight),
  stored: partOf(
    stored.extend({ declined: stored.shape.declined.default("undocumented") }).describe(stored.description ?? ""),
  ),
});

function partOf<Shape extends z.core.$ZodShape>(group: z.ZodObject<Shape, z.core.$strict>) {
  return group
    .partial()
    .optional()
    .describe(group.description ?? "");
}

export type ContractOverrides = z.output<typeof contractOverridesSchema>;

/**
 * Separates the profile from its overridden settings in a contract id. Reports and histories store these ids, so the
 * text must not change.
 */
const OWN_KEYS = " with its own ";

/** Splits a contract id into its profile and the keys that the target file overrides (`own`). */
export function partsOfContractId(id: string): { readonly profile: string; readonly own: readonly string[] } {
  const [profile = id, ...lists] = id.split(OWN_KEYS);
  return { profile, own: lists.flatMap((list) => list.split(", ")) };
}

/**
 * Applies the overrides to a contract profile. Nested groups such as `replay` are merged, and other values are
 * replaced.
 */
export function extendContract(profile: Contract, overrides: ContractOverrides): Contract {
  const { extends: _, ...rest } = overrides;
  const own = Object.keys(rest).filter((name) => rest[name as keyof typeof rest] !== undefined);
  const merged: Record<string, unknown> = { ...profile };
  if (own.length > 0) merged["id"] = profile.id + OWN_KEYS + own.join(", ");
  for (const [name, value] of Object.entries(rest)) {
    if (value === undefined) continue;
    const inherited = merged[name];
    merged[name] = isMap(value) && isMap(inherited) ? { ...inherited, ...value } : value;
  }
  // `never` is not a promise. The run stores it separately, as the user's answer.
  if (rest.leaseMs === "never") merged["leaseMs"] = "undocumented";
  return contractSchema.parse(merged);
}

/**
 * The lower-case names of the response headers that invariants read under this contract. Other headers can be
 * discarded.
 */
export function headersJudged({ replay: { headers, marker } }: Contract): readonly string[] {
  const named = [...headers, ...(marker === null ? [] : [marker.header]), "Retry-After"];
  return [...new Set(named.map((name) => name.toLowerCase()))];
}

/** Shortens a UUID to the contract's maximum key length. Some APIs accept only a UUID without dashes. */
export function fittedKey(uuid: string, { key: { maxLength } }: Contract): string {
  return maxLength === "undocumented" || uuid.length <= maxLength ? uuid : uuid.replaceAll("-", "").slice(0, maxLength);
}

export function isStillProcessing({ stillProcessing }: Contract, outcome: Responded): boolean {
  return stillProcessing !== undefined && matches(stillProcessing, outcome);
}

export function matchesAny(patterns: Statuses, outcome: Responded): boolean {
  for (const one of patterns)
    if (typeof one === "number" ? hasStatus(outcome, one) : matches(one, outcome)) return true;
  return false;
}

/** Whether the response matches one of the patterns that specify an error code. */
export function matchesByCode(patterns: Statuses | string, outcome: Responded): boolean {
  if (typeof patterns === "string") return false;
  return patterns.some(
    (one) => typeof one !== "number" && "pointer" in one && one.pointer !== undefined && matches(one, outcome),
  );
}

/**
 * Whether the response matches a promise. A match by status alone does not count if another promise names the
 * response's error code.
 */
export function matchesPromise(contract: Contract, promised: Statuses | "undocumented", outcome: Responded): boolean {
  if (promised === "undocumented" || !matchesAny(promised, outcome)) return false;
  const all = [contract.replay.statuses, contract.inFlight.answers, contract.mismatch];
  return matchesByCode(promised, outcome) || !all.some((other) => matchesByCode(other, outcome));
}

export function statusOf(pattern: Statuses[number]): number {
  return typeof pattern === "number" ? pattern : pattern.status;
}

export function matches(pattern: ResponsePattern, outcome: Responded): boolean {
  if (!hasStatus(outcome, pattern.status)) return false;
  if (!("pointer" in pattern) || pattern.pointer === undefined) return true;
  const found = fieldIn(outcome.body.text, pattern.pointer);
  return pattern.value === undefined ? found !== undefined : String(found) === pattern.value;
}

/** Whether the response has this status, either directly or as an equivalent error code inside a 200, as in GraphQL. */
function hasStatus(outcome: Responded, status: number): boolean {
  if (status === outcome.status) return !outcome.isThrottled;
  const inner = status < 400 ? null : innerErrorOf(outcome);
  return inner?.status === status && (inner.code !== null || outcome.learned !== undefined);
}

/** Formats the allowed responses for a message, such as `400 or 409 with /code "busy"`. */
export function patternsText(patterns: Statuses): string {
  return [...new Set(patterns.map(patternText))].join(" or ");
}

function patternText(pattern: Statuses[number]): string {
  if (typeof pattern === "number") return String(pattern);
  if (!("pointer" in pattern) || pattern.pointer === undefined) return String(pattern.status);
  const value = pattern.value === undefined ? "" : ` ${JSON.stringify(pattern.value)}`;
  return `${pattern.status} with ${pattern.pointer}${value}`;
}
