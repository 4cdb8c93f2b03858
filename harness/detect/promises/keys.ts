/** Which keys a service accepts. */
import { randomBytes } from "node:crypto";
import type { Client, Exchange } from "../client.ts";
import { answered, type Observation, type Trial, unseen } from "./observation.ts";

/** No publisher allows longer keys, and every web server takes such a header. */
const LENGTH_MAX = 1_025;
/** The shortest key that a run sends, unless keys are UUIDs. */
const SHORT = 17;

export async function ofKeys(trial: Trial): Promise<readonly Observation[]> {
  const { client, first } = trial;
  const missing = await client.send({ key: null });
  const short = await client.send({ key: newKey(SHORT) });
  const takesText = short.isSuccess;
  const tooLong = takesText ? await shortestTooLong(client, first.key.length) : null;
  // The keys of the scenario `malformed-keys`.
  const bad: Readonly<Record<string, Exchange>> = {
    ...(!missing.isSuccess && { "an empty key": await client.send({ key: "" }) }),
    ...(takesText
      ? { "a space and an umlaut": await client.send({ key: `${newKey(SHORT)} \u00fcber` }) }
      : { "no UUID": short }),
    ...(tooLong !== null && { "too long": tooLong }),
  };
  return [
    ofMissing(missing),
    ofMalformed(bad),
    await ofFormat(client, short),
    ...(takesText ? [ofLength(tooLong), await ofCase(trial, short)] : []),
  ];
}

function newKey(length: number): string {
  return `k-${randomBytes(length).toString("hex")}`.slice(0, length);
}

/** Null: the longest key was accepted. */
async function shortestTooLong(client: Client, known: number): Promise<Exchange | null> {
  let refused = await client.send({ key: newKey(LENGTH_MAX) });
  if (refused.isSuccess) return null;
  for (let accepted = known; refused.key.length > accepted + 1; ) {
    const tried = await client.send({ key: newKey(Math.floor((accepted + refused.key.length) / 2)) });
    if (tried.isSuccess) accepted = tried.key.length;
    else refused = tried;
  }
  return refused;
}

function ofMissing(missing: Exchange): Observation {
  const seen = `without a key: ${missing.shown}`;
  if (missing.isSuccess) return { promise: "key.missing", value: "executes", seen };
  return missing.isRefusal ? answered("key.missing", [missing], seen) : unseen("key.missing", seen);
}

function ofMalformed(bad: Readonly<Record<string, Exchange>>): Observation {
  const seen = Object.entries(bad)
    .map(([what, { answer }]) => `${what}: ${answer.status || "no answer"}`)
    .join("; ");
  const all = Object.values(bad);
  if (all.every(({ isRefusal }) => isRefusal)) return answered("key.malformed", all, seen);
  return { ...unseen("key.malformed", seen), fits: () => !all.some(({ isSuccess }) => isSuccess) };
}

async function ofFormat(client: Client, short: Exchange): Promise<Observation> {
  const promise = "key.format";
  const other = await client.send({ key: short.isSuccess ? `${newKey(SHORT)}:!~` : newKey(36) });
  const seen = `a short key that is no UUID: ${short.answer.status}; one ${short.isSuccess ? "with punctuation" : "as long as a UUID"}: ${other.answer.status}`;
  const isDecided = short.isSuccess ? other.isSuccess : short.isRefusal && other.isRefusal;
  return { promise, value: short.isSuccess ? "visible-ascii" : "uuid", seen, ...(!isDecided && { isOpen: true }) };
}

function ofLength(tooLong: Exchange | null): Observation {
  if (tooLong === null) return unseen("key.maxLength", `a key of ${LENGTH_MAX} characters was accepted`);
  const value = tooLong.key.length - 1;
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
