/** Repairs for a service that stays unavailable for too long during or after a fault. */
import { name } from "../../../judge/evidence/responses.ts";
import { natureOf } from "../../../model/run/fault-nature.ts";
import { faultWords } from "../faults.ts";
import type { Repair } from "../repair.ts";

export const endIdleSessions: Repair = {
  id: "end-idle-sessions",
  title: "let the database release the locks of a frozen request within the lease",
  code: "set idle_in_transaction_session_timeout = '…'   -- MariaDB: idle_transaction_timeout",
  text: "A frozen process cannot release a lock. Choose a timeout no longer than the lease. A lock that outlives transactions needs idle_session_timeout (MySQL: wait_timeout).",
  requires: "the database reported that a lock of a frozen request blocked others for longer than the lease",
  recipe: { with: ["fault"] },
  evidence({ violation: { kind, message }, witnesses }) {
    return kind === "lock-outlasts-lease" ? { facts: [`${message}.`], attempts: witnesses } : null;
  },
};

export const recoverFromLostConnections: Repair = {
  id: "recover-from-lost-connections",
  title: "recover when a connection to the store is lost",
  code: "on a connection error: discard the connection, and open a new one",
  text: "The error must not make later requests fail. Check the pool, and every connection or flag that lives outside it.",
  requires: "the last fault cut connections to the store, and new operations still failed after the time to recover",
  recipe: { with: ["fault"] },
  evidence({ history, last }) {
    const fault = history.faults.findLast(({ until }) => until < last.invokedAt);
    if (fault === undefined || !(fault.link === "database" || natureOf(fault.fault)?.cutsConnections)) return null;
    const seconds = ((last.invokedAt - fault.until) / 1_000_000).toFixed(1);
    return {
      facts: [`${name(last)} had a new key, and failed ${seconds} s after the end of ${faultWords(fault)}.`],
      attempts: [last],
    };
  },
};
