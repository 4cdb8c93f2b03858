import { randomUUID } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { claimKey } from "../idempotency/claim.ts";
import { cleanUp } from "../idempotency/clean-up.ts";
import { ClaimLost, complete } from "../idempotency/complete.ts";
import { giveBack } from "../idempotency/give-back.ts";
import type { Phase } from "../idempotency/phases.ts";
import { recordIntent } from "../idempotency/record-intent.ts";
import { recordOutcome } from "../idempotency/record-outcome.ts";
import { release } from "../idempotency/release.ts";
import { renew } from "../idempotency/renew.ts";
import { takeOver } from "../idempotency/take-over.ts";
import { Charging, chargeOf, ONCE, watched } from "../testing/charging.ts";
import { Gate } from "../testing/gate.ts";
import { type Answer, orderNamed, promised } from "../testing/service.ts";

let lab: Charging;
beforeAll(async () => {
  lab = await Charging.start();
});
afterAll(async () => {
  await lab[Symbol.asyncDispose]();
});

describe("a holder that lost its lease", () => {
  /** Waits at the phase until another replica has taken over the key and finished the operation. */
  async function overtakenAt(phase: Phase, key: string): Promise<{ late: Answer; winner: Answer }> {
    const gate = new Gate();
    lab.failpoints.strike(key, phase, async () => {
      await gate.pass();
      return { do: "go" };
    });
    const waiting = lab.one.send(watched(key));
    await gate.reached;
    const winner = await lab.retried(key);
    gate.open();
    return { late: await waiting, winner };
  }

  test.each<[Phase, string[]]>([
    // The new holder found no earlier call, so it charges. The late holder makes no call.
    ["claimed", ["charge"]],
    ["intent-recorded", ["query", "charge"]],
    ["downstream-called", ["charge", "query"]],
    ["outcome-recorded", ["charge"]],
  ])("neither calls, records, nor completes, and gives the new holder's response: %s", async (phase, calls) => {
    const key = randomUUID();
    const { late, winner } = await overtakenAt(phase, key);
    expect(winner).toMatchObject({ status: 201, isReplay: false });
    expect(late.isReplay).toBe(true);
    expect(promised(late)).toEqual(promised(winner));
    expect(lab.processor.callsFor(key)).toEqual(calls);
    expect(await lab.booksOf(key)).toEqual(ONCE);
  });

  test("cannot release the key of the new holder", async () => {
    const key = randomUUID();
    const [zombie, winner] = [new Gate(), new Gate()];
    lab.failpoints.strike(key, "intent-recorded", async () => {
      await zombie.pass();
      return { do: "throw" };
    });
    const late = lab.one.send(watched(key));
    await zombie.reached;
    await lab.expireLease(key);
    lab.failpoints.strike(key, "downstream-called", async () => {
      await winner.pass();
      return { do: "go" };
    });
    const winning = lab.other.send(watched(key));
    await winner.reached;
    zombie.open();
    expect((await late).status).toBe(500);
    expect(await lab.recordOf(key)).toMatchObject({ state: "in_progress", recovery_point: "intent-recorded" });
    winner.open();
    expect((await winning).status).toBe(201);
    expect(await lab.booksOf(key)).toEqual(ONCE);
  });

  test("is refused by every statement", async () => {
    const identity = { scope: "test", key: randomUUID() };
    const durations = { leaseMs: 60_000, retentionMs: 60_000 };
    const first = await claimKey(lab.one.pool, identity, "hash", durations);
    if (!first.won) throw new Error("nobody else claims this key");
    const intent = { downstreamKey: "k", caller: "alice", fields: {} };
    await recordIntent(lab.one.pool, first.claim, intent, 60_000);
    await lab.expireLease(identity.key);
    const second = await takeOver(lab.one.pool, identity, first.claim, "hash", durations);
    expect(second?.progress).toMatchObject({ point: "intent-recorded" });
    const before = await lab.recordOf(identity.key);
    const outcome = { charge: "c", status: "succeeded" } as const;
    const zombie = first.claim;
    await expect(recordIntent(lab.one.pool, zombie, intent, 60_000)).rejects.toBeInstanceOf(ClaimLost);
    await expect(renew(lab.one.pool, zombie, 60_000)).rejects.toBeInstanceOf(ClaimLost);
    await expect(recordOutcome(lab.one.pool, zombie, outcome)).rejects.toBeInstanceOf(ClaimLost);
    await release(lab.one.pool, zombie);
    await giveBack(lab.one.pool, zombie, 1);
    const answer = async () => ({ status: 201, headers: {}, body: "" });
    await expect(complete(lab.one.pool, zombie, answer)).rejects.toBeInstanceOf(ClaimLost);
    expect(await lab.recordOf(identity.key)).toEqual(before);
  });

  test.each(["recordIntent", "renew"] as const)(
    "does not call, even if no request has taken over: %s",
    async (step) => {
      const identity = { scope: "test", key: randomUUID() };
      const held = await claimKey(lab.one.pool, identity, "hash", { leaseMs: 0, retentionMs: 60_000 });
      if (!held.won) throw new Error("nobody else claims this key");
      const intent = { downstreamKey: "k", caller: "alice", fields: {} };
      const act = {
        recordIntent: () => recordIntent(lab.one.pool, held.claim, intent, 1),
        renew: () => renew(lab.one.pool, held.claim, 1),
      };
      await expect(act[step]()).rejects.toBeInstanceOf(ClaimLost);
    },
  );

  test("and forty retries at the same time make one charge", async () => {
    const key = randomUUID();
    lab.processor.tell(key, "fail-before");
    expect((await lab.one.send(chargeOf(key))).status).toBe(504);
    await lab.expireLease(key);
    const answers = await Promise.all(
      Array.from({ length: 40 }, (_, index) => (index % 2 ? lab.one : lab.other).send(chargeOf(key))),
    );
    expect(answers.filter(({ status, isReplay }) => status === 201 && !isReplay)).toHaveLength(1);
    expect(lab.processor.callsFor(key)).toEqual(["charge", "query", "charge"]);
    expect(await lab.booksOf(key)).toEqual(ONCE);
  });
});

describe("a key with an unknown outcome", () => {
  test("stays after its retention, and refuses other requests", async () => {
    const key = randomUUID();
    lab.failpoints.strike(key, "outcome-recorded", () => ({ do: "throw" }));
    const asked = randomUUID();
    lab.processor.tell(asked, "reset-after");
    expect((await lab.one.send(watched(key))).status).toBe(504);
    expect((await lab.one.send(chargeOf(asked))).status).toBe(504);
    for (const held of [key, asked]) {
      await lab.expireLease(held);
      await lab.expireRetention(held);
      await cleanUp(lab.database.pool);
      const another = chargeOf(held, { body: orderNamed(held, { amount: 1 }) });
      expect((await lab.other.send(another)).status).toBe(422);
      expect(await lab.other.send(chargeOf(held))).toMatchObject({ status: 201, isReplay: false });
      expect(await lab.booksOf(held)).toEqual(ONCE);
    }
  });

  test("cannot be taken over before the end of its lease, even by the statement alone", async () => {
    const identity = { scope: "test", key: randomUUID() };
    const durations = { leaseMs: 60_000, retentionMs: 60_000 };
    const held = await claimKey(lab.one.pool, identity, "hash", durations);
    if (!held.won) throw new Error("nobody else claims this key");
    expect(await takeOver(lab.one.pool, identity, held.claim, "hash", durations)).toBeNull();
    await recordIntent(lab.one.pool, held.claim, { downstreamKey: "k", caller: "alice", fields: {} }, 60_000);
    expect(await takeOver(lab.one.pool, identity, held.claim, "hash", durations)).toBeNull();
  });

  test("stays held and tells its client to retry, even if the rest of its lease cannot be read", async () => {
    const hold = async () => {
      throw new Error("no database");
    };
    await using service = await lab.open({ steps: { hold } });
    const key = randomUUID();
    lab.processor.tell(key, "reset-after");
    expect(await service.send(chargeOf(key))).toMatchObject({ status: 504, headers: { "retry-after": "60" } });
    expect((await lab.retried(key)).status).toBe(201);
    expect(await lab.booksOf(key)).toEqual(ONCE);
  });

  test("that was committed without an acknowledgement is replayed at once to a retry", async () => {
    const completeUnacknowledged: typeof complete = async (...given) => {
      await complete(...given);
      throw new Error("the connection was lost before the commit was acknowledged");
    };
    await using service = await lab.open({ steps: { complete: completeUnacknowledged } });
    const key = randomUUID();
    expect(await service.send(chargeOf(key))).toMatchObject({ status: 504, headers: { "retry-after": "1" } });
    expect(await lab.one.send(chargeOf(key))).toMatchObject({ status: 201, isReplay: true });
    expect(await lab.booksOf(key)).toEqual(ONCE);
  });

  test("cannot be taken over by another request, even by the statement alone", async () => {
    const identity = { scope: "test", key: randomUUID() };
    const held = await claimKey(lab.one.pool, identity, "hash", { leaseMs: 60_000, retentionMs: 0 });
    if (!held.won) throw new Error("nobody else claims this key");
    await recordIntent(lab.one.pool, held.claim, { downstreamKey: "k", caller: "alice", fields: {} }, 0);
    const durations = { leaseMs: 60_000, retentionMs: 60_000 };
    expect(await takeOver(lab.one.pool, identity, held.claim, "other", durations)).toBeNull();
    expect(await takeOver(lab.one.pool, identity, held.claim, "hash", durations)).not.toBeNull();
  });

  test.each([1999, 500000])(
    "is new after its retention, even for the processor, which remembers keys for longer: %i",
    async (amount) => {
      const key = randomUUID();
      expect((await lab.one.send(chargeOf(key))).status).toBe(201);
      await lab.expireRetention(key);
      const second = chargeOf(key, { body: orderNamed(key, { amount }) });
      expect(await lab.one.send(second)).toMatchObject({ status: 201, isReplay: false });
      expect(lab.processor.chargesOf(key).map((charge) => charge.amount)).toEqual(["1999", `${amount}`]);
      expect(await lab.booksOf(key)).toEqual({ charges: 2, ledger: 2, receipts: 2 });
    },
  );

  test("that was released too early is still the same charge for the processor", async () => {
    const key = randomUUID();
    lab.processor.tell(key, "reset-after");
    expect((await lab.one.send(chargeOf(key))).status).toBe(504);
    await lab.database.pool.query("update idempotency_keys set state = 'failed_retryable' where key = $1", [key]);
    expect((await lab.one.send(chargeOf(key))).status).toBe(201);
    expect(await lab.booksOf(key)).toEqual(ONCE);
  });
});
