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
import type { Since } from "./selection.ts";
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
  harm: z.enum(HARM_IDS).describe("What can happen to a client"),
  when: z.enum(SITUATIONS).describe("The only situation in which it can happen"),
  says: z.string().min(1).describe("What the publisher says about it"),
  source: z.string().min(1).describe("Where the publisher says it, such as a URL"),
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
    start: start
      .optional()
      .describe("How Idemproof starts the service. Leave this out if it is already running at `urls`"),
    processor: z
      .strictObject({
        honoursKeys: z
          .boolean()
          .default(true)
          .describe("`false`: the processor ignores idempotency keys and executes every call"),
      })
      .optional()
      .describe("How Idemproof's payment processor treats the service's calls"),
    dependencies: dependencies
      .optional()
      .describe(
        "The APIs and mail servers that your service calls, each under a name that you choose. Idemproof mocks them at ${dependency.NAME}, and their calls are effects",
      ),
    urls: z
      .array(url)
      .min(1)
      .optional()
      .describe("For a service that is already running, instead of `start`: one URL for each replica"),
    http2: z
      .union([z.literal("${http2Port}"), z.array(url).min(1)])
      .optional()
      .describe(
        "Where the service speaks HTTP/2 with prior knowledge: ${http2Port} if Idemproof starts it, or else URLs (http: h2c, https: TLS)",
      ),
    arrival: z
      .strictObject({
        header: z.string().describe("The header with the time at which the request arrived"),
        answered: z.string().optional().describe("The header with the time at which the service responded"),
      })
      .optional()
      .describe(
        "Response headers that hold times in microseconds of a monotonic clock. With them, reports say how close together the requests of a burst arrived",
      ),
    callers: z
      .record(z.string(), caller)
      .meta({ minProperties: 1 })
      .default({ anyone: { headers: {} } })
      .describe("The users who send requests. With two or more, a run checks that they do not share keys"),
    journeys: z
      .record(z.string(), journey)
      .meta({ title: "a map of journeys", minProperties: 1 })
      .optional()
      .describe(
        "Your own tests, each under a name that you choose. A run records them, and tests each request that writes",
      ),
    operations: z
      .record(z.string(), operation)
      .meta({ propertyNames: { type: "string", ...operationName }, minProperties: 1 })
      .default({})
      .describe(
        "What clients can do, each operation under a name that you choose. Needed unless there are `journeys` or `deliveries`",
      ),
    deliveries: z
      .record(z.string(), delivery)
      .meta({ propertyNames: { type: "string", ...operationName }, minProperties: 1 })
      .optional()
      .describe(
        "Webhooks and messages that the service receives, beside `operations` or instead of them. Each message must take effect once",
      ),
    related: z
      .record(z.string(), group)
      .meta({ title: "a map of groups" })
      .optional()
      .describe("Groups of operations and deliveries that are about one object, each under a name that you choose"),
    untested: z
      .array(route)
      .optional()
      .describe(
        "Routes that write and that this file does not test, such as `[POST /refunds]`. Reports list them, and ask no question about them",
      ),
    untestedCode: z
      .record(z.string(), z.string())
      .optional()
      .describe(
        "The new blocks that `--since` need not ask about, by the name that its question gives. The value is `accepted`, or your reason",
      ),
    data: data
      .optional()
      .describe(
        "A CSV or JSON Lines file whose columns fill `${row.name}` in requests. `load` takes its rows in turn, and all other commands take the first",
      ),
    contract: contractOverridesSchema
      .default({ extends: "strict" })
      .describe("What the service promises about its keys: a published profile, and the promises that differ from it"),
    explore: z
      .strictObject({
        env: variables.describe("Variables in addition to `start.env`, for example to switch off background timers"),
      })
      .optional()
      .describe("How Idemproof starts the service for `explore`, which runs every interleaving of its SQL statements"),
    load: z
      .strictObject({
        env: variables.optional().describe("Variables in addition to `start.env`, such as the retention of production"),
        retentionMs: z.int().positive().optional().describe("Replaces `contract.retentionMs`"),
      })
      .optional()
      .describe(
        "How to start the service for `load`. Under overload, it can keep a request in its queue for longer than a short retention",
      ),
    envelope: envelopeSetting.optional(),
    redact: z
      .array(field)
      .optional()
      .describe(
        "Personal data in requests and responses, such as `[/card/number]`. Histories and reports have a hash in its place, which still shows whether two values are equal",
      ),
    limits: z
      .array(limit)
      .optional()
      .describe("Harms that the publisher documents. They are reported, and fail a run only with `--fail-on-limits`"),
    known: z
      .union([z.string().min(1), z.array(z.string().min(1)).min(1)])
      .meta({ title: "a path or a list of paths" })
      .optional()
      .describe(
        "The file of accepted failures, such as `known.json`, or a list of such files. Paths start at the folder of this file. `run`, `check`, and `merge` then fail only for new failures. `idemproof known --save` writes it",
      ),
    size: z
      .enum(SIZE_NAMES)
      .optional()
      .describe(
        "How many duplicates are sent at once, and how many keys a scenario uses. Default: measured before the first scenario",
      ),
    work: work.optional().describe("Jobs that follow a response, and their workers"),
    patienceMs: z
      .int()
      .min(1_000)
      .max(600_000)
      .optional()
      .describe(
        "How long a key may stay in progress after its request has crashed, if no lease is documented. A key that outlives this fails the run. Default: 10 minutes",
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
   * Journeys only: the target file sets `contract`. Without that key, operations use `strict`, and journeys use no
   * contract.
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
  /** This target is the part of its file that runs only the `related` groups or the `journeys`. */
  readonly isRelated?: true;
  /** With `isRelated`: the operations and deliveries that no other part of the file tests. */
  readonly onlyMembers?: readonly string[];
  /** For journeys: searches the code of the service for routes. Absent if the command lists no unreached routes. */
  readonly routesInCode?: () => RoutesInCode;
  /** For journeys: the method and the path of each request that the other parts of the file test. */
  readonly otherRequests?: readonly string[];
  /** For journeys: the routes that the known failures name. They keep those names. */
  readonly knownRoutes?: readonly string[];
  /** The route selection of `--since`. It has no `selectRoutes` if only documents and comments have changed. */
  readonly since?: Since;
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
  /** The rows of `data`. `file` has the first row's values filled in. */
  readonly rows?: Rows;
  /**
   * Where `effects`, `totals`, `records`, and each `rules.NAME` are defined, such as `target.yaml:27`. Absent without a
   * target file.
   */
  readonly places?: Readonly<Record<string, string>>;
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
