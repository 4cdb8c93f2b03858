/**
 * Observes the response to a used key with another payload, from another caller, at another operation, and after an
 * error.
 */

import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { changeableFields, spellingsOf } from "../../../model/target/payload.ts";
import type { Client, Exchange } from "../client.ts";
import { ofMismatch } from "./mismatch-code.ts";
import { type Observation, type PromiseName, type Trial, unseen } from "./observation.ts";
import { isRefusedAlike } from "./refused-alike.ts";
import { sendSettled } from "./settled.ts";

const ACCEPTED = "another payload is accepted";

export async function ofPayloads({ client, identity }: Trial): Promise<readonly Observation[]> {
  const [field] = changeableFields(client.operation);
  const open = (seen: string): readonly Observation[] => [unseen("fingerprint", seen), unseen("mismatch", seen)];
  if (field === undefined) return open("not tried: `outcome` names no field");
  const payload = { kind: "changed", field } as const;
  const alone = await client.send({ payload });
  if (!alone.isSuccess) return open(`another ${field} is refused with a new key too: ${alone.shown}`);
  const first = await sendSettled(client);
  const fingerprint = await ofSpellings({ client, identity, first });
  const other = await client.send({ operation: first.operation, payload });
  const seen = `a used key with another ${field}: ${other.shown}`;
  if (other.isRefusal && isRefusedAlike(other, await client.sendTwin(first, { payload })))
    return [fingerprint, unseen("mismatch", `${seen}, and a new key is refused in the same way`)];
  if (other.isRefusal) return [fingerprint, await ofMismatch(client, other, seen)];
  if (other.isError) return [fingerprint, unpromised("a server error", seen)];
  if (!other.isSuccess) return open(seen);
  // Changes all fields, because the fingerprint may leave out only the first one.
  const all = await client.send({ operation: first.operation, payload: { kind: "other" } });
  if (all.isRefusal && !isRefusedAlike(all, await client.sendTwin(first, { payload: { kind: "other" } }))) {
    const lacking = `${seen}, although other fields are compared, which a run reports`;
    return [
      { promise: "fingerprint", value: "canonical", seen: `other fields than ${field} are compared` },
      unpromised(ACCEPTED, lacking),
    ];
  }
  if (!identity.isSame(first, other)) {
    const executed = `${seen}, and it was executed as a new operation`;
    return [unseen("fingerprint", "another payload was executed"), unpromised(ACCEPTED, executed)];
  }
  return [
    {
      promise: "fingerprint",
      actual: "none",
      seen: `a used key with another ${field} got the first response, which a run reports. Write \`fingerprint: none\` if only the key counts by design`,
    },
    { ...unseen("mismatch", seen), fits: () => false },
  ];
}

function unpromised(actual: string, seen: string): Observation {
  return { promise: "mismatch", actual, seen };
}

async function ofSpellings({ client, identity, first }: Trial): Promise<Observation> {
  const { operation, target } = client;
  const spellings = spellingsOf(operation, { ...target.contract, fingerprint: "canonical" }).filter(
    ({ name }) => name === "reordered" || (name === "spaced" && operation.request.form === undefined),
  );
  if (spellings.length === 0) return unseen("fingerprint", "not tried: the body cannot be serialized in another way");
  const responses: Exchange[] = [];
  for (const spelling of spellings)
    responses.push(await client.send({ operation: first.operation, payload: { kind: "spelling", ...spelling } }));
  const seen = `the same fields, ${responses.map(({ answer }, index) => `${spellings[index]?.name}: ${answer.status}`).join("; ")}`;
  if (responses.every((one) => identity.isSame(first, one)))
    return { promise: "fingerprint", value: "canonical", seen };
  if (responses.every(({ isRefusal }) => isRefusal)) return { promise: "fingerprint", value: "raw", seen };
  return {
    ...unseen("fingerprint", seen),
    fits: (claimed) => claimed !== "canonical" || !responses.some(({ isRefusal }) => isRefusal),
  };
}

/**
 * Tests the scope of keys by reusing a key of `client` in another request. `other` and `plan` give that request a
 * different caller, operation, or query.
 */
export async function ofScope(
  promise: PromiseName,
  client: Client,
  other: Client,
  plan: Partial<AttemptPlan> = {},
): Promise<Observation> {
  const alone = await other.send(plan);
  if (!alone.isSuccess) return unseen(promise, `the other request is refused with a new key too: ${alone.shown}`);
  const first = await sendSettled(client);
  const seenAs = ({ shown }: Exchange): string => `a used key with another ${promise.replace("scope.", "")}: ${shown}`;
  const own = await other.send({ ...plan, key: first.key });
  const retry = await client.send({ operation: first.operation });
  const isFirst = ({ answer }: Exchange): boolean => answer.body.text === retry.answer.body.text;
  const isOwn = own.answer.body.text.includes(own.reference) || (isFirst(first) && !isFirst(own));
  if (own.isSuccess && isOwn) return { promise, value: ["separate"], seen: seenAs(own) };
  // Tries again with the same marker, because the different marker may have been the only reason for a refusal.
  const equal = await other.send({ ...plan, operation: first.operation });
  if (own.isRefusal && equal.isRefusal) return { promise, value: ["mismatch"], seen: seenAs(equal) };
  const isShared =
    equal.isSuccess && isFirst(equal) && (own.isRefusal || own.answer.body.text.includes(first.reference));
  if (!isShared) return unseen(promise, seenAs(equal));
  return {
    promise,
    actual: ["shared"],
    seen: `${seenAs(equal)} with the first response, which a run reports. Write \`[shared]\` if you mean this`,
  };
}

/** Observes whether a failed request stores its error or releases its key. `plan` describes the request that fails. */
export async function ofError(promise: PromiseName, client: Client, plan: Partial<AttemptPlan>): Promise<Observation> {
  const failed = await sendSettled(client, plan);
  const { operation, answer } = failed;
  if (failed.isSuccess || answer.status === 0)
    return unseen(promise, `the request that should fail got ${failed.shown}`);
  const retry = await client.send({ ...plan, operation });
  const corrected = await client.send({ operation });
  const seen = `after a ${answer.status}, a correct request with the same key: ${corrected.shown}`;
  if (corrected.isSuccess) return { promise, value: ["released"], seen };
  const isStored = retry.answer.status === answer.status && retry.answer.body.text === answer.body.text;
  return isStored ? { promise, value: ["stored"], seen } : unseen(promise, seen);
}
