/**
 * Writes a script from two recordings of one test. A value that differs between them comes from the response that
 * differs in the same way, or else the test generated it. For an equal value, only running the script shows whether it
 * must be unique.
 */

import { grouped } from "../../core/grouped.ts";
import { type Action, type Chosen, type Part, replyOf, type Taken, takenText } from "../../http/actions/action.ts";
import { freshText, freshTime, freshWord } from "../../http/actions/fresh-values.ts";
import { type Offer, offersIn } from "../../http/actions/offers.ts";
import { bestOrigin, isEcho, isId } from "../../http/actions/origins.ts";
import { pageOffers } from "../../http/actions/page-offers.ts";
import { wholeBodyOf } from "../../http/actions/request/exact-request.ts";
import { signerOf } from "../../http/actions/signing/signer.ts";
import type { Slot } from "../../http/actions/slots.ts";
import { slotsIn, templatesOf } from "../../http/actions/templates.ts";
import type { HttpRequest, Responded } from "../../model/target/operation.ts";
import { AMOUNT } from "../../model/text/amounts.ts";
import { epochMsOf, TIME } from "../../model/text/dates.ts";
import { UUID } from "../../model/text/ids.ts";

interface Exchange {
  readonly request: HttpRequest;
  readonly response: Responded;
}

export interface Twice extends Exchange {
  /** The corresponding request and response in the second recording of the test. */
  readonly other: Exchange;
  readonly key: string | undefined;
  readonly atMs: number;
  /** Whether the service's data stores already contained this text before the request. */
  wasStored(text: string): boolean;
}

interface Offered {
  readonly step: Pick<Exchange, "request">;
  readonly offer: Offer;
  readonly taken: Taken;
  readonly value: string;
  readonly other: string;
}

const WHOLE_TIME = new RegExp(`^(?:${TIME.source})$`);
const WORD = new RegExp(`(${UUID}|[a-z0-9]+)`, "i");
const SHORT = /^-?[\d.]{1,6}$/;
/** Fields with such a name get a new value for each user from the first try on. */
const OF_A_USER = /mail|user|login|customer|account|tenant|member|owner|phone|nonce/i;
const NOW_MS = 600_000;

/** `secrets` lists the keys that the test may have used to sign its requests. */
export function scriptOf(all: readonly Twice[], secrets: readonly string[]): readonly Action[] {
  const writer = new ScriptWriter(all);
  for (const one of all) writer.add(one, secrets);
  return writer.script;
}

class ScriptWriter {
  readonly script: Action[] = [];
  readonly #offered: Offered[] = [];
  /** The generated variables, keyed by their values in both recordings. */
  readonly #chosen = new Map<string, Chosen>();
  readonly #sent = new Set<string>();
  readonly #slots: readonly (readonly Slot[])[];

  constructor(all: readonly Twice[]) {
    this.#slots = all.map(({ request }) => slotsIn(request));
  }

  add(one: Twice, secrets: readonly string[]): void {
    const placeOf = ({ kind, name }: Slot): string => (kind === "path" ? kind : `${kind} ${name}`);
    const others = grouped(slotsIn(one.other.request), placeOf);
    const constants: Chosen[] = [];
    const templates = templatesOf(one.request, (slot) => {
      const other = others.get(placeOf(slot))?.shift()?.value ?? slot.value;
      const parts = this.#partsOf(slot, other, one, constants);
      if (!SHORT.test(slot.value)) this.#sent.add(slot.value);
      return parts.every((part) => typeof part === "string") ? undefined : parts;
    });
    const signer = signerOf(one.request.headers, wholeBodyOf(one.request), secrets);
    this.#noteOffers(one);
    this.script.push({ ...templates, signer, constants, takes: [] });
  }

  #partsOf(slot: Slot, other: string, one: Twice, constants: Chosen[]): readonly Part[] {
    const { kind, name, value } = slot;
    const isNumber = SHORT.test(value) && kind !== "path" && !isId(name) && !OF_A_USER.test(name);
    const linked = this.#linked(slot, other);
    if (linked) return [linked];
    if (isNumber || (SHORT.test(value) && kind !== "path" && AMOUNT.test(name))) return [value];
    const isKey = value.replaceAll('"', "") === one.key;
    const isTime = WHOLE_TIME.test(value) && (value !== other || Math.abs(epochMsOf(value) - one.atMs) < NOW_MS);
    if (isTime && !isKey && !isId(name)) return [this.#choose(value, other, freshTime(value, one.atMs))];
    if (value !== other) return this.#differing(value, other, one);
    if (isKey) return value.split(/(")/).map((text) => (/^"?$/.test(text) ? text : this.#key(text)));
    const known = this.#chosen.get(`${value}\n${other}`);
    if (known) return [known];
    const isText = value === "" || /[{<\n]/.test(value) || /pass|secret|cookie/i.test(name);
    const isOfRoute = kind === "path" && !name.endsWith("s") && !/\d/.test(value);
    if (isText || isOfRoute || (!SHORT.test(value) && one.wasStored(JSON.stringify(value)))) return [value];
    const constant = this.#choose(value, other, freshText(value));
    constant.isFresh = kind !== "path" && !SHORT.test(value) && (OF_A_USER.test(name) || value.includes("@"));
    constants.push(constant);
    return [constant];
  }

  /**
   * Finds the response that the value comes from. Field names decide for a short value, and for one that is equal in
   * both recordings.
   */
  #linked(slot: Slot, other: string): Taken | undefined {
    const same = this.#offered.filter((one) => one.value === slot.value && one.other === other);
    const own = same.filter(({ step }) => !isEcho(slot.value, step.request));
    const named = SHORT.test(slot.value) || slot.value === other ? bestOrigin(slot, own) : undefined;
    const found = named ?? (slot.value === other ? undefined : same[0]);
    return found && this.#take(found);
  }

  /**
   * Splits a value that partly differs between the recordings, such as `session=…; csrf=…`, `pay-${order.id}`, or
   * `ann-${random}@example.com`.
   */
  #differing(value: string, other: string, one: Twice): readonly Part[] {
    if (value === other) return [value];
    const [inner] = this.#offered
      .filter((it) => it.value !== it.other && around(value, it.value) && around(other, it.other))
      .sort((first, second) => second.value.length - first.value.length);
    const [ours, theirs] = inner ? [around(value, inner.value), around(other, inner.other)] : [];
    if (inner && ours && theirs)
      return [
        ...this.#differing(ours[0], theirs[0], one),
        this.#take(inner),
        ...this.#differing(ours[1], theirs[1], one),
      ];
    // Keep a JWT that the test signed itself, because any change would break its signature.
    if (/^eyJ.*\..*\./.test(value)) return [value];
    const [words, others] = [value.split(WORD), other.split(WORD)];
    return words.map((word, at) => {
      const twin = words.length === others.length ? (others[at] ?? "") : "";
      if (at % 2 === 0 || word === twin || (twin === "" && others.includes(word))) return word;
      // Keeps a word that was already in a data store, because the test read it from there or put it there.
      const isStored = !this.#chosen.has(`${word}\n${twin}`) && word.length >= 8 && one.wasStored(word);
      return isStored ? word : this.#choose(word, twin, freshWord(word));
    });
  }

  #key(text: string): Chosen {
    return Object.assign(this.#choose(text, text, freshText(text)), { isFresh: true });
  }

  #choose(recorded: string, other: string, next: () => string): Chosen {
    const chosen = this.#chosen.get(`${recorded}\n${other}`) ?? { recorded, isFresh: true, next };
    this.#chosen.set(`${recorded}\n${other}`, chosen);
    return chosen;
  }

  #take({ taken }: Offered): Taken {
    const takes = this.script[taken.step]?.takes;
    if (!takes?.includes(taken)) takes?.push(taken);
    return taken;
  }

  /**
   * Collects the response values that later requests may use. Skips values that a request has already sent, because the
   * response only echoes them.
   */
  #noteOffers({ request, response, other }: Twice): void {
    const step = this.script.length;
    const [reply, otherReply] = [replyOf(response), replyOf(other.response)];
    const later = this.#slots.slice(step + 1).flat();
    const whole = offersIn(reply);
    const wanted = later.filter(({ value }) => !whole.some((one) => one.value === value));
    // The `>` prefix makes `pageOffers` search JSON as text too, because a field may hold a URL that contains the
    // value.
    const offers = [...whole, ...pageOffers({ ...reply, body: `>${reply.body}` }, wanted)].filter(
      ({ value }) => !this.#sent.has(value),
    );
    for (const offer of offers)
      for (const isDecoded of /[%&]/.test(offer.value) ? [false, true] : [false]) {
        const taken = { step, source: offer.source, isDecoded };
        const value = isDecoded ? takenText(reply, taken) : offer.value;
        const twin = value && later.some((slot) => slot.value.includes(value)) && takenText(otherReply, taken);
        if (value && twin) this.#offered.push({ step: { request }, offer, taken, value, other: twin });
      }
  }
}

/** The texts before and after the value, where it occurs as a whole word. */
function around(text: string, value: string): readonly [string, string] | undefined {
  const at = text.includes(value)
    ? text.search(new RegExp(`(?<![a-zA-Z\\d])${value.replace(/\W/g, "\\$&")}(?![a-zA-Z\\d])`))
    : -1;
  return at < 0 ? undefined : [text.slice(0, at), text.slice(at + value.length)];
}
