/**
 * The settings that a replay needs to get the same plans from the seed: the target, the size, and the timeout. The run
 * stores them in its report, where `idemproof again` reads them. Credentials are not stored, so the user must pass
 * them again.
 */

import { createHash } from "node:crypto";
import { z } from "zod";
import { redacted, secretsOf } from "../target/secrets.ts";
import type { DescribedTarget, Target } from "../target/target.ts";
import { loadLimitsSchema, sizingSchema, speedSchema } from "./load.ts";

const source = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("file"),
    /** The path as the user typed it, relative to the folder of the run. Null stands for the reference. */
    path: z.string().nullable(),
    rateLimit: z.string().optional(),
  }),
  z.strictObject({
    kind: z.literal("direct"),
    urls: z.array(z.string()),
    request: z.string(),
    /** The body as the user typed it: text, or @file. */
    body: z.string().nullable(),
    success: z.array(z.string()).nullable(),
    outcome: z.array(z.string()),
    contract: z.string().nullable(),
    effects: z.string().optional(),
    responsesOnly: z.literal(true).optional(),
    rateLimit: z.string().optional(),
    maxObjects: z.int().optional(),
    volatile: z.array(z.string()).optional(),
    /** The options of `--curl` for TLS, proxies, and redirects, without their passwords. */
    connection: z.array(z.strictObject({ name: z.string(), value: z.string() })).optional(),
    /** The request carries its key somewhere other than where the contract says. */
    placesKey: z.literal(true).optional(),
    /** The `--header` value that carries the key, if the key is in a custom header. */
    keyHeader: z.string().optional(),
    /** Names of the caller's headers. Their values are secrets. */
    headers: z.array(z.string()),
    /** Names of the headers in `--other-user`. */
    otherUser: z.array(z.string()).optional(),
    /** Names of the headers in `--other-credential`. */
    otherCredential: z.array(z.string()).optional(),
    otherRequest: z.string().optional(),
    invalid: z.string().optional(),
    otherQuery: z.string().optional(),
    /** The options that were not stored, because their values contain a secret. */
    withheld: z.array(z.enum(["url", "body"])),
  }),
]);

export const replaySettingsSchema = z.strictObject({
  source,
  /** A hash of the target's description. It detects changes, which would give different plans for the same seed. */
  digest: z.string(),
  size: z.strictObject({
    seed: z.int(),
    rounds: z.int(),
    samples: z.int(),
    concurrency: z.int(),
    takesTurns: z.boolean().optional(),
    ...loadLimitsSchema.shape,
  }),
  timeoutMs: z.int(),
  /** The measured speed of the service. It determined the sizes and the timeout, unless options set them. */
  speed: speedSchema.optional(),
  sizing: sizingSchema.optional(),
  /** The command that replays a violation of the run, without the violation's id at its end. */
  command: z.string(),
});

export type ReplaySettings = z.output<typeof replaySettingsSchema>;
export type Source = ReplaySettings["source"];
export type DirectSource = Extract<Source, { kind: "direct" }>;

/** True for `run --url` without `--contract`. */
export function hasDefaultContract(settings: ReplaySettings | null | undefined): boolean {
  return settings?.source.kind === "direct" && settings.source.contract === null;
}

/**
 * Hashes a target's description without default values, so that a later release can add settings. Ignores the target's
 * name, user secrets, the sandbox, known failures, and the URLs of a running service. Key order counts, because plans
 * visit users, operations, and fields in file order.
 */
export function digestOf({ file, written }: DescribedTarget): string {
  const places = { urls: amountOf(written["urls"]), http2: amountOf(written["http2"]) };
  return hashOf({ ...written, name: "", known: undefined, ...places }, file);
}

/** Whether the target's description is unchanged since the recorded run. */
export function isDescribedAsIn({ digest }: ReplaySettings, target: DescribedTarget): boolean {
  return digest === digestOf(target) || digest === digestOf(withoutLevels(target));
}

/** Removes `contract.levels`. Levels do not affect plans, so the user may add them after the run. */
function withoutLevels(target: DescribedTarget): DescribedTarget {
  const { contract } = target.written;
  if (typeof contract !== "object") return target;
  return { ...target, written: { ...target.written, contract: { ...contract, levels: undefined } } };
}

/** Replaces a list of URLs by its length. Plans depend on the number of replicas, not on their addresses. */
function amountOf(urls: unknown): unknown {
  return Array.isArray(urls) ? urls.length : urls;
}

function hashOf(given: Readonly<Record<string, unknown>>, file: Target["file"]): string {
  const { start } = given;
  const description = typeof start === "object" ? { ...given, start: { ...start, sandbox: undefined } } : given;
  return createHash("sha256")
    .update(redacted(JSON.stringify(description), secretsOf(file)))
    .digest("hex");
}
