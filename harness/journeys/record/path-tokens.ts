/** Finds secrets in URL paths, with the help of the recording's earlier requests, responses, and stored rows. */
import { unescape as percentDecoded } from "node:querystring";
import { bodyFields, fieldText } from "../../model/client/request-fields.ts";
import { hasText } from "../../model/run/row-search.ts";
import { allSecretsIn, type HttpMessage } from "../../model/target/message-secrets.ts";
import { MAY_TAKE_TOKEN, secretsInPath } from "../../model/target/path-secrets.ts";
import { keepShortSecret, keepToken } from "../../model/target/secrets.ts";
import { SHORT_NUMBER, UNIQUE_DIGITS_MIN } from "../../model/target/short-secrets.ts";
import { isPlainNumberName, isTokenField } from "../../model/text/secret-names.ts";
import { type Checkpoint, tablesIn } from "../play/state/checkpoint.ts";

/** A plain word is not hidden, because a password such as `admin` may also be a path segment. */
const WORD = /^[a-z-]{1,15}$/;
/** A shorter stored token could equal a path segment by chance. */
const STORED_CHARACTERS_MIN = 8;

export class PathTokens {
  readonly #known: Set<string>;
  readonly #short = new Set<string>();

  /** `secrets` are the secret values from the target file and its environment variables. */
  constructor(secrets: readonly string[]) {
    this.#known = new Set(secrets.filter((one) => !WORD.test(one)));
  }

  learnFrom(message: HttpMessage): void {
    const { long, short } = allSecretsIn(message);
    for (const secret of long) if (!WORD.test(secret)) this.#known.add(secret);
    for (const { digits } of short) this.#short.add(digits);
    if (message.status === undefined) return;
    const fields = bodyFields(message.body ?? "", "");
    for (const pointer of fields.keys()) if (isTokenField(pointer)) this.#known.add(fieldText(fields, pointer) ?? "");
  }

  /** Returns the secret segments of the path, and registers them for redaction in all later output. */
  hideIn(path: string, state: Checkpoint): readonly string[] {
    const parts = path.replace(/\?.*/s, "").split("/");
    const byForm = secretsInPath(path).map(({ value }) => value);
    return parts.filter((part, index) => {
      const [value, after = ""] = [percentDecoded(part), parts[index - 1]];
      const isKnown = this.#known.has(value) || isStoredToken(value, state);
      const isCode = this.#short.has(value) && (MAY_TAKE_TOKEN.test(after) || !mayBeId(value, after, state));
      const isSecret = isKnown || isCode || byForm.includes(part);
      if (part === "" || !isSecret) return false;
      if (SHORT_NUMBER.test(part)) keepShortSecret({ digits: part, name: `${after}/` });
      else for (const spelling of [part, value]) keepToken(spelling);
      return true;
    });
  }
}

/** Whether the value is stored in a token column. The test may have read such a token from an email or the database. */
function isStoredToken(value: string, state: Checkpoint): boolean {
  if (value.length < STORED_CHARACTERS_MIN) return false;
  return [...tablesIn(state).values()].some(({ rows }) => {
    if (!hasText(rows, JSON.stringify(value))) return false;
    const columns = Object.keys(rows.values().next().value ?? {}).filter(isTokenField);
    return columns.some((column) => [...rows.values()].some((row) => row[column] === value));
  });
}

function mayBeId(value: string, after: string, state: Checkpoint): boolean {
  if (value.length < UNIQUE_DIGITS_MIN || isPlainNumberName(after)) return true;
  return [...tablesIn(state).values()].some(({ rows }) => rows.has(value));
}
