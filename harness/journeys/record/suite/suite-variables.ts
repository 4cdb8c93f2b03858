/**
 * The environment variables of a suite. It gets those of the service, but its own env files win, except for the addresses
 * of the run's stores and mocks.
 */
import { basename } from "node:path";
import type { Target } from "../../../model/target/target.ts";
import { ProjectFiles } from "../../../service/source/project-files.ts";
import { assignmentsIn, ENV_FILE, MODE_VARIABLE, SAMPLE } from "../../../target-file/text/env-text.ts";
import { projectOf, testFilesIn } from "./test-files.ts";

type Variables = Readonly<Record<string, string>>;

/** Many suites refuse to empty a database without "test" in its name. */
export const TEST_SUFFIX = "_test";

const OF_TESTS = /(^|[/._-])(tests?|testing|ci|e2e)([/._-]|$)/i;
const TEST_WORD = /(^|_)(?:TEST|TESTS|TESTING|E2E)(_|$)/;
const SQL_WORD = /(^|_)(DB|DATABASE|POSTGRES|MYSQL|PG|SQL)/;
/** What the end of a name such as `DB_HOST` asks for. The first entry that matches applies. */
const PARTS = [
  [/(UR[LI]|DSN|CONNECTION_STRING)$/, "url"],
  [/(HOST(NAME)?|SERVER)$/, "host"],
  [/PORT$/, "port"],
  [/USER(_?NAME)?$/, "user"],
  [/(PASS(WORD)?|PWD)$/, "password"],
  [/(DB|DATABASE|POSTGRES|PG)(_?NAME)?$/, "database"],
] as const;
/** A setting that leads to a server. Idemproof must not pass it to a suite that would not load it by itself. */
const ADDRESS = /^\w*(HOST(NAME)?|SERVER|PORT)=|:\/\/(?<!https?:\/\/)/;

/** A login is a part of its address. The suite keeps the made-up one, so it cannot use a real account. */
const OUTSIDE_LOGIN = /^\w*(SMTP|MAIL|AWS|S3)\w*_(USER(NAME)?|PASS(WORD)?|KEY(_ID)?|SECRET|TOKEN)=|=(AKIA|[sr]k_live_)/;

/** `stores`: the stores on which the suite may have its own databases, such as `postgres`. */
export function suiteVariablesOf(target: Target, stores: readonly string[]): Variables {
  const [env, files] = [target.file.start?.env ?? {}, new ProjectFiles(projectOf(target))];
  const [own, sql] = [testSettingsIn(files), stores.find((one) => one === "postgres" || one === "mysql")];
  const texts = [...testFilesIn(files.directory), ...files.sources].map(({ text }) => text);
  const inCode = texts.flatMap((text) => text.match(/\b[A-Z][A-Z\d_]+\b|\b\w+(?=: +(?:str|int|\w+Dsn)\b)/g) ?? []);
  const wanted = [...Object.keys(own), ...inCode.map((one) => one.toUpperCase()).filter((one) => TEST_WORD.test(one))];
  const addresses = wanted.flatMap((name) => {
    const value = addressFor(
      name.replace(TEST_WORD, (_, before, after) => before && after),
      env,
      sql,
    );
    return value === undefined ? [] : [[name, value] as const];
  });
  const all: Variables = {
    // Most drivers read these for an address without a host, such as `postgresql:///shop_test`.
    ...(sql === "postgres" && { PGHOST: "${postgres.host}", PGPORT: "${postgres.port}", PGUSER: "${postgres.user}" }),
    ...env,
    ...plainSettingsIn(own),
    ...testModesOf({ ...env, ...plainSettingsIn(own) }, texts),
    ...Object.fromEntries(addresses),
    ...Object.fromEntries(Object.entries(env).filter(([, value]) => value.includes("${"))),
  };
  const forTests = (value: string) =>
    value.replace(/\$\{(postgres|mysql)(\.database)?\}/g, (name, store) =>
      stores.includes(store) ? name + TEST_SUFFIX : name,
    );
  return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, forTests(value)]));
}

/** The paths of env files such as `.env.test`, `.env.ci`, and `tests/.env`. A later one wins over an earlier one. */
export function testEnvFilesIn(files: ProjectFiles): readonly string[] {
  const paths = new Set([...files.paths, ...testFilesIn(files.directory).map(({ path }) => path)]);
  const rankOf = (path: string) =>
    Number(/test/.test(path)) + Number(path.endsWith(".local")) - 2 * Number(SAMPLE.test(path));
  return [...paths]
    .filter((path) => ENV_FILE.test(basename(path)) && OF_TESTS.test(path) && path.split("/").length < 3)
    .sort((one, other) => rankOf(one) - rankOf(other));
}

export function testSettingsIn(files: ProjectFiles, paths = testEnvFilesIn(files)): Variables {
  return Object.fromEntries(paths.flatMap((path) => assignmentsIn(files.text(path))));
}

/** Leaves out addresses, the logins of third parties, empty values, and values that refer to other variables. */
export function plainSettingsIn(settings: Variables): Variables {
  return Object.fromEntries(
    Object.entries(settings).filter(
      ([name, value]) =>
        value !== "" && !value.includes("${") && ![ADDRESS, OUTSIDE_LOGIN].some((one) => one.test(`${name}=${value}`)),
    ),
  );
}

/** Turns a mode such as `development` or `config.DevConfig` into the mode for tests that the project's code spells. */
function testModesOf(env: Variables, texts: readonly string[]): Variables {
  const modes = Object.entries(env).flatMap(([name, value]) => {
    if (name === "NODE_ENV" && /^(dev|prod)/.test(value)) return [[name, "test"]];
    if (!MODE_VARIABLE.test(name) || !/^[\w.]+$/.test(value)) return [];
    const others = ["testing", "test", "Testing", "Test", "TEST"].map((word) =>
      value.replace(/dev(elopment)?(?=\w*$)/i, word),
    );
    const isSpelled = (mode: string) =>
      texts.some((text) => new RegExp(`["']${mode}["']|class ${mode.replace(/.*\./, "")}\\(`).test(text));
    return [[name, others.find(isSpelled) ?? value]];
  });
  return Object.fromEntries(modes);
}

/** `name` has lost its word for tests, so `DB_HOST_TEST` gets what the service has in `DB_HOST`. */
function addressFor(name: string, env: Variables, sql: string | undefined): string | undefined {
  if (env[name]?.includes("${")) return env[name];
  if (sql === undefined || !SQL_WORD.test(name) || /REDIS|MONGO|SQLITE/.test(name)) return undefined;
  const [, part] = PARTS.find(([pattern]) => pattern.test(name)) ?? [];
  if (part !== "url") return part && `\${${sql}.${part}}`;
  // The URL of the service has the driver and the options that the project expects.
  const isUrl = (value: string) =>
    value.includes(`\${${sql}}`) || (value.includes("://") && value.includes(`\${${sql}.`));
  return Object.values(env).find(isUrl) ?? `\${${sql}}`;
}
