/** Suggests fixes for a service that takes two operations for one, or one operation for two. */
import { formIn } from "../../../model/run/route-identity.ts";
import { isLasting } from "../../../report/trace/timeline.ts";
import { keyStatementsOf } from "./key-layer.ts";
import { type Repair, type Seen, type Statement, tablesOf } from "./seen.ts";

const WHOLE_KEYS = {
  id: "store-whole-keys",
  title: "store the whole key, or refuse it",
  text: "Store and compare each character of a key, or a hash of all of them. Respond with 400 to any other key, before the work.",
};
const OF_TWIN = "With an unrelated key, a second request runs. With this key, it does not.";

const REPAIRS = {
  withoutKey: {
    id: "skip-missing-key",
    title: "skip the record of keys if the request has no key",
    text: "Do not look up or store a missing key. Run such a request each time, or refuse it with 400.",
    fact: "With two keys, both requests run. Without keys, only the first one does.",
  },
  addedKey: {
    id: "accept-key-on-each-route",
    title: "let a request with a key succeed on this route too",
    text: "A client may send its key to each route. If the key layer cannot serve this one, such as for lack of a user, exclude the route.",
    fact: "Without a key, the request succeeds. With a new key, it gets a server error.",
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
  afterRefusal: {
    id: "end-claim-on-error",
    title: "let a refused request change only a key that it has claimed",
    text: "An earlier request has completed this key. A later refusal must neither free it nor replace its response.",
    fact: "A plain repeat is safe. Here an invalid request with the same key comes between the two.",
  },
  longKey: { ...WHOLE_KEYS, fact: "A repeat with an ordinary key is safe. The service also accepts a long key." },
  unusualKey: {
    ...WHOLE_KEYS,
    fact: "A repeat with an ordinary key is safe. The service also accepts a short key, or one with other characters.",
  },
  otherEnd: { ...WHOLE_KEYS, fact: OF_TWIN },
  otherStart: { ...WHOLE_KEYS, fact: OF_TWIN },
  otherMark: { ...WHOLE_KEYS, fact: OF_TWIN },
  otherCase: {
    id: "case-sensitive-keys",
    title: "tell upper case from lower case in keys",
    text: "The keys of your client have both. Give the column a binary collation, and do not change the case in the code.",
    fact: OF_TWIN,
  },
  suffix: {
    id: "separate-key-suffixes",
    title: "keep a key apart from the same key with a suffix",
    text: "A client may choose a key that ends like one of your own records, such as `:response`. Put such a name before the key.",
    fact: OF_TWIN,
  },
  sameHash: {
    id: "store-whole-keys",
    title: "identify a key by its text, or by a long hash",
    text: "This trial simulates a collision. With 32 bits, its chance among 10,000 keys is 1%. Store the key or its SHA-256, and compare that.",
    fact: "The service stores a hash of the key with fewer than 40 bits. This trial gives the first request's rows the hash of the second key.",
  },
  longText: {
    id: "replay-first-response",
    title: "store the whole response, however long it is",
    text: "Give the stored response no limit of its own, and commit it with the effect.",
    fact: "A repeat with a short response is safe. The service also accepts a long text, which its response repeats.",
  },
  fraction: {
    id: "compare-exact-numbers",
    title: "compare the exact numbers of a payload",
    text: "Put each number into the fingerprint as the handler uses it, and do not round it there.",
    fact: "Under a used key, another whole number gets no replay. A number that differs by a fraction gets one.",
  },
  movedDigit: {
    id: "separate-fields",
    title: "keep the fields of a fingerprint apart",
    text: "Hash the JSON of the fields, and not their joined texts.",
    fact: "Two payloads whose fields join to the same text count as one. A change of one field alone gets no replay.",
  },
  swapped: {
    id: "separate-fields",
    title: "keep each value of a fingerprint with its field",
    text: "Hash the JSON of the fields. Sort it by their names, and not by their values.",
    fact: "Two payloads with the same values in other fields count as one. A change of one field alone gets no replay.",
  },
  refused: {
    id: "end-claim-on-error",
    title: "end the claim when a request is refused",
    text: "A request that has responded is no longer in flight. Store its refusal with its status, or free its key.",
    fact: "The service refuses the first request, which does no work.",
  },
};

export function identityRepair(seen: Seen): Repair | undefined {
  const { trial, first, last } = seen;
  const form = formIn(trial);
  if (form === undefined) return undefined;
  const { fact, ...repair } = REPAIRS[form];
  const ofKey = keyStatementsOf(seen);
  const lookup =
    last.find(({ step }) => step.hasKey) ??
    last.find((one) => ofKey.includes(one)) ??
    last.find((one) => tablesOf(one).length > 0);
  const isOfRefusal = (one: Statement): boolean => isLasting(one) && !first.includes(one) && !last.includes(one);
  const change = form === "afterRefusal" ? ofKey.find(isOfRefusal) : undefined;
  return { ...repair, about: (change ?? lookup)?.step, facts: [fact] };
}
