/**
 * Keeps the secrets of recorded traffic out of the target file. Each is first replaced by a test value. Only if the
 * service refuses that value does the secret become `${env:NAME}`.
 */

import { offersIn } from "../../../http/actions/offers.ts";
import { type Slot, slotName, slotsOf } from "../../../http/actions/slots.ts";
import { type Moved, variableFor } from "../../../http/curl/credentials.ts";
import { isCredentialHeader, isLikelyKey } from "../../../http/samples/key-place.ts";
import type { Sample } from "../../../http/samples/sample.ts";
import { TEST_PASSWORD, TEST_SECRET } from "../../../http/samples/test-values.ts";
import { allSecretsIn, secretsInMessage } from "../../../model/target/message-secrets.ts";
import { secretsInPath } from "../../../model/target/path-secrets.ts";
import { keepSecret, keptSecrets, SECRET_CHARACTERS_MIN } from "../../../model/target/secrets.ts";
import {
  CSRF_NAME,
  isCardField,
  isCodeField,
  isSecretField,
  isSecretParameter,
  isTokenField,
  PASSWORD_FIELD,
  SESSION_COOKIE,
} from "../../../model/text/secret-names.ts";
import { secretsInVariable } from "../../../target-file/variable-secrets.ts";
import { basic, type Recording } from "../recorded.ts";

/** A secret that is safe to replace anywhere. A short text or a plain word could also be part of other values. */
const DISTINCT = /^(?![a-z]{0,15}$)(?!https?:\/\/[^@?]*$)(?!.*\{\{).{8,}$/s;
/**
 * Matches a whole value inside JSON, a URL, or a connection string. A secret that does not match `DISTINCT` is replaced
 * only there.
 */
const INNER_VALUE = /(?<=": ?")[^"]+(?=")|(?<=[:=])[^\s:=@&;"]+(?=[@&;"]|$)/g;
/** A numeric argument in the text of a GraphQL query. */
const NAMED_NUMBER = /(?<=\b(\w+): ?)\d+\b/g;
/**
 * These fields are kept even if they equal a password, because test users are often `admin` with the password `admin`.
 */
const NAMES_A_USER = /user|login|name|role/i;
const TEST_CARD = "4242424242424242";
const OURS = [TEST_SECRET, TEST_PASSWORD, TEST_CARD];

export class Secrets {
  /** The values that are secret wherever they occur, the longest first. */
  readonly #distinct: readonly string[];
  /** The passwords. A form may repeat one in a field of any name. */
  readonly #passwords: ReadonlySet<string>;
  /** The values that are secret only under one name, each as `name value`. */
  readonly #named: ReadonlySet<string>;
  /** The tokens that the service issued in the recorded responses. */
  readonly #issued: ReadonlySet<string>;
  readonly #moved = new Map<string, Moved>();
  /** The secrets for which the service refused the test value and accepted the recorded one. */
  readonly #needed = new Set<string>();

  constructor({ requests, secrets = [] }: Recording) {
    const found = requests.flatMap(({ request, cookies, reply }) => [
      ...slotsOf(request).flatMap((slot) => (isSecretSlot(slot) ? slot.value : [])),
      ...secretsInMessage({ ...request, url: request.path }),
      ...secretsInMessage({ ...reply, requested: request.path }),
      ...[...cookies].flatMap(([name, value]) => (SESSION_COOKIE.test(name) ? value : [])),
      ...(reply === undefined ? [] : offersIn(reply))
        .filter(({ name }) => /token$|jwt/i.test(name) || isSecretSlot({ kind: "field", name, value: "" }))
        .map(({ value }) => value),
    ]);
    const distinct = [...new Set([...secrets, ...found, ...unnamedSecretsIn(requests)])].filter(
      (one) => DISTINCT.test(one) && !OURS.includes(one),
    );
    this.#distinct = distinct.sort((one, other) => other.length - one.length);
    const slots = requests.flatMap(({ request }) => slotsOf(request));
    this.#passwords = new Set(
      slots.filter(({ name, value }) => PASSWORD_FIELD.test(name) && value !== "").map(({ value }) => value),
    );
    this.#named = new Set(requests.flatMap(({ request }) => namedSecretsIn(request)));
    const offers = requests.flatMap(({ reply }) => (reply === undefined ? [] : offersIn(reply)));
    this.#issued = new Set(offers.flatMap(({ name, value }) => (isTokenField(name) ? value : [])));
    keepSecret(this.#distinct);
  }

  /**
   * The slot's value with its secrets replaced, or undefined if it has none. With `asRecorded`, environment variables
   * replace them instead of test values.
   */
  hidden(slot: Slot, asRecorded = false): string | undefined {
    const isIssued = slot.kind === "path" && this.#issued.has(slot.value);
    if (isSecretSlot(slot) || isIssued || this.#named.has(`${slot.name} ${slot.value}`))
      return this.#standIn(slot, asRecorded);
    const isRepeated = slot.kind === "field" && this.#passwords.has(slot.value) && !NAMES_A_USER.test(slot.name);
    return isRepeated ? this.#standIn({ ...slot, name: "password" }, asRecorded) : this.hiddenInside(slot, asRecorded);
  }

  /** Like `hidden`, for secrets that are only a part of the value. */
  hiddenInside(slot: Slot, asRecorded = false): string | undefined {
    const standIn = (value: string): string => this.#standIn({ ...slot, value }, asRecorded);
    const words = secretsInMessage({ body: slot.value }).filter((one) => !DISTINCT.test(one) && isUsable(one));
    const text = this.#distinct
      .reduce((rest, one) => rest.replaceAll(one, () => standIn(one)), slot.value)
      .replaceAll(INNER_VALUE, (one) => (words.includes(one) ? standIn(one) : one))
      .replaceAll(NAMED_NUMBER, (one, name: string) => (this.#named.has(`${name} ${one}`) ? standIn(one) : one));
    return text === slot.value ? undefined : text;
  }

  #standIn(slot: Slot, asRecorded: boolean): string {
    return (asRecorded || this.#needed.has(slot.value)) && isUsable(slot.value) ? this.variable(slot) : ownValue(slot);
  }

  /** Returns `${env:NAME}`, and sets that variable for the rest of `init`. */
  variable({ kind, name, value }: Slot): string {
    const isToken = name === "authorization" && !/^basic /i.test(value);
    const moved = this.#moved.get(value) ?? {
      name: variableFor(value, isToken ? "token" : name, process.env),
      value,
      place: isToken ? "the token in the header authorization" : `the ${kind === "header" ? kind : "value of"} ${name}`,
    };
    this.#moved.set(value, moved);
    process.env[moved.name] = value.replaceAll("$${", "${");
    return `\${env:${moved.name}}`;
  }

  /** Marks the request's recorded secrets as needed. Call it for a request that has worked. */
  settle(request: unknown): void {
    for (const { value } of this.movedIn(request)) this.#needed.add(value);
    keepSecret([...this.#needed]);
  }

  /** The environment variables for secrets that `written`, a part of the target file, refers to. */
  movedIn(written: unknown): readonly Moved[] {
    const text = JSON.stringify(written);
    return [...this.#moved.values()].filter(({ name }) => text.includes(`\${env:${name}}`));
  }
}

export function isSecretSlot({ kind, name }: Slot): boolean {
  if (kind !== "path" && CSRF_NAME.test(name)) return true;
  if (kind === "header") return isCredentialHeader(name);
  return kind !== "path" && (isCardField(name) || (kind === "query" ? isSecretParameter : isSecretField)(name));
}

/**
 * The values that are secret only under a certain name, as `name value`: short numbers, the `code` of a login, and
 * tokens in the path.
 */
function namedSecretsIn(request: Sample): readonly string[] {
  const { long, short } = allSecretsIn({ ...request, url: request.path });
  const codes = slotsOf(request).filter(({ name, value }) => isCodeField(name) && long.includes(value));
  return [
    ...short.map(({ name, digits }) => `${slotName(name)} ${digits}`),
    ...codes.map(({ name, value }) => `${name} ${value}`),
    ...secretsInPath(request.path).map(({ after, value }) => `${after} ${value}`),
  ];
}

/**
 * The secrets that no name reveals: those of the shell and of env files, and a random value that different routes all
 * send in one header. An idempotency key or the id of a trace differs between routes.
 */
function unnamedSecretsIn(requests: Recording["requests"]): readonly string[] {
  const samples = requests.map(({ request }) => request);
  const { named, inherited } = keptSecrets();
  const values = samples.flatMap(slotsOf).map(({ value }) => value);
  const headers = new Map(samples.flatMap((one) => Object.entries(one.headers)));
  const isConstant = (name: string, value: string): boolean => {
    const senders = samples.filter((one) => name in one.headers);
    return senders.every((one) => one.headers[name] === value) && new Set(senders.map(({ path }) => path)).size > 1;
  };
  return [
    ...[...named, ...inherited].filter((secret) => values.some((value) => value.includes(secret))),
    ...[...headers].flatMap(([name, value]) =>
      /^[\w+/=-]+$/.test(value) && !isLikelyKey(name) && isConstant(name, value) ? secretsInVariable(name, value) : [],
    ),
  ];
}

function isUsable(value: string): boolean {
  return value.length >= SECRET_CHARACTERS_MIN && !value.includes("{{") && !OURS.includes(value);
}

/**
 * The test value for a secret. `init` sets the service's own secrets to `TEST_SECRET`, so that value may work as its
 * API key.
 */
function ownValue({ name, value }: Slot): string {
  if (/^basic /i.test(value))
    return basic(`${Buffer.from(value.slice(6), "base64").toString().split(":")[0]}:${TEST_PASSWORD}`);
  if (/^[\d -]{13,}$/.test(value)) return TEST_CARD;
  if (/^\d+$/.test(value)) return "739182645028".slice(0, value.length);
  return PASSWORD_FIELD.test(name) ? TEST_PASSWORD : TEST_SECRET;
}
