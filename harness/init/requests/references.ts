/** Finds the values of a request that name an object, and the request that creates that object. */

import { stepsOf } from "../../core/json.ts";
import { ID_WORD, isId, wordsOf } from "../../http/actions/origins.ts";
import { type Slot, withSlots } from "../../http/actions/slots.ts";
import { ranked, type Sample } from "../../http/samples/sample.ts";
import type { Planned } from "./plan.ts";

export interface Reference {
  /** For a path, the name is the segment before the parameter, and the value is the parameter's example. */
  readonly slot: Slot;
  /** The name of the parameter or field, such as `order_id`. */
  readonly name: string;
  /** Undefined if no request is known to create such an object. */
  readonly maker: Planned | undefined;
}

/** A parameter of a path, with the segment before it. */
const PARAMETER = /(?<=([^/]*)\/[^/$]*)\{([^}]+)\}/g;
/** The sides of a transfer. They name an account, although their names do not say so. */
const SIDE = /^(from|to|source|target|destination|sender|receiver|recipient|payer|payee|debit|credit)$/;
const HOLDERS = ["account", "wallet", "user"];

/**
 * Offers each parameter and field of the variant to `fill`, which returns the new text, or undefined to keep it. The
 * path comes first, from its end, because its last id decides the others.
 */
export function withReferences(
  variant: Sample,
  request: Planned,
  all: readonly Planned[],
  fill: (reference: Reference) => string | undefined,
): Sample {
  const makers = all.filter((one) => one !== request && one.variants[0].method === "POST");
  let { path } = variant;
  for (const { 0: whole, 1: before = "", 2: name = "", index } of [...path.matchAll(PARAMETER)].reverse()) {
    const collection = shapeOf(`POST ${path.slice(0, index)}`);
    const maker =
      makers.find(({ line }) => shapeOf(line) === collection) ??
      makerOf(nounsIn(name).at(-1), makers) ??
      makerOf(wordsOf(before).at(-1), makers);
    const slot = { kind: "path", name: `${before} ${name}`, value: request.examples[name] ?? whole } as const;
    path = path.slice(0, index) + (fill({ slot, name, maker }) ?? whole) + path.slice(index + whole.length);
  }
  if (request.isExact) return { ...variant, path };
  return withSlots({ ...variant, path }, (slot) => {
    if (slot.kind === "path" || /\$\{(?!operation\})/.test(slot.value)) return undefined;
    if (slot.kind === "header" && !isId(slot.name)) return undefined;
    const noun = nounsIn(slot.name).at(-1) ?? "";
    const things = SIDE.test(noun) ? [noun, ...HOLDERS] : [noun];
    return fill({ slot, name: slot.name, maker: things.map((one) => makerOf(one, makers)).find(Boolean) });
  });
}

/** The requests that create the objects that `request` names. */
export function makersOf(request: Planned, all: readonly Planned[]): readonly Planned[] {
  const makers: Planned[] = [];
  for (const variant of request.variants)
    withReferences(variant, request, all, ({ maker }) => void (maker && makers.push(maker)));
  return [...new Set(makers)];
}

/** Chooses the field of the maker's response that has the id: one with the reference's name, or else a usual one. */
export function idAmong(pointers: readonly string[], { name, maker }: Reference): string | undefined {
  const words = wordsOf(name);
  const own = isId(name) || maker === undefined || words.at(-1) !== thingOf(maker) ? [words, words.slice(-1)] : [];
  const names = [...own, ["id"], [maker ? thingOf(maker) : "", "id"], ["uuid"], ["sid"]].map(String);
  const placeOf = (pointer: string): number => names.indexOf(String(wordsOf(stepsOf(pointer).at(-1) ?? "")));
  return ranked(
    pointers.filter((pointer) => placeOf(pointer) >= 0),
    (pointer) => names.length * stepsOf(pointer).length + placeOf(pointer),
  )[0];
}

/** What a request creates, such as `payment` for `POST /wallets/{id}/payments`. */
export function thingOf({ line }: Planned): string {
  const segments = line.split("/").filter((one) => /^[a-z]/i.test(one) && !/^(create|new|add|open)$/.test(one));
  return wordsOf(segments.at(-1) ?? "").at(-1) ?? "";
}

/** Of several makers, the one with the fewest parameters needs the least preparation. */
function makerOf(thing: string | undefined, makers: readonly Planned[]): Planned | undefined {
  const fitting = makers.filter((one) => thingOf(one) === thing);
  return ranked(fitting, ({ line }) => line.split("{").length)[0];
}

function nounsIn(name: string): readonly string[] {
  return wordsOf(name).filter((word) => !ID_WORD.test(word));
}

/** A route without the names of its parameters, for comparison. */
export function shapeOf(line: string): string {
  return line.replaceAll(/\{[^}]*\}/g, "{}").replace(/\/?(\?.*)?$/, "");
}
