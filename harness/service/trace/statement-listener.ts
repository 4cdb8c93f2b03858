/** Records the statements that pass the store proxies, with their connections, transactions, and results. */

import type { StepSource, TracedStatement } from "../../model/run/trace.ts";
import type { Micros } from "../../model/target/operation.ts";
import { shortStatement } from "../../model/text/short-statement.ts";
import { type HeldSession, rowsIn, type SentStatement, type StepResult } from "../store-proxy/held-session.ts";
import type { Statement } from "../store-proxy/statement.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";
import { saltedHashOf } from "./call-payload.ts";
import { type Heard, type HeardSteps, VALUE_CHARACTERS_MAX } from "./heard.ts";

const TEXT_CHARACTERS = { wanted: 400, most: 800 };
const KEY_CHARACTERS_MAX = 80;
const RESULT_CHARACTERS_MAX = 200;
/** Texts are cut to this length first, because the patterns that shorten them are slow on very long input. */
const READ_CHARACTERS_MAX = 16 * 1024;

/** Statements that change no data but are traced, because they control a transaction. */
const SHAPES_TRANSACTION = /^(savepoint|rollback)\b|\bisolation level\b(?= [rs])/;

/** Matches the parts of a Redis key that differ between operations. */
const VALUE_IN_KEY = /[\w-]*\d[\w-]*|[\w-]{24,}/g;

/** Matches a long word in a Redis command, which may be Base64. The proxy has already replaced its digits with `?`. */
const LONG_WORD = /[\w?+/=%-]{12,}/g;
/** Distinguishes a random token from a name, which has few capitals and has digits only between words. */
const LOOKS_RANDOM = /[a-zA-Z]\?+[a-zA-Z]|[a-zA-Z?]{24}|^(?=.*[a-z])(?:[^A-Z]*[A-Z]){5}/;

interface Connection {
  readonly number: number;
  transaction: number;
  isInTransaction: boolean;
  /** Statements without a result so far. */
  readonly waiting: Heard<TracedStatement>[];
}

export class StatementListener {
  readonly #heard: HeardSteps;
  readonly #now: () => Micros;
  readonly #clean: (text: string) => string;
  readonly #connections = new Map<HeldSession, Connection>();
  #transactions = 0;

  constructor(heard: HeardSteps, now: () => Micros, clean: (text: string) => string) {
    this.#heard = heard;
    this.#now = now;
    this.#clean = clean;
  }

  /** Listens until the returned function is called. */
  listen(proxy: StoreProxy, source: StepSource): () => void {
    proxy.tap = {
      sent: (session, sent) =>
        this.#heard.isWanted() && isTold(sent.statement) && !proxy.isUntraced?.(session)
          ? this.#sent(session, sent, source, proxy.sendsWhileIdle(sent.statement))
          : undefined,
      ended: (session, lacksResponse) => this.#ended(session, source, lacksResponse),
    };
    return () => {
      proxy.tap = undefined;
    };
  }

  #sent(session: HeldSession, sent: SentStatement, source: StepSource, isBackground: boolean) {
    const { statement, identity, isSplitCommit, heldAt } = sent;
    const connection = this.#connectionOf(session);
    if (!connection.isInTransaction) connection.transaction = ++this.#transactions;
    const heard: Heard<TracedStatement> = {
      values: identity.slice(0, VALUE_CHARACTERS_MAX),
      ...(heldAt !== undefined && { heldAt: this.#now() - 1000 * (performance.now() - heldAt) }),
      step: {
        ...{ type: "statement", at: this.#now(), endedAt: null, ...source, names: [], result: "" },
        ...{
          connection: connection.number,
          transaction: connection.transaction,
          ...described(statement, identity, this.#clean),
        },
        ...((statement.kind === "read" || statement.kind === "write") && { digest: saltedHashOf(identity) }),
        ...(isSplitCommit && { isAutocommit: true }),
        ...(isBackground && { isBackground }),
      },
    };
    this.#heard.add(heard);
    connection.waiting.push(heard);
    if (!isBackground) this.#heard.open += 1;
    return (result: StepResult): void => this.#answered(session, heard, result);
  }

  #answered(session: HeldSession, heard: Heard<TracedStatement>, { result, hasFailed }: StepResult): void {
    const connection = this.#connectionOf(session);
    // A closed connection is not a result, because the store may still have executed the statement.
    if (session.isEnded || connection.waiting.shift() !== heard) return;
    const { isInTransaction } = session;
    connection.isInTransaction = isInTransaction;
    heard.step = {
      ...heard.step,
      endedAt: this.#now(),
      // Hide a truncated value. It may end with part of a secret, which redaction would miss.
      result: result.endsWith("…") ? "a value" : this.#clean(result).slice(0, RESULT_CHARACTERS_MAX),
      ...(hasFailed && { hasFailed }),
      ...(isInTransaction && { staysOpen: true }),
    };
    // If the client sent the next statement before this result, correct that statement's transaction number.
    const [next] = connection.waiting;
    if (next !== undefined) {
      connection.transaction = isInTransaction ? heard.step.transaction : ++this.#transactions;
      next.step = { ...next.step, transaction: connection.transaction };
    }
    if (heard.step.isBackground) return;
    this.#heard.open -= 1;
    if (heard.step.kind === "write" && rowsIn(result) !== 0) this.#heard.activeAt = performance.now();
  }

  #ended(session: HeldSession, source: StepSource, lacksResponse: boolean): void {
    const connection = this.#connections.get(session);
    if (connection === undefined) return;
    const { number, transaction, isInTransaction: wasInTransaction, waiting } = connection;
    this.#heard.open -= waiting.splice(0).filter(({ step }) => !step.isBackground).length;
    if (!wasInTransaction && !lacksResponse) return;
    const at = this.#now();
    const step = { at, endedAt: at, ...source, names: [], connection: number, transaction, wasInTransaction };
    this.#heard.add({ values: "", step: { type: "disconnect", ...step } });
  }

  #connectionOf(session: HeldSession): Connection {
    const known = this.#connections.get(session);
    if (known !== undefined) return known;
    const connection = { number: this.#connections.size + 1, transaction: 0, isInTransaction: false, waiting: [] };
    this.#connections.set(session, connection);
    return connection;
  }
}

/** Shortens and redacts a statement for a trace. */
export function described(
  { text, kind, reads, writes, namesKeys, calls = [] }: Statement,
  identity: string,
  redact: (text: string) => string,
) {
  // Restore MySQL's `insert ignore`, which the store proxy normalises to a plain `insert`.
  const whole = /^\s*insert\s+ignore\b/i.test(identity) ? text.replace(/^insert into/, "insert ignore into") : text;
  const plain = redact(whole).slice(0, READ_CHARACTERS_MAX);
  const clean = namesKeys ? withoutTokens(plain) : plain;
  const shown = (names: readonly string[]) =>
    namesKeys
      ? [
          ...new Set(
            names.map((name) => withoutTokens(redact(name).replace(VALUE_IN_KEY, "?")).slice(0, KEY_CHARACTERS_MAX)),
          ),
        ]
      : names;
  // The proxy replaces a long key in a command with `?`, so put the masked key back.
  const [key] = namesKeys ? shown([...writes, ...reads]) : [];
  const named =
    key === undefined ? clean : clean.replace(/^(?!eval|fcall)(\w+) \?(?= |$)/, (_, name) => `${name} ${key}`);
  const short = shortStatement(named, TEXT_CHARACTERS.wanted, TEXT_CHARACTERS.most);
  return { text: short, kind, reads: shown(reads), writes: shown(writes), ...(calls.length > 0 && { calls }) };
}

/** Masks random-looking words. They may be session ids, which redaction misses if no response contained them. */
function withoutTokens(text: string): string {
  return text.replace(LONG_WORD, (word) => (LOOKS_RANDOM.test(word) ? "?" : word));
}

export function isTold({ kind, text, namesKeys, waitsInStore }: Statement): boolean {
  return !waitsInStore && (kind !== "none" || (!namesKeys && SHAPES_TRANSACTION.test(text)));
}
