/** Finds the environment variables that a project's code reads. */
import { parse } from "node:path";
import type { ProjectFiles, SourceFile } from "../../../service/source/project-files.ts";
import { viperReads } from "../stacks/viper.ts";

export interface Read {
  readonly name: string;
  /** The default in the code. Undefined if there is none, and empty if it is not a string literal. */
  readonly fallback: string | undefined;
  /** The code reads it as a boolean. */
  readonly isSwitch?: boolean;
  /** Set if this variable is only a fallback. For `env.A ?? env.B`, the entry for `B` has `onlyWithout: "A"`. */
  readonly onlyWithout?: string;
}

const NAME = "([A-Z][A-Z0-9_]+)";
/** Matches an operator such as `??` or `||=`, also after calls such as `?.trim()`. */
const OR_ELSE = `(?:\\??\\.\\w+\\(\\))*\\s*(?:(?:\\?\\?|\\|\\|)=?|or )`;
/** Matches a default. Its groups are the text of a literal, and the name of a constant. */
const DEFAULT = `\\s*(?:["'\`]([^"'\`\\n]*)|(\\w+)\\b(?![.[(]))?`;
/** Matches the default after a variable name: a second argument, or an operator. */
const FALLBACK = `(\\s*(?:,|[\\])]*${OR_ELSE})\\s*(?:default\\s*=)?${DEFAULT})?`;
const READS = [
  `\\benv\\.${NAME}\\b(${OR_ELSE}${DEFAULT})?`,
  `(?:env\\w*(?:\\.\\w+)?|config\\w*(?:\\.get\\w*)?|viper\\.\\w+)(?:<\\w+>)?[[(]\\s*["']${NAME}["']${FALLBACK}`,
].map((source) => new RegExp(source, "gi"));
/** Matches variables that are declared in Go struct tags, or in a zod, Joi, or envalid schema. */
const DECLARED = [
  new RegExp(`(?:env|envconfig|mapstructure):"${NAME}[^"]*"(.*[dD]efault:"([^"]*))?`, "g"),
  new RegExp(
    `^\\s*${NAME}:\\s*(?:z\\b|Joi\\b|str\\(|url\\(|port\\()((?:.|\\n\\s*(?=\\.))*(?:\\.(?:optional|nullish|default)\\(|\\bdefault: *)(?:["']([^"']*))?)?`,
    "gm",
  ),
];
const IN_SPRING = new RegExp(`\\$\\{${NAME}(:([^}]*))?\\}`, "g");
/** Matches `env.A ?? env.B`, `getenv("A") or getenv("B")`, and `getenv("A", getenv("B"))`. */
const SECOND_CHOICE = new RegExp(
  `\\b${NAME}(?=(?:["'],\\s*(?:default=)?|["'\\])]*\\s*(?:\\?\\?|\\|\\||or )\\s*)[a-z.]*env[a-z.]*[.[(]["']?${NAME})`,
  "g",
);
const TEST_SCRIPT = /(^|[-_])(tests?|smoke|stress|bench(mark)?)([-_A-Z]|$)|[a-z]Tests?$/;

export function readVariables(files: ProjectFiles): readonly Read[] {
  const { sources } = files;
  const preferred = new Map<string, string>();
  const reads = sources.flatMap((source) => {
    if (isTestScript(source, sources)) return [];
    const text = source.text.replaceAll(/^\s*(#|\/\/|\/?\*).*/gm, "");
    for (const [, first = "", second = ""] of text.matchAll(SECOND_CHOICE)) preferred.set(second, first);
    const patterns = /\.(properties|ya?ml|java|kt)$/.test(source.path)
      ? [...READS, IN_SPRING]
      : [...READS, ...DECLARED];
    const matched = patterns
      .flatMap((pattern) => [...text.matchAll(pattern)])
      .map(([, name = "", hasFallback, literal, constant]) => ({
        name,
        fallback: hasFallback ? (literal ?? urlOf(constant, text)) : undefined,
      }));
    return [
      ...matched.filter(({ name }) => name === name.toUpperCase()),
      ...destructured(text),
      ...throughHelper(text),
      ...settingsIn(source).filter((read) => read.fallback === undefined || isUsed(read, source, sources)),
    ].map((read) => (readsBoolean(read.name, text) ? { ...read, isSwitch: true } : read));
  });
  const marked = reads.map((read) => {
    const onlyWithout = preferred.get(read.name);
    return onlyWithout && reads.every((one) => one === read || one.name !== read.name)
      ? { ...read, onlyWithout }
      : read;
  });
  return [...new Map([...viperReads(files), ...marked].map((read) => [read.name, read])).values()];
}

/** The URL in a constant of this file, or an empty string. A variable with such a default needs a mock. */
function urlOf(constant: string | undefined, text: string): string {
  const [, url = ""] = (constant && new RegExp(`\\b${constant}(?:: \\w+)? = ["'](https?://[^"']+)`).exec(text)) || [];
  return url;
}

/** Matches `NAME === "true"`, `env.bool("NAME")`, `parseBool(env.NAME)`, `name: bool =`, and a Go field of that type. */
function readsBoolean(name: string, text: string): boolean {
  const after = `["'\\])]* ?===? ?["']true["']|: (bool =|(\\w+\\.)+boolean\\()`;
  const parsed = `(parse|to|as)_?bool(ean)?\\(\\s*[\\w.]+[.[(]["']?${name}\\b`;
  return new RegExp(`\\b${name}(${after})|bool(ean)?(\\(| +\`\\w+:)["']${name}["',]|${parsed}`, "i").test(text);
}

/**
 * Whether this is a standalone test script, such as `raceConditionTest.ts`. It calls the service, and is not part of
 * it.
 */
function isTestScript({ path }: SourceFile, sources: readonly SourceFile[]): boolean {
  const { name, ext } = parse(path);
  if (!/^\.([cm]?[jt]s|py)$/.test(ext) || !TEST_SCRIPT.test(name)) return false;
  const loads = (line: string): boolean => line.includes(name) && /\b(import|from|require)\b/.test(line);
  return !sources.some((one) => one.path !== path && one.text.includes(name) && one.text.split("\n").some(loads));
}

/** Whether the code uses the setting. Settings copied from a template list databases that the service never opens. */
function isUsed({ name }: Read, source: SourceFile, sources: readonly SourceFile[]): boolean {
  if (!/(DATABASE|DB)_(UR[LI]|DSN)$/.test(name) || source.text.includes("env_prefix")) return true;
  const word = new RegExp(`\\b${name}\\b`, "gi");
  return sources.flatMap(({ text }) => text.match(word) ?? []).length > 1;
}

function destructured(text: string): readonly Read[] {
  return [...text.matchAll(/\{([^{}]*)\}\s*=\s*process\.env\b/g)].flatMap(([, names = ""]) =>
    [...names.matchAll(/(?:^|,)\s*([A-Z][A-Z0-9_]+)(?:\s*:\s*\w+)?(\s*=\s*(?:["']([^"']*))?)?/g)].map(
      ([, name = "", hasFallback, fallback = ""]) => ({ name, fallback: hasFallback ? fallback : undefined }),
    ),
  );
}

/** Finds reads through a helper, such as `required("SMTP_URL")` where `required` reads `process.env[name]`. */
function throughHelper(text: string): readonly Read[] {
  const helpers = text.matchAll(
    /\b(?:function|const|def) (\w+)(?: = )?\((\w+)(?:: \w+)?\)[\s\S]{0,80}?\benv(?:iron)?\[\2\]/g,
  );
  return [...helpers]
    .flatMap(([, helper]) => [...text.matchAll(new RegExp(`\\b${helper}\\(["']${NAME}["']\\)`, "g"))])
    .map(([, name = ""]) => ({ name, fallback: undefined }));
}

/** Finds the variables that a pydantic `BaseSettings` class reads, one for each own or inherited field. */
function settingsIn({ text }: SourceFile): readonly Read[] {
  if (!text.includes("BaseSettings")) return [];
  const classes = [...text.matchAll(/^class (\w+)\(([^)]*)\).*\n((?:(?: .*)?\n)*)/gm)].map(
    ([, name, bases = "", body = ""]) => ({ name, bases: bases.split(/\W+/), body }),
  );
  const lineOf = (at: number): typeof classes =>
    classes
      .slice(at, at + 1)
      .flatMap((own) => [
        own,
        ...classes.slice(0, at).flatMap(({ name = "" }, index) => (own.bases.includes(name) ? lineOf(index) : [])),
      ]);
  const isRoot = ({ bases }: (typeof classes)[number]) => bases.some((base) => base.includes("BaseSettings"));
  // A subclass for tests or production has other defaults than the class that runs here.
  const lines = classes.flatMap((one, at) =>
    isRoot(one) || !/Test|Prod|Stag/.test(one.name ?? "") ? [lineOf(at)] : [],
  );
  return lines
    .filter((line) => line.some(isRoot))
    .flatMap((line) => {
      const bodies = line.map((one) => one.body);
      const [, prefix = ""] = /env_prefix\s*=\s*["'](\w*)/.exec(bodies.join("")) ?? [];
      // The last read of a name counts, so a class comes after its bases.
      const body = bodies.reverse().join("");
      return [...body.matchAll(/^ {2,4}(\w+):[^=\n]+(=\s*(?!\s|Field\(\.\.\.)(?:[^"'\n]*["']([^"'\n]*))?)?/gm)].map(
        ([, name, hasFallback, fallback = ""]) => ({
          name: `${prefix}${name}`.toUpperCase(),
          fallback: hasFallback ? fallback : undefined,
        }),
      );
    });
}
