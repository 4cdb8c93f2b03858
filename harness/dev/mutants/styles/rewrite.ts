/**
 * Rewrites a mutant in another style, without a change of its behaviour.
 * `lease/check-3fa2@7+names+envelope` has two rewrites, whose words and codes come from the seed 7.
 */
import { randomOf } from "../../../core/random.ts";
import { type Mutant, shuffled } from "../mutant.ts";
import { withTexts } from "../mutations.ts";
import { type Files, SCALES, type Service } from "../service.ts";
import { withTwoCustomers } from "./customers.ts";
import { enveloped } from "./envelope.ts";
import { LANGUAGES, translated } from "./messages.ts";
import { renamerOf, withNumberedStates } from "./names.ts";
import { hasPlainReads, OTHER_SQL } from "./other-sql.ts";

const HOOKS = "/webhooks/";
const ORDERS = ["in-turn", "interleaved"] as const;
/** The share of the drawn services that each rewrite gets, if it fits. */
const SHARES = {
  names: 0.8,
  language: 0.6,
  envelope: 0.4,
  numbers: 0.5,
  "in-turn": 0.2,
  interleaved: 0.25,
  alone: 0.4,
  "more-routes": 0.4,
  "smaller-amounts": 0.4,
  "larger-limits": 0.4,
  "other-sql": 0.4,
};
type Rewrite = keyof typeof SHARES;

/**
 * The rewrites that keep a defect, but make it harder to find. For example, they add routes that Idemproof must test,
 * or raise a balance that it must use up before the defect shows.
 */
const HIDING: readonly string[] = [...SCALES, "other-sql"];

/** Every third mutant of a service is harmless. */
const HARMLESS_EVERY = 3;

/** `style` is the part of the name after the `@`. */
export function rewritten(original: Mutant, service: Service, style: string): Mutant {
  const [seed = "", ...chosen] = style.split("+");
  const fitting: readonly string[] = rewritesOf(service);
  if (!/^\d+$/.test(seed) || chosen.some((one) => !fitting.includes(one)))
    throw new Error(`found @${style}, expected a seed and some of: +${fitting.join(" +")}`);
  const has = (rewrite: Rewrite): boolean => chosen.includes(rewrite);
  const random = randomOf(Number(seed)).fork(original.name);
  const { secondCustomer = {}, states, scales } = service.styles;
  const rename = has("names") ? renamerOf(service, random.fork("names")) : String;
  const order = ORDERS.find(has);

  let { files } = original;
  for (const [path, edits] of SCALES.filter(has).flatMap((one) => Object.entries(scales[one] ?? {})))
    files = { ...files, [path]: withTexts(files[path] ?? "", edits, path) };
  if (order) files = withTwoCustomers(files, order, secondCustomer);
  if (has("language")) files = inCode(files, (code) => translated(code, random.fork("language").pick(LANGUAGES)));
  if (has("numbers")) files = inCode(files, (code) => withNumberedStates(code, shuffled(states, random)));
  files = inCode(files, rename);
  if (has("other-sql")) files = inCode(files, random.fork("other-sql").pick(OTHER_SQL));
  if (has("envelope")) files = enveloped(files, service.mutate[0] ?? "", rename(HOOKS), random.fork("envelope"));

  const answers = JSON.stringify({ ...service.answers, ...(has("names") && service.styles.answers) });
  const inRoutes = answers.replace(/(?<=\/)[a-z-]+/g, (word) => rename(word));
  const plainer = [seed, ...chosen.filter((one) => !HIDING.includes(one))].join("+");
  return {
    ...original,
    name: `${original.name}@${style}`,
    service: { ...service, answers: JSON.parse(inRoutes) },
    files,
    original,
    ...(plainer !== style &&
      !original.harmless && {
        unhidden: { ...rewritten(original, service, plainer), name: `${original.name}@${style} before` },
      }),
    seed: Number(seed),
    isRouteAlone: has("alone"),
  };
}

/** Draws rewritten mutants. The services take turns, so that a short list covers all of them. */
export function rewrittenNames(services: readonly Service[], seed: number): readonly string[] {
  const random = randomOf(seed);
  const ranked = services.flatMap((service) =>
    mutationsInOrder(service, seed).map((id, round) => {
      const own = random.fork(`${service.name}/${id}`);
      const drawn = rewritesOf(service).filter((one) => own.next() < SHARES[one]);
      const rewrites = drawn.filter((one) => one !== "interleaved" || !drawn.includes("in-turn"));
      return { name: `${service.name}/${id}@${seed}+${rewrites.join("+") || "names"}`, rank: round + own.next() };
    }),
  );
  return ranked.sort((one, other) => one.rank - other.rank).map(({ name }) => name);
}

function mutationsInOrder({ name, mutations, harmless, unrelated, missed }: Service, seed: number): readonly string[] {
  const random = randomOf(seed).fork(name);
  const harmful = mutations.flatMap(({ id }) => (id in { ...harmless, ...unrelated, ...missed } ? [] : id));
  const order = [...shuffled(harmful, random)];
  const first = random.below(HARMLESS_EVERY);
  for (const [at, id] of ["none", ...shuffled(Object.keys(harmless), random)].entries())
    order.splice(first + at * HARMLESS_EVERY, 0, id);
  return order;
}

export function rewritesOf({ styles, files, mutate: [main = ""] }: Service): readonly Rewrite[] {
  const paths = new Set(files["smoke.mjs"]?.match(/["`]\/[^"`]+/g));
  return [
    "names",
    "language",
    ...([...paths].every((path) => path.includes(HOOKS)) ? [] : (["envelope"] as const)),
    ...(styles.states.length > 0 ? (["numbers"] as const) : []),
    ...(styles.secondCustomer ? ORDERS : []),
    ...(paths.size > 1 ? (["alone"] as const) : []),
    ...SCALES.filter((one) => one in styles.scales),
    ...(hasPlainReads(files[main] ?? "") ? (["other-sql"] as const) : []),
  ];
}

function inCode(files: Files, change: (code: string) => string): Files {
  const isOwnCode = (path: string): boolean => /\.([cm]?[jt]s|py|go)$/.test(path) && path !== "client.mjs";
  return Object.fromEntries(Object.entries(files).map(([path, code]) => [path, isOwnCode(path) ? change(code) : code]));
}
