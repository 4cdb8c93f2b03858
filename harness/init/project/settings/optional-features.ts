/**
 * Finds variables that enable optional features, so that `init` leaves them unset. Setting one to a mock's address
 * would enable the feature, and the run would test calls that the real service may never make.
 */

import { TEST_SECRET } from "../../../http/samples/test-values.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import type { Assignment } from "./env-files.ts";
import { NO_HOST } from "./env-values.ts";
import { partyOf } from "./outside-keys.ts";
import type { Read } from "./read-variables.ts";
import { isProviderKey, OWN_KEY, type Variable, variablesFor } from "./variables.ts";

/** How many lines to read after a check for a missing value, to see whether the service requires it. */
const LINES_AFTER = 2;
const DEMANDS =
  /\b(throw|raise|panic|exit|abort|Fatal\w*|Errorf|errors\.New|status\(5\d\d)\b|required|missing|must be/i;
const MOCK = /\$\{dependency\.(?!stripe\b)/;
/** Many settings have a field of this name, so a test of it may be about any of them. */
const GENERIC_FIELD = /^(base|api|access|client|secret|service|ur[li]|host|endpoint|key|token|dsn)*$/i;
const NOTIFIES = /HOOK|SLACK|DISCORD|ALERT/;
/** The service uses these secrets itself. Any other secret may be the key of a provider. */
const OWN_SECRET =
  /JWT|SESSION|COOKIE|CRYPT|SIGN|SALT|ADMIN|PASS|^([A-Z]+_)?((APP|SERVER|AUTH|TOKEN)_)?(SECRET(_KEY)?|API_KEY)$|TOKEN_\w*(KEY|SECRET)$/;
const ADDRESS_NAME = /(UR[LI]|ENDPOINT|HOST(NAME)?|SERVERS?|BASE|DSN)$/i;

/** Returns the address variables that have no value in the project, and that its code does not require. */
export function optionalAddresses(
  variables: readonly Variable[],
  reads: readonly Read[],
  assignments: readonly Assignment[],
  files: ProjectFiles,
): readonly Variable[] {
  return variables.filter(({ name, value }) => {
    const isMocked = MOCK.test(value) || value.includes(NO_HOST);
    const { fallback } = reads.find((one) => one.name === name) ?? {};
    const hasValue = fallback || process.env[name] || assignments.some((one) => one.name === name && one.value !== "");
    if (!isMocked || !ADDRESS_NAME.test(name) || hasValue) return false;
    const tests = testsOf(name, files);
    const isNotification = NOTIFIES.test(name) && hasOptionalTag(name, files);
    return (fallback !== undefined || tests.length > 0 || isNotification) && !tests.includes("demands");
  });
}

/**
 * Proposes mocks for address variables that are empty by default or in a sample file. They are missing from `known`,
 * because `variablesFor` skips them.
 */
export function emptyAddresses(known: readonly Variable[], reads: readonly Read[], assignments: readonly Assignment[]) {
  const settled = reads.filter(({ fallback, isSwitch }) => fallback || isSwitch);
  const filled = [...known, ...settled, ...assignments.filter(({ value }) => value)];
  const empty = [...reads, ...assignments].filter(
    ({ name }) => ADDRESS_NAME.test(name) && !filled.some((one) => one.name === name),
  );
  const demanded = empty.map(({ name }) => ({ name, fallback: undefined }));
  return variablesFor(demanded, [], { libraries: "" }, false).filter(({ value }) => MOCK.test(value));
}

/** The generated provider keys among `variables` that have no mock, and that the code does not require. */
export function optionalKeys(
  variables: readonly Variable[],
  assignments: readonly Assignment[],
  files: ProjectFiles,
): readonly Variable[] {
  return keysWithoutMock(variables).filter(({ name }) => {
    const isTagged = hasOptionalTag(name, files);
    if (!isProviderKey(name) && (!isTagged || OWN_SECRET.test(name) || OWN_KEY.test(name))) return false;
    const tests = testsOf(name, files);
    const isLeftEmpty = assignments.some((one) => one.name === name && one.value === "");
    return (isLeftEmpty || isTagged || tests.length > 0) && !tests.includes("demands");
  });
}

/** The generated keys of providers without a mock. Each may switch a feature on, so it can wait until the service asks. */
export function unaskedKeys(variables: readonly Variable[], files: ProjectFiles): readonly Variable[] {
  return keysWithoutMock(variables).filter(
    ({ name }) => isProviderKey(name) && !testsOf(name, files).includes("demands"),
  );
}

function keysWithoutMock(variables: readonly Variable[]): readonly Variable[] {
  const mocked = variables.filter(({ value }) => value.includes("${dependency.")).map(({ name }) => name);
  // All variables of a service may begin with its own name, which is then not that of a provider.
  const [prefix = ""] = variables.flatMap(({ name, value }) =>
    /\$\{(port|postgres|mysql)\b/.test(value) ? (/^[A-Z]+_/.exec(name)?.[0] ?? []) : [],
  );
  const providerOf = (name: string) => partyOf(name.startsWith(prefix) ? name.slice(prefix.length) : name);
  return variables.filter(({ name, value, replaces }) => {
    const isMadeUp = value === TEST_SECRET && replaces === undefined && !process.env[name];
    return isMadeUp && !mocked.map(providerOf).includes(providerOf(name));
  });
}

/**
 * Finds each check of whether the variable or an alias is set, and tells whether the code then skips a feature or
 * requires the value.
 */
function testsOf(name: string, { sources }: ProjectFiles): readonly ("skips" | "demands")[] {
  const ofSetting = `(?:${spellingsOf(name, sources).join("|")})`;
  // Matches an alias of the variable. The result of a call that takes the address is no alias, and neither is a longer
  // URL.
  const holder = new RegExp(
    `(\\w+)(?:: *[\\w |?]+)? *(?::=|=|:) *(?! *await )[^=,\\n]*\\b${ofSetting}\\b(?!["'\\])]* *\\+|\\}/)`,
    "g",
  );
  const mention = new RegExp(`\\b${ofSetting}\\b`, "i");
  return sources.flatMap(({ text }) => {
    if (!mention.test(text)) return [];
    const holders = [...text.matchAll(holder)].map(([, one]) => one);
    const value = `[\\w.?[("']*\\b(?:${[ofSetting, ...holders].join("|")})\\b["'\\])]*`;
    const isSet = new RegExp(`(?:\\bif[ (]+|&& |\\band )${value} *(?:[):{]|&&|and |!==? *["']{2}|is not None)`, "i");
    const isChoice = new RegExp(`${value} \\? |(?:!!|\\bbool(?:ean)?\\()${value}`, "i");
    const isUnset = new RegExp(`\\bif\\b.*(?:(?:!|not )${value}|${value} *(?:===? *["']{2}|is None))`, "i");
    const lines = text.split("\n");
    return lines.flatMap((line, index) => {
      if (!isUnset.test(line)) return isSet.test(line) || isChoice.test(line) ? "skips" : [];
      const branch = /[{:)]\s*$/.test(line) ? lines.slice(index, index + 1 + LINES_AFTER).join("\n") : line;
      return DEMANDS.test(branch) ? "demands" : "skips";
    });
  });
}

/** A field of a Go struct stays empty without its variable, unless its tag demands a value. */
function hasOptionalTag(name: string, { sources }: ProjectFiles): boolean {
  const lines = sources.flatMap(({ text }) => tagOf(name).exec(text)?.[0] ?? []);
  return lines.length > 0 && !lines.some((line) => /required(?!:"false")|notEmpty/.test(line));
}

/** Matches the line of a Go struct that reads the variable. Its group is the name of the field. */
function tagOf(name: string): RegExp {
  return new RegExp(`^[\\t ]*(\\w+) .*\\b(?:env|envconfig|mapstructure):"${name.replaceAll(/\W/g, ".")}[",].*`, "m");
}

/** Patterns for the setting that holds a variable: `SHOP_SLACK_URL` may be `shop.slack.url` or, in Go, `Slack.URL`. */
function spellingsOf(name: string, sources: ProjectFiles["sources"]): readonly string[] {
  const words = name.split(/[\W_]/);
  const patternOf = (some: readonly string[]) => some.join("[_.?]{0,2}");
  const fields = sources.flatMap(({ text }) => tagOf(name).exec(text)?.[1] ?? []);
  const shorter = fields.length === 0 ? [] : [words.slice(1), ...fields.map((field) => [field])];
  return [words, ...shorter.filter((some) => !GENERIC_FIELD.test(some.join("")))].map(patternOf);
}
