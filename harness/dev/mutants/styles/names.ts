/**
 * Gives the tables, columns, states, paths, and fields of a service meaningless names. A word changes wherever it
 * occurs, also in variables, so the code needs no parser.
 */
import type { Random } from "../../../core/random.ts";
import type { Service } from "../service.ts";

const WORD = String.raw`(?<![\w\\]|[\w}]-)[A-Za-z_]\w*(?:-[a-z]\w*)*`;
/** Code in which a word belongs to SQL, to a library, or to the client of the smoke tests. */
const FOREIGN = ["primary key", "response.status", "/health", "hasKey", "user"];
const CONSTRAINTS = ["primary", "unique"];
/** Alternating these letters makes no word that Idemproof, SQL, or a language knows. */
const LETTERS = ["bgjvz", "aou"];
const NAME_CHARACTERS = 7;

/** Returns a function that renames the words of the service in any text. */
export function renamerOf(service: Service, random: Random): (text: string) => string {
  const names = new Map<string, string>();
  for (const word of wordsOf(service)) {
    const own = random.fork(word);
    let name = nameOf(own);
    while ([...names.values()].includes(name)) name = nameOf(own);
    names.set(word, name);
  }
  const kept = [...FOREIGN, ...service.styles.keep].map((text) => text.replace(/\W/g, "\\$&"));
  const pattern = new RegExp(`(?:${kept.join("|")})(?!\\w)|(${WORD})`, "g");
  return (text) => text.replace(pattern, (all, word: string | undefined) => names.get(word ?? "") ?? all);
}

/** Stores and sends each state as a small integer. */
export function withNumberedStates(code: string, states: readonly string[]): string {
  return code
    .replace(/\b(status|state) text\b/g, "$1 int")
    .replace(/(["'])(\w+)\1/g, (all, _, word: string) => String(states.indexOf(word) + 1 || all));
}

function wordsOf({ files, mutate, styles }: Service): ReadonlySet<string> {
  const [code, test = ""] = [mutate.map((path) => files[path]).join("\n"), files["smoke.mjs"]];
  const found = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].flatMap(([, word]) => word ?? []);
  const definitions = found(code, /create table if not exists \w+ (\([^;"`]*)/g).join();
  const requests = test.replace(/^import [^;]*|^async function send.*?^}/gms, "");
  return new Set([
    ...found(code, /create table if not exists (\w+)/g),
    ...found(definitions, /[(,]\s*([a-z_]+) [a-z]/g).filter((word) => !CONSTRAINTS.includes(word)),
    ...found(requests, /(?<!\.)\/([a-z-]+)/g),
    ...found(requests, /[{,] (\w+):/g),
    ...styles.states,
    ...styles.words,
  ]);
}

function nameOf(random: Random): string {
  return Array.from({ length: NAME_CHARACTERS }, (_, at) => {
    const letters = LETTERS[at % LETTERS.length] ?? "";
    return letters.charAt(random.below(letters.length));
  }).join("");
}
