/** Computes digests of calls to a mock, to recognise duplicate calls. */
import { type Fields, formFields } from "../../model/client/request-fields.ts";
import type { KeyPlace } from "../../model/target/target-dependencies.ts";
import { digestOf } from "../processor/keyed-request.ts";
import type { Incoming } from "../processor/processor-server.ts";

/**
 * These headers select the account at the provider, so they are compared. Others, such as a trace id, differ between
 * identical calls.
 */
const ACCOUNT_HEADERS = ["authorization", "x-api-key", "stripe-account", "stripe-context"];

const WORDS = /[\w+/=:.@%-]+/g;
/** Longer words are left out of the digest, because they may be random tokens even without a digit. */
const WORD_LENGTH_MAX = 19;
const CHARACTERS_MAX = 64 * 1024;

/**
 * A digest of a text without the words that may differ between two tries, such as a date, a `Message-ID`, or a token.
 */
export function likenessOf(text: string): string {
  const isSteady = (word: string): boolean => word.length <= WORD_LENGTH_MAX && !/\d/.test(word);
  return digestOf(text.slice(0, CHARACTERS_MAX).match(WORDS)?.filter(isSteady) ?? []).slice(0, 8);
}

/**
 * A digest of the call without its key. A copy of the key in another field stays, because it may be an item id that
 * distinguishes two charges.
 */
export function digestWithoutKey({ method, path, query, headers }: Incoming, body: Fields, place: KeyPlace | null) {
  const where: { readonly header?: string; readonly body?: string; readonly query?: string } = place ?? {};
  const without = (fields: Fields, key: string | undefined) => [...fields].filter(([at]) => at !== key).sort();
  return digestOf([
    method,
    path,
    without(formFields(query), where.query && `/${where.query}`),
    without(body, where.body),
    ACCOUNT_HEADERS.map((name) => headers[name]),
  ]);
}
