/** `dependencies` in a target file: the services that the target calls, and how Idemproof stands in for each. */
import { z } from "zod";
import { status } from "./contract.ts";
import { headers, json, pointer, route, text } from "./schema-text.ts";

export const PRESET_IDS = ["stripe", "smtp", "processor"] as const;

const response = z.strictObject({
  status: status.default(200).describe("The status of the response"),
  headers: headers.default({}).describe("Its headers"),
  body: json.optional().describe("JSON, or the whole body as text. ${id} becomes a new id for each effect"),
});

const keyPlace = z
  .union([
    z.strictObject({ header: z.string().min(1).describe("The header with the key") }),
    z.strictObject({ body: pointer.describe("The field of the JSON or form body with the key") }),
    z.strictObject({ query: z.string().min(1).describe("The query parameter with the key") }),
  ])
  .meta({ title: "a place such as { header: Idempotency-Key }, { body: /key }, or { query: key }" });

const dependency = z.strictObject({
  preset: z.enum(PRESET_IDS).optional().describe("A stand-in that Idemproof ships"),
  respond: z
    .record(route, response)
    .meta({ title: "a map of routes" })
    .optional()
    .describe("Fixed responses by route, such as `POST /send`. `*` matches any text. They win over a preset"),
  forward: z
    .url({ protocol: /^https?$/ })
    .meta({ title: "a URL such as http://127.0.0.1:4010" })
    .optional()
    .describe("Where all other calls go: your own mock or service. A host outside loopback needs `--allow-host`"),
  key: keyPlace
    .optional()
    .describe("Where a call has its idempotency key. Default: as in the preset, or else the dependency has no keys"),
  host: text(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, "a host name such as api.stripe.com, without scheme or port")
    .optional()
    .describe("For an SDK with a fixed address: calls to this host reach the stand-in through `HTTPS_PROXY`"),
  safe: z
    .array(route)
    .default([])
    .describe("Routes that are safe to repeat, such as `POST /search`. Their calls are not effects"),
  atMostOnce: z
    .boolean()
    .default(false)
    .describe("For a dependency without keys. `true`: a repeated call fails the run even after a fault"),
});

export const dependencies = z.record(z.string(), dependency).meta({ title: "a map of dependencies" });

export type DependencyFile = z.output<typeof dependency>;
export type KeyPlace = z.output<typeof keyPlace>;
export type PresetId = (typeof PRESET_IDS)[number];
