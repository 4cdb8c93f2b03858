/** Suggests the fix for a transaction that the service has left open. */

import type { Repair, Seen } from "./seen.ts";

export function openTransactionRepair({ statements }: Seen): Repair {
  const about = statements.find(({ step }) => step.hasFailed) ?? statements.findLast(({ step }) => step.staysOpen);
  return {
    id: "end-transaction",
    about: about?.step,
    title: "end the transaction on each path",
    text: "Roll back after an error, and before each early return. A block or a helper of your driver that ends the transaction does both.",
    facts: [
      "Until then, other connections wait for its locks, and the next commit on its connection stores its writes.",
    ],
  };
}
