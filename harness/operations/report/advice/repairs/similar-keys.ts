/** Repairs for a service that confuses keys which look alike. */

import { isMismatch, isSuccess, name } from "../../../../model/run/responses.ts";
import { UUID_CHARACTERS } from "../../../../model/text/ids.ts";
import { keysAlike, type Likeness } from "../../failures/keys-alike.ts";
import { bodyOf, isBefore, isSameRequest, isSameResponse, statusOf } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import type { Evidence, Repair } from "../repair.ts";

export const caseSensitiveKeys: Repair = {
  id: "case-sensitive-keys",
  title: "tell upper case from lower case in keys",
  code: "key varbinary(255)   -- MySQL; in PostgreSQL, text and not citext",
  text: "The column, its index, and the code must tell “ABC” from “abc”.",
  statement: "first-use",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence: (incident) => confused(incident, "case", "differ only in upper and lower case"),
};

export const separateKeySuffixes: Repair = {
  id: "separate-key-suffixes",
  title: "keep a key apart from the same key with a suffix",
  code: "primary key (key, kind), not key || ':response'",
  text: "Match whole keys. A client may choose a key that ends like one of your own record names.",
  statement: "first-use",
  recipe: { with: ["other-request"], without: ["fault"] },
  evidence: (incident) => confused(incident, "suffix", "differ only in a suffix"),
};

export const storeWholeKeys: Repair = {
  id: "store-whole-keys",
  title: "store the whole key, or refuse it",
  code: "key text not null",
  text: "Refuse a key that is too long before any work. Two keys that differ only at their end are different keys.",
  statement: "first-use",
  recipe: { with: ["other-request"], without: ["fault"] },
  explains: [separateKeySuffixes],
  evidence: (incident) =>
    unusable(incident) ?? missingRecord(incident) ?? confused(incident, "end", "differ only in their last character"),
};

function confused(incident: Incident, likeness: Likeness, words: string): Evidence | null {
  const { history, controls, first, last, attempts, faults, violation } = incident;
  if (faults.length > 0 || controls.confusesUnlikeKeys() || !attempts.every((one) => isSameRequest(first, one)))
    return null;
  const twin = history.attempts.find(
    (one) =>
      keysAlike(one.attempt.key, last.attempt.key) === likeness && isBefore(one, last) && isSuccess(history, one),
  );
  if (twin === undefined) return null;
  // Checks that a later key succeeded. Otherwise exhausted funds or quota may explain the refusal.
  const hasGoneOn = history.groups.some(({ attempts: [one] }) => one && isBefore(last, one) && isSuccess(history, one));
  const isAboutKey = hasGoneOn || /idempoten|key/i.test(bodyOf(last));
  const hasTwinResponse = violation.harm !== undefined && isSameResponse(twin, last);
  const isRefused: boolean = isAboutKey && isMismatch(history.contract, last);
  if (!hasTwinResponse && !isRefused) return null;
  return {
    facts: [
      `The keys of ${name(twin)} and ${name(last)} ${words}.`,
      hasTwinResponse
        ? "Both got the same response."
        : `${last.attempt.id} was refused as a mismatch, although no other payload had its key.`,
    ],
    attempts: [twin, last],
  };
}

/** Detects a key that always gets a server error, while no key of its format has succeeded. */
function unusable({ first, attempts, history, controls, invariant }: Incident): Evidence | null {
  if (invariant !== "duplicates-cause-no-server-error" || history.faults.length > 0) return null;
  const oddity = attempts.every((one) => statusOf(one) === 500) ? controls.oddityOf(first) : undefined;
  // Does not blame the key's format if ordinary keys get server errors too.
  if (oddity === undefined || controls.failsAlone()) return null;
  const fact =
    oddity.is === "too-long"
      ? `The key of ${name(first)} has ${first.attempt.key?.length} characters. The longest key that succeeded has ${oddity.longest}.`
      : `The key of ${name(first)} is not a UUID. Every key that succeeded is one.`;
  return {
    facts: [fact, "Every request with this key got a 500."],
    attempts: [first],
    text: "Check the length and the form of a key before any work, and respond with 400 to one that you cannot store. Or give its column a type that holds it.",
  };
}

function missingRecord({ history, first, attempts, faults }: Incident): Evidence | null {
  const { records, groups } = history;
  const length = first.attempt.key?.length ?? 0;
  // Only a key that is longer than a UUID counts as too long, because a lower limit would break every key.
  if (length <= UUID_CHARACTERS || !records.known || faults.length > 0 || !isSuccess(history, first)) return null;
  const retry = attempts.find((one) => isBefore(first, one) && isSameRequest(first, one) && !isSuccess(history, one));
  const isByLength = groups.every(({ key }) => records.value.has(key) === key.length < length);
  if (retry === undefined || !isByLength || groups.every(({ key }) => key.length >= length)) return null;
  return {
    facts: [
      `${name(first)} had a key of ${length} characters, and its retry ${name(retry)} got no replay.`,
      "The store has a record of every shorter key of this scenario, and none under this whole key.",
    ],
    attempts: [first, retry],
  };
}
