/** Probes which idempotency keys a service accepts. */
import { randomBytes } from "node:crypto";
import type { Client, Exchange } from "../client.ts";
import { answered, type Observation, type Trial, unseen } from "./observation.ts";

/** The longest key to try. No published API allows longer keys, and every web server accepts such a header. */
const LENGTH_MAX = 1_025;
/** The length of the shortest key that a run sends, unless keys must be UUIDs. */
const SHORT = 17;
const A_SERVER_ERROR = "a server error";

export async function ofKeys(trial: Trial): Promise<readonly Observation[]> {
  const { client, first } = trial;
  // A key in the path cannot be left out, because the path would then name another resource.
  const missing = "path" in client.target.contract.key.placement ? null : await client.send({ key: null });
  const short = await sendWith(client, () => newKey(SHORT));
  const takesText = short.isSuccess;
  const tooLong = takesText ? await shortestTooLong(client, first.key.length) : null;
  // Sends the same kinds of bad keys as the scenario `malformed-keys`.
  const bad: Readonly<Record<string, Exchange>> = {
    ...(missing?.isSuccess === false && { "an empty key": await client.send({ key: "" }) }),
    ...(takesText
      ? { "a space and an umlaut": await sendWith(client, () => `${newKey(SHORT)} \u00fcber`) }
      : { "no UUID": short }),
    ...(tooLong?.isRefusal && { "too long": tooLong }),
  };
  return [
    ...(missing === null ? [] : [ofMissing(missing), ofMalformed(bad)]),
    await ofFormat(client, short),
    ...(takesText ? [ofLength(tooLong), await ofCase(trial, short)] : []),
  ];
}

function sendWith(client: Client, key: () => string): Promise<Exchange> {
  return client.sendNew(() => ({ key: key() }));
}

function newKey(length: number): string {
  return `k-${randomBytes(length).toString("hex")}`.slice(0, length);
}

/** Finds the shortest refused key by binary search. Returns null if the longest key was accepted. */
async function shortestTooLong(client: Client, known: number): Promise<Exchange | null> {
  let refused = await sendWith(client, () => newKey(LENGTH_MAX));
  if (refused.isSuccess) return null;
  for (let accepted = known; refused.key.length > accepted + 1; ) {
    const length = Math.floor((accepted + refused.key.length) / 2);
    const tried = await sendWith(client, () => newKey(length));
    if (tried.isSuccess) accepted = tried.key.length;
    else refused = tried;
  }
  return refused;
}

function ofMissing(missing: Exchange): Observation {
  const seen = `without a key: ${missing.shown}`;
  if (missing.isSuccess) return { promise: "key.missing", value: "executes", seen };
  if (missing.isError) return { promise: "key.missing", actual: A_SERVER_ERROR, seen: `${seen}, which a run reports` };
  return missing.isRefusal ? answered("key.missing", [missing], seen) : unseen("key.missing", seen);
}

function ofMalformed(bad: Readonly<Record<string, Exchange>>): Observation {
  const seen = Object.entries(bad)
    .map(([what, { answer }]) => `${what}: ${answer.status || "no response"}`)
    .join("; ");
  const all = Object.values(bad);
  if (all.every(({ isRefusal }) => isRefusal)) return answered("key.malformed", all, seen);
  if (all.some(({ isError }) => isError)) {
    // A run checks for a refusal only if no key was accepted. The scenario sends all these keys, and would report one
    // that the service accepts on purpose.
    const isChecked = !all.some(({ isSuccess }) => isSuccess);
    return {
      promise: "key.malformed",
      actual: A_SERVER_ERROR,
      seen: `a malformed key gets a server error (${seen})${isChecked ? ", which a run reports" : ""}`,
    };
  }
  return { ...unseen("key.malformed", seen), fits: () => !all.some(({ isSuccess }) => isSuccess) };
}

async function ofFormat(client: Client, short: Exchange): Promise<Observation> {
  const promise = "key.format";
  const other = await sendWith(client, () => (short.isSuccess ? `${newKey(SHORT)}:!~` : newKey(36)));
  const seen = `a short key that is not a UUID: ${short.answer.status}; one ${short.isSuccess ? "with punctuation" : "as long as a UUID"}: ${other.answer.status}`;
  const isDecided = short.isSuccess ? other.isSuccess : short.isRefusal && other.isRefusal;
  return { promise, value: short.isSuccess ? "visible-ascii" : "uuid", seen, ...(!isDecided && { isOpen: true }) };
}

function ofLength(tooLong: Exchange | null): Observation {
  if (tooLong === null) return unseen("key.maxLength", `a key of ${LENGTH_MAX} characters was accepted`);
  const value = tooLong.key.length - 1;
  if (tooLong.isError) {
    const seen = `a key of ${value + 1} characters got ${tooLong.shown}, which a run reports. Write \`maxLength: ${value}\` when it gets a 4xx, or to accept this`;
    return { promise: "key.maxLength", actual: value, seen };
  }
  return { promise: "key.maxLength", value, seen: `${value} characters were accepted; ${value + 1}: ${tooLong.shown}` };
}

async function ofCase({ client, identity }: Trial, lower: Exchange): Promise<Observation> {
  const upper = await client.send({ key: lower.key.toUpperCase() });
  if (upper.isSuccess && !identity.isSame(lower, upper)) {
    return { promise: "key.caseSensitive", value: true, seen: "a used key in upper case was another key" };
  }
  const seen = `a used key in upper case was not seen to be another key: ${upper.shown}`;
  return { ...unseen("key.caseSensitive", seen), fits: () => !identity.isVisible && !upper.isRefusal };
}
