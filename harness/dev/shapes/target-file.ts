/**
 * Builds the target file of a generated service. Like the minimal file in the README, it has no effects query and no
 * list of tables.
 */
import { join } from "node:path";
import { stringify } from "yaml";
import { type Axes, axesInWords } from "./axes.ts";
import { keylessLines } from "./keyless-lines.ts";
import { RELATED_LINES, RETURN_PAGE } from "./related-lines.ts";
import { blueprintOf } from "./service/blueprint.ts";
import { SOLD_OUT } from "./service/parts/provider.ts";

const placeholder = (name: string): string => `\${${name}}`;

const DATABASES: Record<Axes["STORE"], string> = {
  postgres: placeholder("postgres"),
  mysql: placeholder("mysql"),
  sqlite: `${placeholder("scratch")}/app.db`,
};

/** The time until an interrupted task runs again. It covers the lease, the next poll, and a process restart. */
const COMES_BACK_MS = 3000;

const MADE = { status: 201, body: { id: placeholder("id") } };
const PROVIDER = {
  key: { header: "Idempotency-Key" },
  required: ["POST /charges"],
  respond: { "POST /charges": MADE, "POST /receipts": MADE, "POST /refunds": MADE },
};

/** `knows` returns whether the build under test accepts a key of the target file. */
export function targetFileOf(name: string, axes: Axes, tallyFolder: string, knows: (key: string) => boolean): string {
  const reference = placeholder("operation");
  const { resource } = blueprintOf(axes).shape;
  const isBeside = axes.WORKER === "beside";
  const hasProvider = axes.SECOND === "provider";
  const hasRedis = axes.SECOND.startsWith("redis") || ["cache", "rate-limit", "lock"].includes(axes.CLUTTER);
  const path = resource ? `${resource.path}/${placeholder("resource")}/${resource.action}` : "/orders";
  return stringify({
    name,
    start: {
      directory: join(import.meta.dirname, "service"),
      migrate: "node main.js migrate",
      command: "exec node main.js serve",
      beside: { tally: "exec node main.js settle", ...(isBeside && { worker: "exec node main.js work" }) },
      env: {
        AXES: axesInWords(axes),
        PORT: placeholder("port"),
        DATABASE: DATABASES[axes.STORE],
        ENVIRONMENT: placeholder("scratch"),
        TALLY: tallyFolder,
        ...(hasRedis && { REDIS: placeholder("redis") }),
        ...(axes.SECOND === "database" && { BOOKS: placeholder("postgres.books") }),
        ...(hasProvider && { PROVIDER: placeholder("dependency.pay") }),
      },
      ready: "GET /health",
      // The service writes its tally outside the run's folders, and a copy would hold the whole repository.
      sandbox: false,
    },
    ...(hasProvider && { dependencies: { pay: PROVIDER } }),
    callers: {
      alice: { headers: { authorization: "Bearer alice-token" } },
      bob: { headers: { authorization: "Bearer bob-token" } },
    },
    operations: {
      [resource?.action ?? "create-order"]: {
        ...(resource && {
          setup: { resource: { request: { path: resource.path, body: { reference } }, value: "/id" } },
        }),
        request: { method: "POST", path, body: { amount: 1999, currency: "usd", reference } },
        success: [201, 204],
        outcome: ["/amount"],
        ...(hasProvider && { compensated: SOLD_OUT }),
      },
      ...(axes.RELATED && { "return-page": RETURN_PAGE }),
    },
    ...(axes.RELATED && RELATED_LINES),
    ...(axes.KEYLESS && keylessLines(axes)),
    // `leaseMs: "never"` is how the service's author would answer the question whether claims expire.
    contract: axes.DEFECT === "claim-for-ever" ? { extends: "neutral", leaseMs: "never" } : "neutral",
    ...(axes.WORKER !== "none" &&
      knows("comesBackMs") && { work: { comesBackMs: COMES_BACK_MS, ...(isBeside && { several: ["worker"] }) } }),
    ...(knows("undecided") && { tables: { undecided: "inconclusive" } }),
  });
}
