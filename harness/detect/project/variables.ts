/**
 * Proposes `start.env`. A variable that is set wins over an env file that the service loads. So each address and each
 * secret of such a file gets a value here, and none of them is copied.
 */

import type { Assignment } from "./env-files.ts";
import { KAFKA_ADDRESS } from "./kafka-broker.ts";
import type { Read } from "./read-variables.ts";
import { type Drivers, storeValue, usualKind } from "./store-variables.ts";

export interface Variable {
  readonly name: string;
  readonly value: string;
  readonly why?: string;
  /** The env file whose value must not be used. */
  readonly replaces?: string;
}

/** 32 characters, which also suits a key for AES-256. */
export const TEST_SECRET = "idemproof-test-secret-0123456789";
/** Base64 after the prefix, as Standard Webhooks demand. */
export const WEBHOOK_SECRET = "whsec_aWRlbXByb29mLXRlc3Qtc2VjcmV0";
/** No resolver knows this name (RFC 2606). */
export const NO_HOST = "unset.invalid";

const COPIED = "from";
const OF_THE_MACHINE = /^(NODE_|NPM_|PYTHON|CI$|HOME$|PATH$|USER$|PWD$|TZ$|DJANGO_SETTINGS)|_PROXY$/;
const OF_OTHERS = /^(VITE|NEXT_PUBLIC|REACT_APP|PGADMIN|COMPOSE)_|SHADOW/;
const OF_TESTS = /(^|_)TEST(_|$)/;
const OWN = "^((APP|API|SERVER|HTTP|WEB|SERVICE|LISTEN|BIND|BACKEND|EXPRESS|FASTIFY|NEST)_)*";
/** The key that the service demands of its callers. */
export const OWN_KEY =
  /^((APP|ADMIN|SERVICE|INTERNAL|MERCHANT|CLIENT|DEMO|MASTER)_)?(API|AUTH|ACCESS|ADMIN|BEARER)_?(KEY|TOKEN)S?$/;
const RATE_LIMIT =
  /^(\w+_)?(RATE_?LIMIT(ER)?|THROTTLE)(_(MAX|LIMIT|REQUESTS|POINTS|BURST|CAPACITY|RP[SM]|PER_(SECOND|MINUTE)))*$/;
const TELEMETRY = /SENTRY|OTEL|DATADOG|^DD_|NEW_?RELIC|POSTHOG|HONEYCOMB|BUGSNAG|ROLLBAR/;
/** Addresses that the service puts into responses, and does not call. */
const NOT_CALLED =
  /FRONT|CORS|ORIGIN|CALLBACK|REDIRECT|PUBLIC|SITE|CLIENT_UR|SUCCESS|CANCEL|RETURN|ISSUER|AUDIENCE|DOMAIN|^((APP|API|WEB|SERVER|BACKEND|BASE|HOST)_)*UR[LI]$/;
const SECRET_NAME = /SECRET|PASSW|TOKENS?$|(^|_|API)KEYS?(_ID|_BASE)?$|PRIVATE|CREDENTIAL|SALT$|_PASS$|_PWD$|_SID$/;
const SETTING = /(TTL|EXPIR\w*|ALGORITHM|HEADER|PREFIX|LENGTH|ROUNDS|_MS|SECONDS|MINUTES|DAYS|ENABLED)$/;
const SECRET_VALUE =
  /-----BEGIN|(?=[\w+/=-]*\d)(?=[\w+/=-]*[a-z])[\w+/=-]{24,}|^(sk|rk|key|SG|re|xox\w|gh\w)[-_.]\w{6}/i;
const ADDRESS =
  /:\/\/|\b(host|server|data source)=|^(localhost|[\w-]+(\.[\w-]+)+):\d+|^\d+(\.\d+){3}$|^([\w-]+\.){2,}(com|net|org|io|cloud|tech|internal)$/i;

interface Known {
  readonly name: string;
  readonly read: Read | undefined;
  readonly assigned: Assignment | undefined;
  /** The service may get it from an env file or from the user's shell. */
  readonly isInherited: boolean;
  readonly value: string;
}

/** `loadsEnvFiles`: the service reads the plain values of its env files by itself. */
export function variablesFor(
  reads: readonly Read[],
  assignments: readonly Assignment[],
  drivers: Drivers,
  loadsEnvFiles: boolean,
): readonly Variable[] {
  const names = [...new Set([...reads, ...assignments].map(({ name }) => name))];
  const all = names.map((name): Known => {
    const own = assignments.filter((one) => one.name === name);
    const assigned = own.find(({ mayBeLoaded, value }) => mayBeLoaded && value !== "") ?? own[0];
    const read = reads.find((one) => one.name === name);
    const isInherited = (assigned?.mayBeLoaded && assigned.value !== "") || Boolean(process.env[name]);
    return { name, read, assigned, isInherited, value: assigned?.value || process.env[name] || read?.fallback || "" };
  });
  const values = all.map(({ value }) => value);
  const usual = usualKind(values, drivers);
  const variables = all.flatMap((known): Variable | readonly Variable[] => {
    const { name, value, assigned, isInherited } = known;
    if (OF_THE_MACHINE.test(name) || (OF_OTHERS.test(name) && !(isInherited && known.read))) return [];
    if (OF_TESTS.test(name) && !isInherited) return [];
    const upper = { ...known, name: name.toUpperCase().replaceAll(/\W/g, "_") };
    const port = portValue(upper);
    if (port !== undefined) return { name, value: port };
    if (RATE_LIMIT.test(upper.name) && /^\d*$/.test(value))
      return { name, value: "1000000", why: "a run sends many requests" };
    const named = storeValue(upper.name, value, usual, drivers);
    const lacksDriver = named !== undefined && !hasDriver(named, drivers);
    if (lacksDriver && !isInherited) return [];
    // The code reads other variables, but not this one. It still must not keep the developer's address.
    const store = lacksDriver && reads.length > 0 && known.read === undefined ? undefined : named;
    const safe = store ?? stripeValue(upper) ?? smtpValue(upper) ?? otherValue(upper);
    if (safe === undefined) return plainVariable(known, loadsEnvFiles);
    // An empty line of a sample, or a default in the code, marks a feature that the service can do without.
    const isOptional = assigned ? value === "" && !known.read : known.read?.fallback !== undefined;
    const isNeeded = /^((https?|smtps?):|whsec_)/.test(value) || (OWN_KEY.test(upper.name) && value !== "");
    if (store === undefined && !isInherited && isOptional && !isNeeded) return [];
    const replaces = assigned?.mayBeLoaded && assigned.value !== "" ? assigned.file : undefined;
    const why = safe.includes(NO_HOST)
      ? "Idemproof does not start this server: name one for tests"
      : replaces && `instead of the value in ${replaces}`;
    return { name, value: safe, ...(why && { why }), ...(replaces && { replaces }) };
  });
  return withReferences(variables);
}

export function hasStripeKey(variables: readonly Variable[]): boolean {
  return variables.some(({ value }) => value.startsWith("sk_test_"));
}

function hasDriver(store: string, { libraries }: Drivers): boolean {
  if (store.includes("${redis")) return libraries === "" || /redis|valkey|bull|\brq\b|\barq\b/i.test(libraries);
  return !store.includes("${amqp") || libraries === "" || /amqp|pika|rabbit|celery|kombu/i.test(libraries);
}

function portValue({ name, value }: Known): string | undefined {
  if (new RegExp(`${OWN}PORT$`).test(name)) return value.startsWith(":") ? ":${port}" : "${port}";
  const [, other] =
    /^(?:\w+_)?(GRPC|METRICS|ADMIN|DEBUG|PPROF|MANAGEMENT|WORKER)_(?:SERVER_|HTTP_)?(?:PORT|ADDR|ADDRESS)$/.exec(
      name,
    ) ?? [];
  if (other !== undefined) return `${/PORT$/.test(name) ? "" : "127.0.0.1:"}\${port.${other.toLowerCase()}}`;
  if (/KAFKA\w*_(BROKERS?|SERVERS)$/.test(name)) return KAFKA_ADDRESS;
  if (new RegExp(`${OWN}(ADDR|ADDRESS|LISTEN|BIND)$`).test(name) && !value.includes("://"))
    return value === "" || value.includes(":") ? "127.0.0.1:${port}" : "127.0.0.1";
  const isHost = new RegExp(`${OWN}HOST$|ALLOWED_HOSTS$`).test(name);
  return isHost && value !== "" && !/127\.0\.0\.1|0\.0\.0\.0|\*|:\/\//.test(value) ? "127.0.0.1" : undefined;
}

function stripeValue({ name, value }: Known): string | undefined {
  if (/[sr]k_(live|test)_/.test(value)) return "sk_test_idemproof";
  if (value.startsWith("whsec_") || /(WEBHOOK|ENDPOINT|SIGNING).*SECRET/.test(name)) return WEBHOOK_SECRET;
  if (!name.includes("STRIPE") || NOT_CALLED.test(name.replace("PUBLIC", ""))) return undefined;
  if (/PUBLI/.test(name)) return "pk_test_idemproof";
  if (/(KEY|SECRET|TOKEN)$/.test(name)) return "sk_test_idemproof";
  if (/(HOST|PORT)$/.test(name)) return `\${dependency.stripe.${name.slice(-4).toLowerCase()}}`;
  if (name.endsWith("PROTOCOL")) return "http";
  return /(BASE|URL)$/.test(name) ? `\${dependency.stripe}${value.endsWith("/v1") ? "/v1" : ""}` : undefined;
}

function smtpValue({ name, value }: Known): string | undefined {
  if (/^smtp[\w+]*:\/\//.test(value) || /SMTP_(URL|URI|DSN)$/.test(name)) return "${dependency.smtp}";
  if (!/(^|_)(SMTP|E?MAIL(ER)?)_/.test(name)) return undefined;
  if (/(HOST|SERVER)$/.test(name)) return "${dependency.smtp.host}";
  if (name.endsWith("PORT")) return "${dependency.smtp.port}";
  return /(SECURE|SSL|TLS)$/.test(name) ? (value === "True" ? "False" : "false") : undefined;
}

function otherValue({ name, value, isInherited }: Known): string | undefined {
  const isAddress =
    ADDRESS.test(value) || /(_URL|_URI|_ENDPOINT|_DSN|.HOST(NAME)?|_API_BASE|_BROKERS|_SERVERS)$/.test(name);
  const isSetting = SETTING.test(name) || (/^(\d{1,7}|true|false)$/i.test(value) && !/PASSW|SECRET$/.test(name));
  const isSecret = (SECRET_NAME.test(name) && !isSetting) || SECRET_VALUE.test(value);
  if (TELEMETRY.test(name)) return isInherited && (isAddress || isSecret) ? "" : undefined;
  if (!isAddress || value.startsWith("/")) return isSecret && !value.startsWith("/") ? TEST_SECRET : undefined;
  if (NOT_CALLED.test(name)) return /@|\?/.test(value) || value === "" ? "http://localhost" : undefined;
  const [, scheme] = /^([\w+]+):\/\//.exec(value) ?? [];
  const isHttp = scheme === undefined ? value === "" && /(URL|ENDPOINT|BASE)$/.test(name) : /^https?$/.test(scheme);
  if (!isHttp || /MONGO/.test(name)) return scheme === undefined ? NO_HOST : `${scheme}://${NO_HOST}`;
  const dependency = name.replace(/(_(API|BASE|SERVICE|URL|URI|ENDPOINT|HOST))+$/, "").replaceAll(/\W/g, "_");
  return `\${dependency.${dependency.toLowerCase().replace(/^(?![a-z])|^(?=(host|port|user|password|database)$)/, "to_")}}`;
}

function plainVariable({ name, read, assigned }: Known, loadsEnvFiles: boolean): readonly Variable[] {
  if (assigned === undefined || assigned.value === "") return [];
  const isLoaded = assigned.mayBeLoaded && loadsEnvFiles;
  const hasDefault = read?.fallback !== undefined && !assigned.mayBeLoaded;
  return isLoaded || hasDefault ? [] : [{ name, value: assigned.value, why: `${COPIED} ${assigned.file}` }];
}

/** A copied value such as `${BASE}/v1` gets the proposed value of `BASE`, which is safe. Without one, it is left out. */
function withReferences(variables: readonly Variable[]): readonly Variable[] {
  const refers = ({ value, why = "" }: Variable): boolean => why.startsWith(COPIED) && /\$[\w{(]/.test(value);
  const values = new Map(variables.filter((one) => !refers(one)).map(({ name, value }) => [name, value]));
  return variables.flatMap((one) => {
    if (!refers(one)) return one;
    const parts = one.value.split(/(\$\{\w+\}|\$[\w{(]+)/);
    const filled = parts.map((part, at) => (at % 2 === 0 ? part : values.get(part.replace(/^\$\{?(\w+)\}?$/, "$1"))));
    return filled.includes(undefined) ? [] : { ...one, value: filled.join("") };
  });
}
