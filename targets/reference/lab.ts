/**
 * Test headers for Idemproof. A request can ask to be slow, to fail, or to get a large response, and its response says
 * when the request arrived. They work only with LAB=on, which production never sets.
 */
import { randomUUID } from "node:crypto";
import type { FastifyInstance } from "fastify";
import { Problem } from "./idempotency/problem.ts";

declare module "fastify" {
  interface FastifyRequest {
    arrivedAt: bigint;
  }
}

const WORK_MS_MAX = 10_000;

export function openLab(app: FastifyInstance): void {
  app.decorateRequest("arrivedAt", 0n);
  // The body has arrived by now. A burst may send its last byte long after the headers.
  app.addHook("preValidation", async (request) => {
    request.arrivedAt = process.hrtime.bigint();
  });
  app.addHook("onSend", async (request, reply) => {
    reply.header("lab-arrived-micros", String(request.arrivedAt / 1000n));
    reply.header("lab-answered-micros", String(process.hrtime.bigint() / 1000n));
  });
}

/** Enough to measure storage with large responses. */
const ANSWER_BYTES_MAX = 256 * 1024;

/**
 * Returns as many bytes as the request asks for. They are identifiers, which compress as badly as those in real
 * responses.
 */
export function labNote(headers: Readonly<Record<string, unknown>>): string {
  const bytes = Math.min(Number(headers["lab-answer-bytes"] ?? 0) || 0, ANSWER_BYTES_MAX);
  return Array.from({ length: Math.ceil(bytes / UUID_CHARACTERS) }, () => randomUUID())
    .join("")
    .slice(0, bytes);
}

const UUID_CHARACTERS = 36;

/** The delay that the request asks for. Throws if it asks to fail. */
export function labWorkMs(headers: Readonly<Record<string, unknown>>): number {
  if (headers["lab-fail"] === "before-effect") {
    throw new Problem(503, "unavailable", "The test asked for a failure before any effect");
  }
  return Math.min(Number(headers["lab-work-ms"] ?? 0) || 0, WORK_MS_MAX);
}
