/** Repairs for a service that confuses keys which look alike. */
import { isMismatch, isSuccess, name } from "../../../judge/evidence/answers.ts";
import { keysAlike, type Likeness } from "../../keys-alike.ts";
import { bodyOf, isBefore, isSameRequest, isSameResponse } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import type { Evidence, Repair } from "../repair.ts";

export const caseSensitiveKeys: Repair = {
  id: "case-sensitive-keys",
  title: "tell upper case from lower case in keys",
  code: "key varbinary(255)   -- MySQL; in PostgreSQL, text and not citext",
  text: "The column, its index, and the code must tell “ABC” from “abc”.",
  requires: "a new key that differs from a used one only in case was treated as used, and no unlike key was",
  evidence: (incident) => confused(incident, "case", "differ only in upper and lower case"),
};

export const separateKeySuffixes: Repair = {
  id: "separate-key-suffixes",
  title: "keep a key apart from the same key with a suffix",
  code: "primary key (key, kind), not key || ':response'",
  text: "Match whole keys. A client may choose a key that ends like one of your own record names.",
  requires: "of two keys of which one begins with the other, one was treated as used, and no unlike key was",
  evidence: (incident) => confused(incident, "suffix", "differ only in a suffix"),
};

export const storeWholeKeys: Repair = {
  id: "store-whole-keys",
  title: "store the whole key, or refuse it",
  code: "key text not null",
  text: "Refuse a key that is too long before any work. Two keys that differ only at their end are two keys.",
  requires: "two long keys that differ only at their end were confused, or the store has only the beginning of a key",
  explains: [separateKeySuffixes],
  evidence: (incident) => cutRecord(incident) ?? confused(incident, "end", "differ only in their last character"),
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
  // Funds or a quota that ran out refuse every later key too.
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

/** A shorter record may belong to another key by chance. */
const CUT_CHARACTERS_MIN = 32;

function cutRecord({ history: { records, groups }, first, last }: Incident): Evidence | null {
  const { key } = last.attempt;
  if (key === null || !records.known || records.value.has(key)) return null;
  for (let length = key.length - 1; length >= CUT_CHARACTERS_MIN; length -= 1) {
    const cut = key.slice(0, length);
    if (!records.value.has(cut) || groups.some((group) => group.key === cut)) continue;
    return {
      facts: [
        `The key of ${name(last)} has ${key.length} characters. The store has a record of only the first ${length}.`,
      ],
      attempts: [first, last],
    };
  }
  return null;
}
