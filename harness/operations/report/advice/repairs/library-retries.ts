/** Repairs for a failure of a store that the service, or a library in it, retries by itself. */

import { name } from "../../../../model/run/responses.ts";
import type { TracedStatement } from "../../../../model/run/trace.ts";
import { REDIS_TABLE } from "../../../../model/run/writes.ts";
import { isDuring } from "../../../../report/failures/active-faults.ts";
import { faultWords } from "../../../../report/failures/fault-words.ts";
import type { Repair } from "../repair.ts";
import { quoted } from "../statements.ts";
import { talliesOf } from "../tallies.ts";
import { commitWritesTogether } from "./footprints.ts";
import { commitKeyWithEffect, confirmAfterCommit, findEarlierEffect } from "./interruptions.ts";
import { countOnce } from "./promises.ts";
import { atomicClaim } from "./races.ts";
import { replayFirstResponse } from "./responses.ts";

/** The errors after which InnoDB has rolled the whole transaction back. */
const ROLLBACKS: Readonly<Record<string, string>> = { 1213: "a deadlock", 1020: "a snapshot conflict (error 1020)" };

export const restartTransaction: Repair = {
  id: "restart-transaction",
  title: "after a deadlock or a conflict, restart the whole transaction",
  code: "on error 1213 or 1020: rollback; begin; run every statement again",
  text: "MySQL rolls the whole transaction back in a deadlock, and MariaDB also in a snapshot conflict. Its earlier writes are gone, and later statements are no longer a part of it. Do not repeat or skip the one statement: go back to `begin`, or respond with an error.",
  explains: [
    commitKeyWithEffect,
    commitWritesTogether,
    confirmAfterCommit,
    countOnce,
    atomicClaim,
    replayFirstResponse,
  ],
  evidence({ history, first, successes, faults, violation }) {
    const steps = history.trace?.steps.filter((step) => step.type === "statement") ?? [];
    for (const failed of steps) {
      const cause = ROLLBACKS[/^error (\d+) /.exec(failed.result)?.[1] ?? ""];
      const next = cause === undefined ? undefined : nextInSpiteOf(failed, steps);
      if (next === undefined) continue;
      const then = next.text === failed.text ? "sent only that statement again" : `went on with ${quoted(next.text)}`;
      return {
        facts: [
          `${quoted(failed.text)} ended in ${cause}, which rolled its transaction back. The service ${then}.`,
          `${violation.message}.`,
        ],
        attempts: [first],
      };
    }
    // Without traced statements, a success with lost writes is the evidence that the service continued after the
    // deadlock.
    const struck = faults.find(({ fault }) => fault === "deadlock")?.struck;
    if (steps.length > 0 || violation.harm !== "lost" || !successes.includes(first)) return null;
    if (struck === undefined || !/ in mysql(\.\w+)?$/.test(struck)) return null;
    const fact = `${struck} ended in a deadlock, which rolled its transaction back. The request still succeeded.`;
    return { facts: [fact, `${violation.message}.`], attempts: [first] };
  },
};

export const repeatableRedisWrite: Repair = {
  id: "repeatable-redis-write",
  title: "make the write to Redis safe to send twice",
  code: "in one script: if redis.call('SET', 'done:' .. id, 1, 'NX') then make the change end",
  text: "A lost reply does not show whether Redis has executed a write. ioredis sends it again by itself, and with other clients a retry does. Let the script that makes the change also check and set a mark of the operation. A check in a command before it is not sent again.",
  recipe: { with: ["fault"] },
  explains: [findEarlierEffect, countOnce],
  evidence({ history, faults, attempts, first, violation }) {
    const fault = faults.find((one) => one.fault === "reply-lost" && isDuring(one, first));
    const doubled = talliesOf(history, first).filter(({ isProof, least }) => isProof && least > 1);
    // The store that a user-defined query reads is unknown.
    const isInRedis = doubled.every(({ site, source }) =>
      source === "table" ? site.startsWith(REDIS_TABLE) : source === "total" && attempts.length === 1,
    );
    if (fault === undefined || violation.harm !== "twice" || doubled.length === 0 || !isInRedis) return null;
    return { facts: [`${name(first)} met ${faultWords(fault)}.`, `${violation.message}.`], attempts: [first] };
  },
};

/**
 * The next statement if the service continued without restarting the transaction. Without autocommit, repeating its
 * first statement is a restart.
 */
function nextInSpiteOf(failed: TracedStatement, steps: readonly TracedStatement[]): TracedStatement | undefined {
  const own = steps.filter(({ connection }) => connection === failed.connection);
  const next = own[own.indexOf(failed) + 1];
  const start = own.find(({ transaction }) => transaction === failed.transaction);
  const goesOn = next !== undefined && next.kind !== "begin" && next.kind !== "rollback";
  return goesOn && start !== failed && next.text !== start?.text ? next : undefined;
}
