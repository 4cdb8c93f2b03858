/** Builds the service. `serve.ts` starts it. */

import Fastify, { type FastifyInstance, type FastifyRequest } from "fastify";
import type { Pool } from "pg";
import { authenticate } from "./auth.ts";
import { registerBaseline } from "./baseline.ts";
import { registerCharges } from "./charges/routes.ts";
import { closeGracefully } from "./close-gracefully.ts";
import { openFailpoints } from "./failpoints.ts";
import type { FingerprintVersion } from "./idempotency/fingerprint.ts";
import { idempotency } from "./idempotency/plugin.ts";
import { PROBLEM_TYPE, Problem, problemBody } from "./idempotency/problem.ts";
import type { Processor } from "./idempotency/processor.ts";
import type { Steps, Way } from "./idempotency/steps.ts";
import { parseJson } from "./json.ts";
import { labNote, labWorkMs, openLab } from "./lab.ts";
import { registerOrders } from "./orders/routes.ts";
import { registerPayments } from "./payments/routes.ts";
import { askProcessor } from "./processor/ask.ts";
import { callProcessor } from "./processor/call.ts";
import type { KeyStore } from "./settings.ts";

export interface AppOptions {
  readonly pool: Pool;
  readonly callers: Readonly<Record<string, string>>;
  readonly leaseMs: number;
  readonly retentionMs: number;
  readonly cleanUpEveryMs: number;
  /** How long every handler works before its effect, in milliseconds. */
  readonly workMs: number;
  /** Lets requests ask for delays and failures. Never use it in production. */
  readonly lab: boolean;
  /** The URL at which failpoints ask Idemproof what to do. Null turns failpoints off. */
  readonly failpointsUrl: string | null;
  readonly replica: string;
  /** Null turns charges off. */
  readonly processorUrl: string | null;
  readonly processorTimeoutMs: number;
  readonly reconcileTries: number;
  readonly keyStore: KeyStore;
  readonly fingerprintVersion?: FingerprintVersion;
  /** For orders and refunds. A charge calls the processor, and therefore always has two transactions. */
  readonly way: Way;
  readonly http2: boolean;
  readonly steps?: Partial<Steps>;
  readonly logLevel?: "warn" | "silent";
}

/** No route has a schema. Loading the schema compilers would take longer than loading the rest of Fastify. */
const withoutSchemas = () => () => {
  throw new Error("this service has no schema compiler");
};

/** Orders are small. A larger body is a mistake or an attack. */
const BODY_BYTES_MAX = 64 * 1024;

export async function buildApp(options: AppOptions): Promise<FastifyInstance> {
  const { pool, lab } = options;
  const settings = {
    bodyLimit: BODY_BYTES_MAX,
    logger: { level: options.logLevel ?? "warn" },
    schemaController: { compilersFactory: { buildValidator: withoutSchemas, buildSerializer: withoutSchemas } },
  };
  // Fastify has different types for the two kinds of server, but their routes and hooks are the same. With
  // `forceCloseConnections: true`, requests in flight would be cut over HTTP/1.1, and finish over HTTP/2.
  const app = (options.http2
    ? Fastify({ ...settings, http2: true, forceCloseConnections: true })
    : Fastify({ ...settings, forceCloseConnections: "idle" })) as unknown as FastifyInstance;

  app.removeAllContentTypeParsers();
  app.addContentTypeParser("application/json", { parseAs: "buffer" }, async (_request: unknown, body: Buffer) =>
    parseJson(body),
  );

  app.setErrorHandler<Error & { statusCode?: number }>((error, request, reply) => {
    const problem = error instanceof Problem ? error : asProblem(error);
    if (problem.statusCode >= 500) request.log.error(error);
    return reply
      .code(problem.statusCode)
      .headers({ "content-type": PROBLEM_TYPE, ...problem.headers })
      .send(problemBody(problem));
  });

  app.setNotFoundHandler(async ({ method }) => {
    throw new Problem(404, "not-found", `There is no such resource for ${method}`);
  });

  closeGracefully(app);
  if (lab) openLab(app);
  if (lab && options.failpointsUrl !== null) {
    openFailpoints(app, { url: options.failpointsUrl, replica: options.replica });
  }
  authenticate(app, options.callers);
  const { leaseMs, retentionMs, cleanUpEveryMs, fingerprintVersion = 1, steps, reconcileTries } = options;
  const processor = processorOf(options);
  await app.register(idempotency, {
    pool,
    leaseMs,
    retentionMs,
    cleanUpEveryMs,
    fingerprintVersion,
    processor,
    callerOf: ({ caller }) => caller,
    steps: { call: callProcessor, ask: askProcessor, ...steps },
  });
  const workMs = ({ headers }: FastifyRequest): number => options.workMs + (lab ? labWorkMs(headers) : 0);
  const note = ({ headers }: FastifyRequest): string => (lab ? labNote(headers) : "");
  registerOrders(app, { pool, workMs, way: options.way, note });
  registerPayments(app, { workMs });
  if (processor !== null) registerCharges(app, { pool, workMs, reconcileTries });
  if (lab) registerBaseline(app, { pool, workMs, processor });
  app.get("/health", async () => {
    await pool.query("select 1");
    return { ok: true };
  });
  return app;
}

/**
 * Returns null if charges are off. Partitioned keys turn them off too. A partition is dropped when its time is over,
 * but a key with an unknown outcome must outlive its retention.
 */
function processorOf({ processorUrl: url, processorTimeoutMs: timeoutMs, keyStore }: AppOptions): Processor | null {
  return url === null || keyStore === "partitioned" ? null : { url, timeoutMs };
}

function asProblem({ statusCode = 500, message }: Error & { statusCode?: number }): Problem {
  return statusCode < 500
    ? new Problem(statusCode, "bad-request", message)
    : new Problem(500, "internal-error", "The request failed");
}
