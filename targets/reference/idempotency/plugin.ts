/**
 * The key layer as one encapsulated Fastify plugin. A route takes keys if it has `config.idempotency`. Its handler
 * finds the claimed operation on the request, and completes it.
 *
 *   key → fingerprint → claim → decide → (execute → complete | replay | refuse)
 *
 * An operation has a local effect, or calls the processor with recovery points (downstream.ts). A route with local
 * effects can have its claim in the same transaction as the effect (one-transaction/steps.ts).
 */
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from "fastify";
import plugin from "fastify-plugin";
import type { Pool } from "pg";
import { answerWithoutClaim, claimOrAnswer, type KeyedRequest, send } from "./claim-or-answer.ts";
import { cleanRegularly } from "./clean-regularly.ts";
import { ClaimLost, type EffectInTransaction } from "./complete.ts";
import { carryOut, OutcomeUnknown } from "./downstream.ts";
import type { FingerprintVersion } from "./fingerprint.ts";
import type { Json } from "./json-value.ts";
import { oneTransactionSteps } from "./one-transaction/steps.ts";
import { fieldsOf } from "./operation.ts";
import { reached } from "./phases.ts";
import { PROBLEM_TYPE, Problem, problemBody } from "./problem.ts";
import type { Processor } from "./processor.ts";
import { lacksProcessor } from "./processor.ts";
import { type Claim, type Durations, isResumed, type StoredAnswer } from "./record.ts";
import { outcomeUnknown } from "./refusals.ts";
import { ownSteps, type Steps, type Way } from "./steps.ts";

export interface IdempotencyOptions extends Partial<Durations> {
  readonly pool: Pool;
  /** Names the user or tenant that sent the request. Each has its own keys. Without a name, the request gets a 401. */
  readonly callerOf: (request: FastifyRequest) => string | undefined | Promise<string | undefined>;
  readonly cleanUpEveryMs?: number;
  /** The algorithm of new fingerprints. */
  readonly fingerprintVersion?: FingerprintVersion;
  /** Needed only if an operation calls it. */
  readonly processor?: Processor | null;
  readonly steps?: Partial<Steps>;
}

/** A request that holds its key. */
interface Holder extends KeyedRequest {
  readonly request: FastifyRequest;
  readonly claim: Claim;
}

const idempotencyPlugin: FastifyPluginAsync<IdempotencyOptions> = async (app, options) => {
  const { pool, callerOf, processor, fingerprintVersion = 1 } = options;
  const { leaseMs = 30_000, retentionMs = 86_400_000, cleanUpEveryMs = 60_000 } = options;
  if (typeof callerOf !== "function")
    throw new TypeError("The option callerOf must name the caller of a request, or all users would share their keys");
  const keyOptions = { pool, leaseMs, retentionMs, fingerprintVersion };
  const ways: Readonly<Record<Way, Steps>> = {
    "two-transactions": { ...ownSteps, ...options.steps },
    "one-transaction": { ...ownSteps, ...oneTransactionSteps, ...options.steps },
  };
  const stepsOf = ({ routeOptions }: FastifyRequest): Steps =>
    ways[routeOptions.config.idempotency?.way ?? "two-transactions"];

  app.decorateRequest("operation", null);
  app.decorateRequest("claim", null);

  app.addHook("preHandler", async (request, reply) => {
    const route = request.routeOptions.config.idempotency;
    if (route === undefined) return undefined;
    const steps = stepsOf(request);
    const caller = await callerOf(request);
    if (!caller) throw new Problem(401, "unauthenticated", "An Idempotency-Key needs a known caller");
    await steps.admit(pool, request);
    const key = steps.keyOf(request.headers);
    const { fields, invalid } = fieldsOf(route, request.body as Json | undefined);
    const keyed = { reply, steps, identity: { scope: steps.scopeOf(request, caller), key }, fields };
    await reached("before-claim");
    const claim = await claimOrAnswer(keyOptions, keyed);
    if (claim === null) return reply;
    // A resumed claim is never released, because the processor may have been called.
    request.claim = isResumed(claim) ? null : claim;
    reply.raw.once("close", () => {
      if (!reply.raw.writableEnded && request.claim !== null) void disconnected(request, request.claim);
    });
    await reached("claimed").catch((error: unknown) => {
      if (isResumed(claim)) return refuseHeld(request, claim, error);
      throw error;
    });
    const settled = (work: () => Promise<StoredAnswer>) => settle({ ...keyed, request, claim }, work);
    const complete = (effect: EffectInTransaction) => settled(() => steps.complete(pool, claim, withPhases(effect)));
    if (invalid !== null) return complete(async () => stored(invalid));
    request.operation = {
      fields,
      complete,
      carryOut: ({ step, fields: sent }, effect) => {
        if (!processor) return lacksProcessor();
        const downstreamKey = steps.downstreamKeyOf(keyed.identity, step);
        const intent = { downstreamKey, caller, fields: sent };
        return settled(() => carryOut({ pool, steps, processor, leaseMs }, claim, intent, effect));
      },
    };
    return undefined;
  });

  /**
   * The handler failed before it completed its operation. If its key cannot be released, it is free after the lease.
   */
  app.addHook("onError", async (request, _reply, error) => {
    if (request.claim === null) return;
    await stepsOf(request)
      .fail(pool, request.claim, asProblem(error))
      .catch((failure: unknown) => app.log.error(failure, "a key could not be released"));
  });

  async function disconnected(request: FastifyRequest, claim: Claim): Promise<void> {
    await stepsOf(request)
      .disconnected(pool, claim)
      .catch((failure: unknown) => app.log.error(failure, "the step for a client that hung up failed"));
  }

  async function settle(holder: Holder, work: () => Promise<StoredAnswer>): Promise<FastifyReply> {
    const { request, reply, claim } = holder;
    try {
      const completed = await work();
      request.claim = null;
      await reached("committed");
      return send(reply, completed);
    } catch (error) {
      if (error instanceof OutcomeUnknown) {
        request.claim = null;
        return refuseHeld(request, claim, error);
      }
      if (!(error instanceof ClaimLost)) throw error;
      request.claim = null;
      await answerWithoutClaim(keyOptions, holder);
      return reply;
    }
  }

  /** The key stays held, even if the rest of its lease cannot be read. */
  async function refuseHeld(request: FastifyRequest, claim: Claim, error: unknown): Promise<never> {
    app.log.error(error, "the outcome of an operation is unknown");
    const leaseLeftMs = await stepsOf(request)
      .hold(pool, claim)
      .catch((failure: unknown) => {
        app.log.error(failure, "the rest of a lease could not be read");
        return leaseMs;
      });
    throw outcomeUnknown(leaseLeftMs);
  }

  const stopCleaning = cleanRegularly(cleanUpEveryMs, async (signal) => {
    await ways["two-transactions"]
      .cleanUp(pool, signal)
      .catch((error: unknown) => app.log.error(error, "cleanup failed"));
  });
  app.addHook("onClose", stopCleaning);
};

export const idempotency = plugin(idempotencyPlugin, { name: "idempotency", fastify: "5.x" });

/** These phases are not in the steps, so that a service that replaces a step keeps them. */
function withPhases(effect: EffectInTransaction): EffectInTransaction {
  return async (transaction) => {
    await reached("before-effect");
    const answer = await effect(transaction);
    await reached("before-completion");
    return answer;
  };
}

function stored(problem: Problem): StoredAnswer {
  return { status: problem.statusCode, headers: { "content-type": PROBLEM_TYPE }, body: problemBody(problem) };
}

function asProblem(error: unknown): Problem {
  return error instanceof Problem ? error : new Problem(500, "internal-error", "The request failed");
}
