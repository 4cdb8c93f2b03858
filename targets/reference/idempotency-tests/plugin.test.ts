import Fastify from "fastify";
import type { Pool } from "pg";
import { expect, test } from "vitest";
import { type IdempotencyOptions, idempotency } from "../idempotency/plugin.ts";

const pool = {} as Pool;

test("the plugin refuses to register without a function that names the caller", async () => {
  await expect(
    Fastify()
      .register(idempotency, { pool } as IdempotencyOptions)
      .ready(),
  ).rejects.toThrow(/callerOf/);
});

test("a request without a caller claims no key", async () => {
  const app = Fastify();
  await app.register(idempotency, { pool, callerOf: () => undefined });
  app.post("/payments", { config: { idempotency: {} } }, () => "executed");
  const { statusCode } = await app.inject({ method: "POST", url: "/payments", headers: { "idempotency-key": "k" } });
  await app.close();
  expect(statusCode).toBe(401);
});
