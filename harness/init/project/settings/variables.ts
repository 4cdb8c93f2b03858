/**
 * Proposes `start.env`. A variable that is set overrides an env file that the service loads. So each value in such a
 * file gets a replacement here, unless it is known to be harmless.
 */

import { TEST_SECRET } from "../../../http/samples/test-values.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { MODE_VARIABLE, SAMPLE } from "../../../target-file/text/env-text.ts";
import { withDatabasesApart } from "../databases/database-names.ts";
import { KAFKA_ADDRESS } from "../databases/kafka-broker.ts";
import { type Drivers, nameInFamily, storeValue, usualKind } from "../databases/store-variables.ts";
import type { SqlKind } from "../stacks/stack.ts";
import { type Assignment, isKept } from "./env-files.ts";
import { ANY_TEXT, hostBefore, isHarmless, madeUpValue, NO_HOST, namesSecret, upperName } from "./env-values.ts";
import { limiterOff, raisedLimit } from "./limit-variables.ts";
import type { Read } from "./read-variables.ts";

export interface Variable {
  readonly name: string;
  readonly value: string;
  readonly why?: string;
  /** The env file whose value this variable overrides, because the service must not use that value. */
  readonly replaces?: string;
  /** The value is copied from an env file. */
  readonly isCopied?: boolean;
  /** `init` has made up its value. */
  readonly isGuessed?: boolean;
  /** The variable is a third party's API key, and is empty on purpose. */
  readonly keepsCallsOff?: boolean;
}

/** The part after `whsec_` is Base64, as the Standard Webhooks specification requires. */
export const WEBHOOK_SECRET = "whsec_aWRlbXByb29mLXRlc3Qtc2VjcmV0";

const OF_THE_MACHINE = /^(NODE_|NPM_|PYTHON|CI$|HOME$|PATH$|USER$|PWD$|TZ$|DJANGO_SETTINGS|FLASK_APP$)|_PROXY$/;
const OF_OTHERS = /^(VITE|NEXT_PUBLIC|REACT_APP|PGADMIN|COMPOSE)_|SHADOW/;
const OF_TESTS = /(^|_)TEST(_|$)/;
const STAGE = /_(DEV|DEVELOPMENT|LOCAL|PROD|PRODUCTION)$/;
const OWN = "^((APP|API|SERVER|HTTP|WEB|SERVICE|LISTEN|LISTENING|BIND|BACKEND|EXPRESS|FASTIFY|NEST)_)*";
/** Matches the API key that the service requires from its callers. */
export const OWN_KEY =
  /^((APP|ADMIN|SERVICE|INTERNAL|MERCHANT|CLIENT|DEMO|MASTER)_)?(API|AUTH|ACCESS|ADMIN|BEARER)_?(KEY|TOKEN)S?$/;
const TELEMETRY = /SENTRY|OTEL|DATADOG|^DD_|NEW_?RELIC|POSTHOG|HONEYCOMB|BUGSNAG|ROLLBAR/;
/**
 * Addresses that the service only displays or compares. They get no mock, because all replicas need the same value, and
 * a mock's address differs per replica.
 */
const SHOWN =
  /(^|_)(CORS|ORIGINS?|ALLOWED_HOSTS|ISSUER|AUDIENCE|DOMAIN|FRONT(END)?)(_|$)|(^|_)(CALLBACK|REDIRECT|SUCCESS|CANCEL|RETURN|(HTTP|APP|SERVER|WEBHOOK)_PUBLIC(_BASE)?)_UR[LI]$|^((APP|WEB|SITE|PUBLIC|CLIENT|SERVER|BASE|HOST)_)*UR[LI]$/;
/**
 * Secrets that the service may require. Any other variable without a value stays unset, because a value may enable a
 * feature.
 */
const NEEDS_SECRET = /(SECRET|PASSWORD|_PASS|PHRASE|TOKEN|(^|_|API)KEY(_ID|_BASE)?|SALT|_SID)S?$/;
/** Matches the name of an API key for calling another service. Names that also match `OWN_KEY` do not count. */
const CALLING_KEY = /_(API_?KEY|(API|AUTH|BOT|ACCESS)_TOKEN|ACCOUNT_SID|ACCESS_KEY(_ID)?)$/;
const ADDRESS =
  /:\/\/|\b(host|server|data source)=|^(localhost|[\w-]+(\.[\w-]+)+):\d+|^\d+(\.\d+){3}$|^([\w-]+\.){2,}(com|net|org|io|cloud|tech|internal)$/i;
/** Matches text that is not a path, a host, a placeholder, or an access key id. */
const PLAIN_TEXT = /^(?![A-Z\d]{20})[\w*][\w ,*+:-]*$/;

interface Known {
  readonly name: string;
  readonly read: Read | undefined;
  readonly assigned: Assignment | undefined;
  /** The service may get the value from an env file or from the user's shell. */
  readonly isInherited: boolean;
  readonly value: string;
}

/** `loadsEnvFiles` is true if the service loads its own env files, so their harmless values need not be copied. */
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
  const byName = new Map(all.map(({ name, value }) => [upperName(name), value]));
  const texts: string[] = [];
  const ofMail = mailSettingsAmong(all);
  const variables = all.flatMap((known): Variable | readonly Variable[] => {
    const { name, value, assigned, isInherited } = known;
    if (OF_THE_MACHINE.test(name) || (OF_OTHERS.test(name) && !(isInherited && known.read))) return [];
    if (OF_TESTS.test(name) && !isInherited) return [];
    const upper = { ...known, name: upperName(name) };
    // Leave a rate limiter's on/off variable unset if its default is empty. Any value, even "false", may count as on.
    const limit = raisedLimit(upper.name, value) ?? (value === "" ? undefined : limiterOff(upper.name, value));
    if (limit !== undefined && (limit !== value || assigned))
      return { name, value: limit, why: "a run sends many requests" };
    // In `env.A ?? env.B`, leave `B` unset if `init` gives `A` the address of a store. The code then never reads `B`.
    const preferred = known.read?.onlyWithout;
    const chosen =
      preferred && !OF_TESTS.test(preferred) && storeValue(preferred, byName.get(preferred) ?? "", usual, drivers);
    if (chosen && hasDriver(chosen, drivers) && !isInherited && value === "") return [];
    if (isSetting(upper, usual)) return plainVariable(known, loadsEnvFiles);
    const port = portValue(upper);
    if (port !== undefined) return { name, value: port };
    const named = storeValue(nameInFamily(upper.name.replace(STAGE, ""), byName, usual), value, usual, drivers);
    const lacksDriver = named !== undefined && !hasDriver(named, drivers);
    // Without a driver, the service can reach a `BROKER_URL` only by HTTP. Unset, its calls would fail unseen.
    const isHttp =
      lacksDriver &&
      known.read !== undefined &&
      value === "" &&
      /^(\w+_)?(BROKER|QUEUE)_URL$/.test(upper.name) &&
      !/REDIS|AMQP|RABBIT|CELERY/.test(upper.name);
    if (lacksDriver && !isInherited && !isHttp) return [];
    // Starts no store for a variable that the code does not read and has no driver for. The developer's address is
    // still replaced below.
    const store = isHttp || (lacksDriver && reads.length > 0 && known.read === undefined) ? undefined : named;
    const safe = store ?? stripeValue(upper) ?? smtpValue(upper) ?? otherValue(upper);
    if (safe === undefined) return plainVariable(known, loadsEnvFiles);
    // An empty value in a sample file, or a default in the code, marks an optional feature.
    const hasDefault = known.read?.fallback !== undefined;
    const isText = safe === ANY_TEXT || (safe === TEST_SECRET && !namesSecret(upper.name));
    const isOptional = assigned ? (value === "" && !known.read) || (hasDefault && isText) : hasDefault;
    const isNeeded = /^((https?|smtps?):|whsec_)/.test(value) || (OWN_KEY.test(upper.name) && value !== "");
    if (store === undefined && !isInherited && isOptional && !isNeeded && !ofMail.includes(known)) return [];
    if (store === undefined && safe === TEST_SECRET && switchesCallsOn(upper)) return [];
    const replaces = assigned?.mayBeLoaded && assigned.value !== "" ? assigned.file : undefined;
    // A sample env file is public, and its text is more likely to work than a made-up one.
    const sample = assignments.find((one) => one.name === name && SAMPLE.test(one.file));
    if (safe === ANY_TEXT && sample && (sample.isChoice || PLAIN_TEXT.test(sample.value)))
      return {
        name,
        value: sample.value,
        why: `from ${sample.file}`,
        ...(replaces && sample.value !== value && { replaces }),
      };
    const isGuessed = !safe.includes("${dependency.") && store === undefined;
    const why = safe.includes(NO_HOST)
      ? "no server has this name: write one for tests, if the service calls it"
      : isGuessed && assigned?.value && "made up for tests";
    if (safe === ANY_TEXT && !texts.includes(value)) texts.push(value);
    // Number the replacements, so that different values stay different, such as the names of two tables.
    const suffix = safe === ANY_TEXT && texts.indexOf(value) > 0 ? texts.indexOf(value) + 1 : "";
    return {
      name,
      value: `${safe}${suffix}`,
      ...(why && { why }),
      ...(replaces && { replaces }),
      ...(isGuessed && { isGuessed }),
    };
  });
  const used = all.filter(({ read }) => read !== undefined);
  return withDatabasesApart(variables, used);
}

/**
 * Whether the variable holds an address that the service only displays or compares, such as a CORS origin, and never
 * calls.
 */
export function isShownAddress(name: string): boolean {
  return SHOWN.test(name) && !name.includes("ISSUER");
}

export function isCallingKey(name: string): boolean {
  return CALLING_KEY.test(name) && !OWN_KEY.test(name);
}

/** Whether this is a provider's API key, or the client secret with which the service signs users in at a provider. */
export function isProviderKey(name: string): boolean {
  return isCallingKey(name) || /._(CLIENT|APP|CONSUMER)_SECRET$|^ACCESS_KEY_ID$/.test(name);
}

/** The keys of other providers begin like Stripe's, so the variable's name or the project must name Stripe too. */
export function hasStripeKey(variables: readonly Variable[], files: ProjectFiles): boolean {
  const keys = variables.filter(({ value }) => value.startsWith("sk_test_"));
  const namesStripe = (text: string): boolean => /stripe/i.test(text);
  return keys.some(({ name }) => namesStripe(name) || files.texts.some(({ text }) => namesStripe(text)));
}

/**
 * Whether setting this key may make the service call an outside host. A service that requires the key reports that when
 * it starts.
 */
function switchesCallsOn({ name, value, read, assigned, isInherited }: Known): boolean {
  if (assigned === undefined || isInherited || !isCallingKey(name)) return false;
  return value === "" || read?.fallback === "";
}

/**
 * Whether the value shows that the variable holds no address or secret, whatever its name suggests. Examples are
 * `DEBUG_DATABASE=False`, `DB_MAX_CONN=10`, and `MAIL_TRANSPORT=smtp`. TLS and MySQL's schema are parts of an address.
 */
function isSetting({ name, value, read }: Known, usual: SqlKind): boolean {
  if (/(SSL|TLS|SECURE)(_?MODE)?$/.test(name) || (usual === "mysql" && name.includes("SCHEMA_NAME"))) return false;
  if (/^(true|false|yes|no|on|off)$/i.test(value) || (read?.isSwitch && /^[01]?$/.test(value))) return true;
  if (/^\d{1,6}$/.test(value))
    return /(CONN(ECTION)?|UR[LI]|DSN|PER_[A-Z]*(HOST|USER)|DEBUG_(DB|DATABASE))$/.test(name);
  const isOtherName = /(TRANS|EX|IM|RE|SUP)PORT$|_(SCHEMA|TABLE|DRIVER|QUEUE|STREAM|EXCHANGE|CHANNEL)_NAME$/.test(name);
  return isOtherName && (value === "" || isHarmless(name, value));
}

function hasDriver(store: string, { libraries }: Drivers): boolean {
  if (store.includes("${redis")) return libraries === "" || /redis|valkey|bull|\brq\b|\barq\b/i.test(libraries);
  return !store.includes("${amqp") || libraries === "" || /amqp|pika|rabbit|celery|kombu/i.test(libraries);
}

function portValue({ name, value, read }: Known): string | undefined {
  if (new RegExp(`${OWN}PORT$`).test(name)) return `${hostBefore(value)}\${port}`;
  const [, other] =
    /^(?:\w+_)?(GRPC|METRICS|ADMIN|DEBUG|PPROF|MANAGEMENT|WORKER)_(?:SERVER_|HTTP_)?(?:PORT|ADDR|ADDRESS)$/.exec(
      name,
    ) ?? [];
  if (other !== undefined)
    return `${/PORT$/.test(name) ? hostBefore(value) : "127.0.0.1:"}\${port.${other.toLowerCase()}}`;
  if (/KAFKA\w*_(BROKERS?|SERVERS)$/.test(name)) return KAFKA_ADDRESS;
  if (new RegExp(`${OWN}(ADDR|ADDRESS|LISTEN|BIND)$`).test(name) && !value.includes("://"))
    return value === "" || value.includes(":") ? "127.0.0.1:${port}" : "127.0.0.1";
  const isHost = new RegExp(`${OWN}HOST$|ALLOWED_HOSTS$`).test(name);
  if (name === "HOST" && value === "" && read && read.fallback === undefined) return "127.0.0.1";
  if (!isHost || value === "" || value.includes("://")) return undefined;
  return value.startsWith("[") ? '["127.0.0.1"]' : "127.0.0.1";
}

function stripeValue({ name, value }: Known): string | undefined {
  if (/[sr]k_(live|test)_/.test(value)) return "sk_test_idemproof";
  if (value.startsWith("whsec_") || /(WEBHOOK|ENDPOINT|SIGNING|SVIX).*SECRET/.test(name)) return WEBHOOK_SECRET;
  if (!name.includes("STRIPE") || SHOWN.test(name)) return undefined;
  if (/PUBLI/.test(name)) return "pk_test_idemproof";
  if (/(KEY|SECRET|TOKEN)$/.test(name)) return "sk_test_idemproof";
  if (/(HOST|PORT)$/.test(name)) return `\${dependency.stripe.${name.slice(-4).toLowerCase()}}`;
  if (name.endsWith("PROTOCOL")) return "http";
  return /(BASE|URL)$/.test(name) ? `\${dependency.stripe}${value.endsWith("/v1") ? "/v1" : ""}` : undefined;
}

/** A default host is a real server, so it gets the mock, along with its port and TLS. An empty default keeps mail off. */
function mailSettingsAmong(all: readonly Known[]): readonly Known[] {
  const own = all.filter(({ name }) => !/IMAP|POP3?_|_API_|_SERVICE_/i.test(name));
  const mockOf = (known: Known) => smtpValue({ ...known, name: upperName(known.name) }) ?? "";
  const hosts = own.filter((one) => mockOf(one).includes("smtp.host"));
  const used = hosts.filter(({ value, read }) => value !== "" || (read !== undefined && read.fallback === undefined));
  if (hosts.length > 0 && used.length === 0) return [];
  const isTlsOn = (one: Known) => /^false$/i.test(mockOf(one)) && /^(true|yes|on|1)$/i.test(one.value);
  return [...used, ...own.filter((one) => (/_PORT$/i.test(one.name) ? mockOf(one) !== "" : isTlsOn(one)))];
}

function smtpValue({ name, value }: Known): string | undefined {
  if (/^smtp[\w+]*:\/\//.test(value) || /SMTP_(URL|URI|DSN)$/.test(name)) return "${dependency.smtp}";
  if (!/(^|_)(SMTP|E?MAIL(ER|HOG|PIT)?)_/.test(name)) return undefined;
  if (/(HOST|SERVER|ADDR(ESS)?)$/.test(name) && hostBefore(value) !== "")
    return "${dependency.smtp.host}:${dependency.smtp.port}";
  if (/(HOST(NAME)?|SERVER|SMTP_ADDRESS)$/.test(name) && !value.includes("@")) return "${dependency.smtp.host}";
  if (name.endsWith("PORT")) return "${dependency.smtp.port}";
  // Also sets a user, because an SMTP client refuses the generated password without one.
  if (/USER(NAME)?$/.test(name) && value === "") return "idemproof@example.com";
  return /(?<!IN|(IGNORE|DISABLE|SKIP|NO)_(START)?)(SECURE|SSL|TLS)$/.test(name)
    ? value === "True"
      ? "False"
      : "false"
    : undefined;
}

function otherValue({ name, value, assigned, isInherited }: Known): string | undefined {
  const isAddress =
    ADDRESS.test(value) || /(_URL|_URI|_ENDPOINT|_DSN|.HOST(NAME)?|_API_BASE|_BROKERS|_SERVERS)$/.test(name);
  const isSecret = isInherited ? namesSecret(name) : NEEDS_SECRET.test(name);
  const stays = assigned?.isChoice || isHarmless(name, value) || (!assigned?.value && !isSecret);
  if (TELEMETRY.test(name) && (isAddress || !stays)) return isInherited ? "" : undefined;
  if (isAddress && !/^[[{/]/.test(value)) return addressValue(name, value);
  if (stays) return undefined;
  return OWN_KEY.test(name) ? TEST_SECRET : madeUpValue(name, value);
}

function addressValue(name: string, value: string): string {
  const [, scheme] = /^([\w+]+):\/\//.exec(value) ?? [];
  const isHttp = scheme === undefined ? /(UR[LI]|ENDPOINT|BASE)$/.test(name) : /^https?$/.test(scheme);
  if (isHttp && SHOWN.test(name)) return `${scheme ?? "http"}://${NO_HOST}`;
  const [port = ""] = /:\d{2,5}$/.exec(value) ?? [];
  if (!isHttp || /MONGO/.test(name)) return scheme === undefined ? NO_HOST + port : `${scheme}://${NO_HOST}`;
  const dependency = name.replace(/(_(API|BASE|SERVICE|URL|URI|ENDPOINT|HOST))+$/, "").replaceAll(/\W/g, "_");
  return `\${dependency.${dependency.toLowerCase().replace(/^(?![a-z])|^(?=(host|port|user|password|database)$)/, "to_")}}`;
}

function plainVariable({ name, read, assigned }: Known, loadsEnvFiles: boolean): readonly Variable[] {
  if (assigned === undefined || !isKept(assigned)) return [];
  const isLoaded = assigned.mayBeLoaded && loadsEnvFiles;
  // For a variable that selects a mode, a default such as `None` does not count as a default.
  const lacksMode = MODE_VARIABLE.test(name) && read?.fallback === "";
  const hasDefault = read?.fallback !== undefined && !lacksMode && !assigned.mayBeLoaded;
  return isLoaded || hasDefault ? [] : [{ name, value: assigned.value, why: `from ${assigned.file}`, isCopied: true }];
}
