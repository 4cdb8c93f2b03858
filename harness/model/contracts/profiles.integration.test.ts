/**
 * For each profile, a server that follows the publisher's page passes, and the same server with one broken promise fails.
 *
 * The author of the profiles also wrote these rules, from the same pages, and one small server applies them all. So the tests
 * show that a profile and its rules agree, and that the judge tells right from wrong under it. They do not show that either
 * reads the page correctly, or that the publisher's real API keeps it.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../api/run/engine.ts";
import { loadScenarios } from "../../api/scenarios.ts";
import { Failure } from "../../core/fail.ts";
import { isSuccess, type Page, publishedServer, type Response } from "../../dev/testing/published-server.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import type { Judgement } from "../judging/judgement.ts";
import { contracts } from "./list.ts";

const SCENARIOS = [
  "duplicates-at-once",
  "duplicates-against-slow-handler",
  "retry-after-answer",
  "other-payload-after-completion",
  "equal-spellings",
  "look-alike-keys",
  "missing-key",
  "retries-after-failure",
  "same-key-other-caller",
  "validation-error",
];

const error = (status: number, body: object = { error: "refused" }): Response => ({ status, body });
const settled = ({ status, body }: Response): Response => ({ status, body: { ...body, state: "settled" } });
const always = (): boolean => true;
const replayed = (header: string) => (first: Response) => ({ ...first, headers: { [header]: "true" } });

interface Published {
  readonly page: Page;
  /** `broken` has the one documented rule that the server breaks. `caughtBy` is the invariant that detects it. */
  readonly broken: Partial<Page>;
  readonly caughtBy: string;
}

const IETF: Page = {
  header: "Idempotency-Key",
  isQuoted: true,
  missing: error(400),
  compares: "payload",
  mismatch: error(422),
  inFlight: error(409),
  keeps: always,
};
/** Every retry is executed. */
const forgets: Partial<Page> = { keeps: () => false };

const pages: Readonly<Record<string, Published>> = {
  neutral: {
    page: {
      header: "Idempotency-Key",
      compares: "payload",
      mismatch: error(422),
      replay: (first) => ({ ...settled(first), status: 200 }),
    },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  "ietf-07": { page: IETF, broken: forgets, caughtBy: "at-most-one-effect" },
  // Fingerprints are optional, and the response to a retry is only consistent with the first.
  "ietf-09": {
    page: {
      header: "Idempotency-Key",
      isQuoted: true,
      missing: error(400),
      inFlight: error(409),
      keeps: always,
      replay: (first) => (isSuccess(first.status) ? { ...settled(first), status: 200 } : first),
    },
    broken: { storedKey: (key) => key.toLowerCase() },
    caughtBy: "distinct-keys-stay-distinct",
  },
  "stripe-v1": {
    page: {
      header: "Idempotency-Key",
      longest: 255,
      compares: "payload",
      mismatch: error(400, { error: { type: "idempotency_error" } }),
      inFlight: error(409, { error: { code: "idempotency_key_in_use" } }),
      keeps: always,
      replay: replayed("idempotent-replayed"),
    },
    broken: { mismatch: error(201, { id: 0 }) },
    caughtBy: "no-replay-across-mismatch",
  },
  "stripe-v2": {
    page: { header: "Idempotency-Key", longest: 255, replay: settled },
    broken: { keeps: always },
    caughtBy: "error-policy-is-kept",
  },
  zalando: {
    page: { header: "Idempotency-Key", keeps: always },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  adyen: {
    page: { header: "idempotency-key", longest: 64, inFlight: error(422, { errorCode: "704" }) },
    broken: { inFlight: error(422, { errorCode: "101" }) },
    caughtBy: "duplicates-get-a-promised-answer",
  },
  "modern-treasury": {
    page: { header: "Idempotency-Key", inFlight: error(409) },
    broken: { keeps: always },
    caughtBy: "error-policy-is-kept",
  },
  increase: {
    page: {
      header: "Idempotency-Key",
      longest: 200,
      compares: "payload",
      mismatch: error(409, { type: "idempotency_key_already_used_error", resource_id: "1" }),
      replay: (first) => ({ ...settled(first), headers: { "idempotent-replayed": "true" } }),
    },
    broken: { compares: undefined } as unknown as Partial<Page>,
    caughtBy: "no-replay-across-mismatch",
  },
  gocardless: {
    page: {
      header: "Idempotency-Key",
      replay: () => error(409, { error: { errors: [{ reason: "idempotent_creation_conflict" }] } }),
    },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  telnyx: {
    page: { header: "Idempotency-Key", longest: 255, compares: "bytes", mismatch: error(422) },
    broken: { mismatch: error(201, { id: 0 }) },
    caughtBy: "no-replay-across-mismatch",
  },
  zuora: {
    page: {
      header: "Idempotency-Key",
      longest: 254,
      compares: "payload",
      mismatch: error(422),
      inFlight: error(409),
      keeps: always,
    },
    broken: { keeps: isSuccess },
    caughtBy: "error-policy-is-kept",
  },
  "worldline-direct": {
    page: { header: "X-GCS-Idempotence-Key", longest: 40, inFlight: error(409), replay: settled },
    broken: { inFlight: error(400) },
    caughtBy: "duplicates-get-a-promised-answer",
  },
  "open-banking-uk": {
    page: { header: "x-idempotency-key", longest: 40, missing: error(400), replay: settled },
    broken: { missing: error(201, { id: 0 }) },
    caughtBy: "missing-key-is-rejected",
  },
  "razorpay-payouts": {
    page: {
      header: "X-Payout-Idempotency",
      longest: 36,
      missing: error(400),
      compares: "payload",
      mismatch: error(400),
      replay: settled,
    },
    broken: { mismatch: error(201, { id: 0 }) },
    caughtBy: "no-replay-across-mismatch",
  },
  "alpaca-broker": {
    page: {
      header: "Idempotency-Key",
      longest: 36,
      compares: "payload",
      mismatch: error(422),
      replay: (first) => ({ ...first, status: 200, headers: { "idempotency-replayed": "true" } }),
    },
    broken: { replay: (first) => ({ ...first, body: { ...first.body, id: -1 } }) },
    caughtBy: "replay-is-identical",
  },
  "amazon-pay": {
    page: {
      header: "x-amz-pay-idempotency-key",
      longest: 32,
      compares: "payload",
      mismatch: error(400, { reasonCode: "DuplicateIdempotencyKey" }),
    },
    broken: { refusesOtherCallers: true },
    caughtBy: "scopes-are-isolated",
  },
  dwolla: {
    page: { header: "Idempotency-Key", inFlight: error(409) },
    broken: { replay: settled },
    caughtBy: "replay-is-identical",
  },
  truelayer: {
    page: { header: "Idempotency-Key", missing: error(400), compares: "payload", mismatch: error(422) },
    broken: { mismatch: error(201, { id: 0 }) },
    caughtBy: "no-replay-across-mismatch",
  },
  mangopay: {
    page: { header: "Idempotency-Key", longest: 36, inFlight: error(409), replay: () => error(409) },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  "razorpay-transfers": {
    page: {
      header: "X-Transfer-Idempotency",
      longest: 36,
      compares: "payload",
      mismatch: error(400),
      inFlight: error(409),
      replay: settled,
    },
    broken: { inFlight: error(400) },
    caughtBy: "duplicates-get-a-promised-answer",
  },
  "plaid-transfers": {
    page: { header: "/idempotency_key", replay: settled },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  "wise-transfers": {
    page: { header: "/customerTransactionId", missing: error(422), replay: settled },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  braintree: {
    page: {
      header: "/variables/input/apiRequestKey",
      compares: "payload",
      mismatch: error(200, { errors: [{ message: "other input values" }], data: null }),
      inFlight: error(200, { errors: [{ message: "in flight" }], data: null }),
      replay: settled,
    },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
  shopify: {
    page: {
      header: "/variables/idempotencyKey",
      compares: "payload",
      mismatch: error(201, { userErrors: [{ code: "IDEMPOTENCY_KEY_PARAMETER_MISMATCH" }] }),
      inFlight: error(201, { userErrors: [{ code: "IDEMPOTENCY_CONCURRENT_REQUEST" }] }),
      replay: settled,
    },
    broken: forgets,
    caughtBy: "at-most-one-effect",
  },
};

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-profiles-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function judged(id: string, page: Page, name: string): Promise<Judgement> {
  await using server = await publishedServer(page);
  const request = { method: "POST", path: "/orders", body: { amount: 1, reference: "${operation}" } };
  const file = {
    name: id,
    urls: [server.url],
    callers: { alice: { headers: { authorization: "alice" } }, bob: { headers: { authorization: "bob" } } },
    operations: {
      create: {
        request,
        success: [201],
        outcome: ["/amount"],
        invalid: { amount: -1 },
        invalidStatus: [400],
        refused: [{ status: 201, pointer: "/userErrors/0/code" }],
        slow: { headers: { "work-ms": "150" }, ms: 150 },
        fails: { headers: { "work-fails": "yes" } },
      },
    },
    contract: { extends: id },
    effects: { http: "GET /ledger", columns: { operation: "/operation", amount: "/amount" } },
  };
  const target = parseTarget(file, ".", (complaints) => new Failure("usage", JSON.stringify(complaints)));
  return await run(target, await loadScenarios(SCENARIOS), {
    size: { seed: 1, rounds: 2, samples: 2, concurrency: 10, takesTurns: true },
    timeoutMs: 5_000,
    directory: join(folder, `${id}-${name}`),
    version: "0",
    command: "test",
    signal: new AbortController().signal,
    progress: { step: () => undefined, scenario: () => undefined },
  });
}

function brokenIn({ invariants: found }: Judgement): readonly string[] {
  return found.filter(({ result }) => result === "fail").map(({ invariant }) => invariant.id);
}

/** The profiles without a server here. `webhook` only forbids harm, and the zoo has broken receivers for it. */
const LATER = ["webhook", "strict", "mollie", "square-payments", "checkout-com", "paypal-orders-v2", "klarna-om"];

test("every profile that was added or corrected since the first release has a page here", () => {
  expect([...Object.keys(pages), ...LATER].sort()).toEqual(contracts.map(({ id }) => id).sort());
});

// The runs are concurrent, because they mostly wait.
describe.concurrent.each(Object.entries(pages))("%s", (id, { page, broken, caughtBy }) => {
  test("a server that follows the page passes", async () => {
    const { result, reasons, scenarios, invariants: found } = await judged(id, page, "right");
    const why = [...reasons, ...scenarios.flatMap((one) => (one.result === "pass" ? [] : one.reasons))];
    const violations = found.flatMap((one) => one.violations.map(({ violation }) => violation.message));
    expect(result, JSON.stringify({ why, violations: violations.slice(0, 3) })).toBe("pass");
  });

  test("the same server with one broken promise fails", async () => {
    const judgement = await judged(id, { ...page, ...broken }, "broken");
    expect(judgement.result).toBe("fail");
    expect(brokenIn(judgement)).toContain(caughtBy);
  });
});
