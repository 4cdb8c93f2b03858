/**
 * The schema of target.yaml, which describes a target: an API under test. The bundled correct and broken services use
 * it too. A `title` completes the message "found …, expected …". Editors and `docs/reference/target-file.md` show the
 * descriptions.
 */

import { z } from "zod";
import { caller } from "./caller.ts";
import { type Contract, contractOverridesSchema } from "./contract.ts";
import { HARM_IDS, SITUATIONS } from "./harm.ts";
import { journey } from "./journeys.ts";
import { envelopeSetting } from "./refusals/setting.ts";
import { group } from "./related.ts";
import type { Remote } from "./remote.ts";
import { data, type Rows } from "./rows.ts";
import { field, route, text } from "./schema-text.ts";
import type { NewCalls, Since } from "./selection.ts";
import type { RoutesInCode } from "./service-routes.ts";
import { SIZE_NAMES } from "./size.ts";
import { delivery } from "./target-delivery.ts";
import { dependencies } from "./target-dependencies.ts";
import { groundTruthKeys } from "./target-ground-truth.ts";
import { operation, operationName, type variation } from "./target-operation.ts";
import { start, variables } from "./target-start.ts";
import { work } from "./target-work.ts";

const url = z.url({ protocol: /^https?$/ }).meta({ title: "a URL such as http://localhost:3000" });

const limit = z.strictObject({
  harm: z.enum(HARM_IDS).describe("What goes wrong for the client"),
  when: z.enum(SITUATIONS).describe("The only situation in which the run accepts this harm"),
  says: z.string().min(1).describe("A quotation from the documentation that admits the harm"),
  source: z.string().min(1).describe("Where `says` comes from, such as a URL"),
});

export const targetSchema = z
  .strictObject({
    name: text(
      /^[A-Za-z0-9][A-Za-z0-9._-]*$/,
      "a name of ASCII letters, digits, dots, dashes and underscores",
    ).describe("The service's name in reports"),
    versions: z
      .record(z.string().min(1), z.string().min(1))
      .optional()
      .describe('The exact versions under test, such as `{ idemkit: "1.0.2" }`. `idemproof matrix` shows them'),
    start: start.optional().describe("How Idemproof starts the service. Omit this if it already runs at `urls`"),
    processor: z
      .strictObject({
        honoursKeys: z
          .boolean()
          .default(true)
          .describe("`false`: the mock ignores idempotency keys and executes every call"),
      })
      .optional()
      .describe("Settings of the mock payment processor at ${processor}"),
    dependencies: dependencies
      .optional()
      .describe(
        "The APIs and mail servers that your service calls, by name. Idemproof mocks each at ${dependency.NAME}, and counts calls to it as effects",
      ),
    urls: z.array(url).min(1).optional().describe("Instead of `start`: the URL of each replica of a running service"),
    http2: z
      .union([z.literal("${http2Port}"), z.array(url).min(1)])
      .optional()
      .describe(
        "Where the service accepts HTTP/2 without an upgrade: ${http2Port} if Idemproof starts it, or else its URLs",
      ),
    arrival: z
      .strictObject({
        header: z.string().describe("The header that says when the request arrived"),
        answered: z.string().optional().describe("The header that says when the service responded"),
      })
      .optional()
      .describe(
        "Response headers with timestamps, in microseconds of a monotonic clock, so that reports show how close together concurrent requests arrived",
      ),
    callers: z
      .record(z.string(), caller)
      .meta({ minProperties: 1 })
      .default({ anyone: { headers: {} } })
      .describe(
        "The users who send requests. With two or more, a run checks that one user's idempotency key does not affect another user",
      ),
    journeys: z
      .record(z.string(), journey)
      .meta({ title: "a map of journeys", minProperties: 1 })
      .optional()
      .describe("Your tests, by name. A run records their requests, and tests each one that writes"),
    operations: z
      .record(z.string(), operation)
      .meta({ propertyNames: { type: "string", ...operationName }, minProperties: 1 })
      .default({})
      .describe("The requests to test, by name. Needed unless there are `journeys` or `deliveries`"),
    deliveries: z
      .record(z.string(), delivery)
      .meta({ propertyNames: { type: "string", ...operationName }, minProperties: 1 })
      .optional()
      .describe("The webhooks and queue messages that the service receives. Each must take effect once"),
    related: z
      .record(z.string(), group)
      .meta({ title: "a map of groups" })
      .optional()
      .describe("Groups, by name, of operations and deliveries that act on one object"),
    untested: z
      .array(route)
      .optional()
      .describe(
        "Writing routes that you leave untested on purpose, such as `[POST /refunds]`. The run does not ask about them",
      ),
    untestedCode: z
      .record(z.string(), z.string())
      .optional()
      .describe(
        "New code that may stay untested. A run with `--against` or `--since` names such code in a question. Copy each name here, with `accepted` or your reason as its value",
      ),
    data: data
      .optional()
      .describe(
        "Test data, whose columns fill `${row.name}` in requests. `load` uses the rows in turn, and other commands use only the first",
      ),
    contract: contractOverridesSchema
      .default({})
      .describe("What the service promises about its idempotency keys. Without it, a run judges only harm"),
    explore: z
      .strictObject({
        env: variables.describe("Variables added to `start.env`, for example to switch off background timers"),
      })
      .optional()
      .describe("Settings only for `idemproof explore`"),
    load: z
      .strictObject({
        env: variables
          .optional()
          .describe("Variables added to `start.env`, for example to keep keys as long as production does"),
        retentionMs: z
          .int()
          .positive()
          .optional()
          .describe("The retention during a load test, instead of `contract.retentionMs`"),
      })
      .optional()
      .describe(
        "Settings only for `idemproof load`. If your keys expire within seconds, keep them longer here, or one may expire while a request waits under overload",
      ),
    envelope: envelopeSetting.optional(),
    redact: z
      .array(field)
      .optional()
      .describe(
        "Fields with personal data, such as `[/card/number]`. Histories and reports show a hash instead of each value",
      ),
    limits: z
      .array(limit)
      .optional()
      .describe(
        "Weaknesses that the service's documentation admits, such as duplicates after a failover. They fail a run only with `--fail-on-limits`",
      ),
    known: z
      .union([z.string().min(1), z.array(z.string().min(1)).min(1)])
      .meta({ title: "a path or a list of paths" })
      .optional()
      .describe(
        "The files of accepted failures, relative to the target file. `run`, `check`, and `merge` then fail only for new failures. `idemproof accept` writes such a file",
      ),
    size: z
      .enum(SIZE_NAMES)
      .optional()
      .describe(
        "How many concurrent duplicates and keys a scenario uses. Default: chosen from the service's measured speed",
      ),
    work: work.optional().describe("Settings for background jobs and their workers"),
    patienceMs: z
      .int()
      .min(1_000)
      .max(600_000)
      .optional()
      .describe(
        "How long an idempotency key may block retries after a crash, unless `contract.leaseMs` is set. A longer block fails the run. Default: 10 minutes",
      ),
    ...groundTruthKeys,
  })
  .meta({ title: "a map with name and operations" });

/** The file with its defaults filled in. */
export type TargetFile = z.output<typeof targetSchema>;
export type Delivery = z.output<typeof delivery>;
export type TargetOperation = z.output<typeof operation>;
export type Variation = z.output<typeof variation>;
export type GroundTruthSource = NonNullable<TargetFile["effects"]>;

/** One source file of the service. */
export interface SourceText {
  /** The path, relative to the folder of the service. */
  readonly path: string;
  readonly text: string;
}

export interface Target {
  readonly file: TargetFile;
  readonly directory: string;
  readonly contract: Contract;
  /**
   * Journeys only: the target file sets `contract`. Without that key, journeys use no contract.
   */
  readonly namesContract?: true;
  /** The contract of `file.deliveries`. Set only in a load test that mixes deliveries with operations. */
  readonly deliveryContract?: Contract;
  /** Only in a load test: the contract of each operation with `once`. These contracts send no idempotency key. */
  readonly keylessContracts?: Readonly<Record<string, Contract>>;
  /**
   * The contract for the `setup` requests of deliveries, in a file that also has operations. Only those requests are
   * sent as the user.
   */
  readonly setupContract?: Contract;
  /** Set for deliveries if the file's `effects` may be meant for its operations instead. */
  readonly sharesEffects?: true;
  /** This target is the part of its file that runs only the `related` groups. */
  readonly isRelated?: true;
  /** With `isRelated`: the operations and deliveries that no other part of the file tests. */
  readonly onlyMembers?: readonly string[];
  /**
   * For journeys: searches the service's source code for routes. Absent if this run does not report the routes that
   * lack a test.
   */
  readonly routesInCode?: () => RoutesInCode;
  /** For journeys: the method and path of each request that is tested outside them, for example under `operations`. */
  readonly otherRequests?: readonly string[];
  /**
   * For journeys: the routes that appear in the files of known failures. The run does not rename or split these routes,
   * so that their known failures still match.
   */
  readonly knownRoutes?: readonly string[];
  /** The route selection of `--since`. It has no `selectRoutes` if only documents and comments have changed. */
  readonly since?: Since;
  /** With `--against`, on both sides: a failure may be old, so it gets no script, and no plays that only describe it. */
  readonly isCompared?: true;
  /** For the merge base: `start.install` has run already. */
  readonly isInstalled?: true;
  /** In a worker process, which has no `since`: the new calls to watch. */
  readonly newCalls?: Pick<NewCalls, "all">;
  /** For journeys: reads the code of the service. */
  readonly sources?: () => readonly SourceText[];
  /** Like `sources`, but includes code in any language, schemas, and OpenAPI documents. */
  readonly texts?: () => readonly SourceText[];
  /** The run writes the snapshot files of its journeys when it ends. */
  readonly updatesSnapshots?: true;
  /** The user accepts the routes of a suite that do not replay, with `--update-routes`. `init` never does. */
  readonly acceptsUnreplayed?: boolean;
  /** The options for a service that Idemproof did not start. Absent for other services. */
  readonly remote?: Remote;
  /** Only with `--url`: the first repeat got the body of its first response, apart from volatile fields. */
  readonly hasEqualReplays?: boolean;
  /** Only with `--url`: how long a plain request took. */
  readonly requestMs?: number;
  /** The rows of `data`. `file` has the first row's values filled in. */
  readonly rows?: Rows;
  /**
   * Where `effects`, `totals`, `records`, and each `rules.NAME` are defined, such as `target.yaml:27`. Absent without a
   * target file.
   */
  readonly places?: Readonly<Record<string, string>>;
}

export function newCallsOf({ since, newCalls }: Target): Target["newCalls"] {
  return since?.newCalls ?? newCalls;
}

export function contractOf({ file, contract, deliveryContract, keylessContracts }: Target, endpoint: string): Contract {
  if (deliveryContract !== undefined && file.deliveries?.[endpoint] !== undefined) return deliveryContract;
  return keylessContracts?.[endpoint] ?? contract;
}

/** A target together with the original settings from which it was loaded. */
export interface DescribedTarget extends Target {
  /** The settings as the user wrote them, without defaults. */
  readonly written: Readonly<Record<string, unknown>>;
  /** The file also has deliveries. Appending `#deliveries` to its path selects them. */
  readonly alsoHas?: "deliveries";
  /** The file also has groups of related messages. Appending `#related` to its path selects them. */
  readonly hasGroups?: true;
  /** The file also has journeys. Appending `#journeys` to its path selects them. */
  readonly hasJourneys?: true;
  /** One message for each setting that is probably a mistake. */
  readonly warnings?: readonly string[];
}
