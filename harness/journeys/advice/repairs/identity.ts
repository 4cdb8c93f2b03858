/** Suggests fixes for a service that takes two operations for one, or one operation for two. */
import { formIn } from "../../../model/run/route-identity.ts";
import { type Repair, type Seen, tablesOf } from "./seen.ts";

const REPAIRS = {
  withoutKey: {
    id: "skip-missing-key",
    title: "skip the record of keys if the request has no key",
    text: "Do not look up or store a missing key. Run such a request each time, or refuse it with 400.",
    fact: "With two keys, both requests run. Without keys, only the first one does.",
  },
  otherOperation: {
    id: "let-clients-name-operations",
    title: "let the client say which requests are the same",
    text: "Recognise a repeat by an idempotency key. Until then, compare all fields, and respond with 409 if one differs.",
    fact: "Alone, the second request has its own effect. After the first one, it gets a success and has none.",
  },
  headerTwice: {
    id: "refuse-repeated-header",
    title: "refuse a request that has the key's header twice",
    text: "Many servers join two headers with a comma. Respond with 400 to a key that has one.",
    fact: "A plain repeat is safe. With the same header twice, it runs again.",
  },
  redelivery: {
    id: "identify-event-by-id",
    title: "recognise a delivery by its id alone",
    text: "The time, the attempt number, and the signature change with each delivery, and so does a hash of them. Store the id under a unique index.",
    fact: "A repeat with the same bytes is safe. A new delivery with the same id runs again.",
  },
  firstRedelivery: {
    id: "process-marked-retries",
    title: "recognise a duplicate by its id, and not by the mark of a retry",
    text: "The first delivery may never have arrived, or may have failed. Process a retry unless its id is stored.",
    fact: "Without the sender's mark of a retry, the event takes effect. With it, it gets a success and has none.",
  },
};

export function identityRepair({ trial, last }: Seen): Repair | undefined {
  const form = formIn(trial);
  if (form === undefined) return undefined;
  const { fact, ...repair } = REPAIRS[form];
  const lookup = last.find(({ step }) => step.hasKey) ?? last.find((one) => tablesOf(one).length > 0);
  return { ...repair, about: lookup?.step, facts: [fact] };
}
