/**
 * Lists the JSON shapes that a service may expect from a lookup, most likely first. Words in the source near the call
 * only set the order and the field names, so this works for any language. An experiment picks the right shape.
 */
import { isMap } from "../../../core/json.ts";
import { distinct } from "../../../http/samples/sample.ts";
import type { SourceText } from "../../../model/target/target.ts";
import type { FixedResponse } from "../../../model/target/target-dependencies.ts";
import { bodyWith, listIn } from "./found-body.ts";

const LINES = { before: 12, after: 35 };
const NAMES_MAX = 8;
const STATES_MAX = 3;
const ENVELOPES = "data items results result records content entries list value matches hits objects rows".split(" ");
/** Matches a field access, such as `["a"]`, `.get("a")`, `json:"a"`, `[:a]`, `{ a } =`, `List<T> a`, and `.a`. */
const FIELD =
  /(?:\[|json:|(?:get\w*|path|fetch|dig|Property\w*)\()\s*["':](\w+)|\{ (\w+)(?=[\w ,:]*\} =)|List<\w+> (\w+)|(?:\.|->)([a-z_]\w*)\b(?!\()/g;
const NO_ENVELOPE =
  /^(id|ok|length|env|body|headers?|text|error|message|amount\w*|currency|reference|key|\w+(_id|Id)|\w*_?[cC]ode)$/;
const STATE = /(status|state|outcome)$/i;
const FLAG = /^(is_?)?(found|exists|success|paid|captured|settled|approved)$/i;
const COUNT = /^(total|count|total_?count)$/i;
const DONE =
  /^(succe|paid|complete|captured|settled|approved|authori[sz]ed|confirmed|accepted|processed|booked|executed|sent|done|found|active|ok$)/i;
const NOT_DONE = /fail|error|declin|reject|cancel|pending|progress|^(get|post)$/i;
const OWN_ID = /^(charge|payment|transaction|txn?|transfer|payout|refund|debit|psp|provider)_?(id|ref|reference)$/i;
const ABSENT = /not.?found|unknown|none|missing|absent|no_/i;

type Reply = NonNullable<FixedResponse["notFound"]>;

export interface NearWords {
  /** The fields that the code reads. */
  readonly fields: readonly string[];
  /** The quoted words in the code. */
  readonly texts: readonly string[];
  /** The quoted words that the code compares a value with. */
  readonly compared: readonly string[];
  /** The code takes the first item of a result, or counts its items. */
  readonly readsList: boolean;
  readonly checksFor404: boolean;
}

/**
 * Collects words from the source around a call, nearest first. JSON tags and list types come last, from anywhere in the
 * file.
 */
export function wordsNear(sources: readonly SourceText[], route: string): NearWords {
  const [method = "", path = ""] = route.split(" ");
  const word = (path.split("/").findLast((part) => /^[^*{]/.test(part)) ?? "").replace(/\W/g, "\\$&");
  const [inPath, asks] = [new RegExp(`[/"'\`]${word}\\b`), new RegExp(`${method}|${word}[/?]`, "i")];
  const sites = sources.flatMap(({ text }) => {
    const lines = inPath.test(text) ? text.split("\n") : [];
    return lines.flatMap((line, at) => {
      const rank = Number(asks.test(line)) + Number(line.includes(`/${word}`));
      return inPath.test(line) && !/^\s*(@|\/\/|#|(app|router|mux)\.)/.test(line) ? { lines, at, rank } : [];
    });
  });
  const best = sites.sort((one, other) => other.rank - one.rank).slice(0, 2);
  const near = best.flatMap(({ lines, at }) => [
    ...lines.slice(at, at + LINES.after),
    ...lines.slice(Math.max(0, at - LINES.before), at).reverse(),
  ]);
  const far = best.flatMap(({ lines }) => lines.filter((line) => /json:"|List<|status|state/i.test(line)));
  const text = [...near, ...far].join("\n");
  return {
    fields: [...new Set([...text.matchAll(FIELD)].map(([, ...names]) => names.join("")))],
    texts: [...new Set(text.match(/(?<=["'])[a-z_-]{2,24}(?=["'])/gi))],
    compared: [...text.matchAll(/(?:[=!]=|case|when|equals\()\s*["'](\w+)["']|"(\w+)"\.equals/g)].map(
      ([, one, other]) => one ?? other ?? "",
    ),
    readsList: /\[0\]|\.(first|length|find|isEmpty)\b|\b(len|next)\(|\[\w+\] =|\[\]\w/.test(
      near.slice(0, LINES.before).join(),
    ),
    checksFor404: /404|not_?found/i.test(near.slice(0, LINES.before).join()),
  };
}

/**
 * Candidate bodies for a lookup that finds its object. In each, `{}` or a list item is the placeholder for that object.
 */
export function foundBodies(route: string, words: NearWords): readonly unknown[] {
  const { fields, texts } = words;
  const nouns = (route.match(/(?<=\/)[a-z_]{3,}/gi) ?? []).flatMap((noun) => [noun, noun.replace(/s$/, "")]);
  const isUsual = (name: string): boolean => [...ENVELOPES, ...nouns].includes(name);
  const read = fields.filter((name) => ![NO_ENVELOPE, STATE, FLAG, COUNT].some((other) => other.test(name)));
  const likely = read.filter(isUsual).slice(0, STATES_MAX);
  const others = [...read.slice(0, NAMES_MAX), ...ENVELOPES.slice(0, STATES_MAX), ...nouns];
  const pairs = [...new Set([...likely, ...read.slice(0, 2), ...texts.filter((name) => nouns.includes(name))])];
  const valued = (pattern: RegExp, value: unknown) =>
    Object.fromEntries(fields.filter((name) => pattern.test(name)).map((name) => [name, value]));
  const flags = valued(FLAG, true);
  const unusual = words.compared.filter((one) => !ABSENT.test(one) && !NOT_DONE.test(one));
  const states = [...new Set([...texts.filter((one) => DONE.test(one)), ...unusual, "succeeded"])].slice(0, STATES_MAX);
  const ids = valued(OWN_ID, "${id}");
  const items = [{}, ...states.map((state) => ({ id: "${id}", ...ids, ...flags, ...valued(STATE, state) }))];
  const isOne = route.includes("*") || words.checksFor404;
  const shapesAt = (paths: readonly (readonly string[])[], some: readonly object[]) =>
    some.flatMap((item) =>
      paths.flatMap((path) => {
        const list = "id" in item ? [item] : [];
        const beside = path.length > 0 && { ...flags, ...valued(COUNT, 1) };
        const bodies = (isOne ? [item, list] : [list, item]).map((inner) =>
          path.reduceRight<object>((value, name) => ({ [name]: value }), inner),
        );
        return bodies.map((body) => (beside ? { ...beside, ...body } : body));
      }),
    );
  const nestedPaths = pairs.flatMap((outer) => pairs.flatMap((inner) => (inner === outer ? [] : [[outer, inner]])));
  return distinct([
    ...shapesAt([...likely.map((name) => [name]), []], items),
    ...shapesAt(
      [...others.slice(0, 2).map((name) => [name]), ...nestedPaths, ...others.map((name) => [name])],
      items.slice(1, 2),
    ),
  ]);
}

/**
 * Candidate responses for a lookup that finds nothing. `undefined` stands for the default: an empty list, or else 404.
 */
export function missingReplies(body: unknown, { fields, texts }: NearWords): readonly (Reply | undefined)[] {
  const members = Object.entries(isMap(body) ? body : {});
  const emptied = members.flatMap(([name, value]) => {
    if (value === true) return [[name, false]];
    return typeof value === "object" ? [[name, listIn(value) ? bodyWith(value, []) : null]] : [];
  });
  const states = texts
    .filter((text) => ABSENT.test(text))
    .slice(0, STATES_MAX)
    .map((text) =>
      Object.fromEntries(fields.filter((name) => STATE.test(name) || name === "code").map((name) => [name, text])),
    );
  const bodies = [Object.fromEntries(emptied), ...states, null];
  return [
    undefined,
    ...distinct([200, 404].flatMap((status) => bodies.map((one) => ({ status, headers: {}, body: one })))),
  ];
}

/** Returns a body with an empty list if the code seems to expect a list from this read. */
export function likelyEmptyList(sources: readonly SourceText[], route: string): unknown {
  const words = wordsNear(sources, route);
  const [body] = foundBodies(route, words);
  return route.startsWith("GET ") && words.readsList && listIn(body) ? bodyWith(body, []) : undefined;
}
