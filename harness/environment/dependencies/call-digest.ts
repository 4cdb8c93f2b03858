/** Recognizes two calls that ask for the same thing. */
import { type Fields, formFields } from "../../model/client/request-fields.ts";
import type { KeyPlace } from "../../model/target/target-dependencies.ts";
import { digestOf } from "../processor/keyed-request.ts";
import type { Incoming } from "../processor/processor-server.ts";

/** They choose the account at the provider. Other headers, such as a trace id, differ between identical calls. */
const ACCOUNT_HEADERS = ["authorization", "x-api-key", "stripe-account", "stripe-context"];

const WORDS = /[\w+/=:.@%-]+/g;
/** A longer word may be a random token, even without a digit. */
const WORD_LENGTH_MAX = 19;
const CHARACTERS_MAX = 64 * 1024;

/** Leaves out each word that may differ between two tries of one call, such as a date, a `Message-ID`, or a token. */
export function likenessOf(text: string): string {
  const isSteady = (word: string): boolean => word.length <= WORD_LENGTH_MAX && !/\d/.test(word);
  return digestOf(text.slice(0, CHARACTERS_MAX).match(WORDS)?.filter(isSteady) ?? []).slice(0, 8);
}

/** A copy of the key in another field counts: it may be the id of an item, which tells two charges apart. */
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
