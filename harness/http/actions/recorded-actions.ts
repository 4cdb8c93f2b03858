/**
 * Turns the requests of one recording into actions. Each slot of an action knows its source, so the action can be sent
 * for another customer or object.
 *
 * Take `POST /orders/7/pay` with a token and a key. The 7 comes from the response that created that row, and the token
 * from the sign-in. The client made the key. The card is a constant.
 */
import { startsWithDate } from "../../model/text/dates.ts";
import { RANDOM_WORD } from "../../model/text/ids.ts";
import type { Action, Chosen, Part, Taken, Variable } from "./action.ts";
import { freshText, freshWord } from "./fresh-values.ts";
import type { Slot } from "./slots.ts";
import { templatesOf } from "./templates.ts";
import { type Answered, isDistinct, ValueSources } from "./value-sources.ts";

/** A recorded request with its response, and what the stores say about its values. */
export interface Exchange extends Answered {
  readonly key: string | undefined;
  /** Whether this request has brought the text into the stores, and whether a unique column holds it. */
  storesAs(text: string): "unique" | "plain" | undefined;
}

/** A value that comes from no response. */
export interface ClientValue extends Chosen {
  /** The position of the first request that sends it. */
  readonly firstStep: number;
  /**
   * - `key`, `id`: the client makes one for each operation.
   * - `name`: it must differ between two objects, as an e-mail address does.
   * - `text`: the service stores it, and only a play shows whether it must differ.
   */
  readonly kind: "key" | "id" | "name" | "text" | "constant";
}

/** One variable in one slot of a request. */
export interface Use {
  readonly slot: Slot;
  readonly variable: Taken | ClientValue;
  readonly recorded: string;
}

export interface RecordedAction extends Action {
  readonly uses: readonly Use[];
}

/** The further slots of a bulk request stay as they are, because each variable rewrites its body. */
const SLOTS_MAX = 200;
const VALUE_CHARACTERS_MAX = 4_096;
/** A GraphQL query or an XML document has slots of its own. */
const DOCUMENT = /[{<].*[}>]/s;

export function actionsOf(all: readonly Exchange[]): readonly RecordedAction[] {
  const sources = new ValueSources(all);
  const ofClient = new Map<string, ClientValue>();
  return all.map((exchange, step) => {
    const uses: Use[] = [];
    const partsOf = (slot: Slot): readonly Part[] | undefined => {
      if (uses.length >= SLOTS_MAX || isFixed(slot, exchange)) return undefined;
      const use = (variable: Use["variable"], recorded: string): Variable => {
        uses.push({ slot, variable, recorded });
        return variable;
      };
      const [, quote = "", value = slot.value] = /^(")([^"]+)"$/.exec(slot.value) ?? [];
      // Two fields may have one number by chance.
      const id = isDistinct(value) || /[a-z]/i.test(value) ? value : `${slot.name} ${value}`;
      const known = ofClient.get(id);
      const isOwn = known !== undefined && (known.kind !== "constant" || isDistinct(value));
      const whole = isOwn ? known : sources.ofWhole({ ...slot, value }, step);
      if (whole) return [quote, use(whole, value), quote];
      const pieces = value === exchange.key ? [value] : sources.inside(slot.value, step);
      if (pieces.length > 1) return pieces.map((one) => (typeof one === "string" ? one : use(one.taken, one.value)));
      if (DOCUMENT.test(value) && exchange.storesAs(value) === undefined) return undefined;
      const made = known ?? clientValueOf({ ...slot, value }, exchange, step);
      ofClient.set(id, made);
      return [quote, use(made, value), quote];
    };
    const templates = templatesOf(exchange.request, partsOf);
    return { ...templates, signer: undefined, constants: [], takes: sources.takenFrom(step), uses };
  });
}

/** The position of the request from which a value comes. Undefined for a constant. */
export function originOf({ variable }: Use): number | undefined {
  if ("source" in variable) return variable.step;
  return variable.kind === "constant" ? undefined : variable.firstStep;
}

function isFixed({ kind, value }: Slot, { route }: Exchange): boolean {
  if (value === "" || value.length > VALUE_CHARACTERS_MAX) return true;
  return kind === "path" && route.split(/[/ ]/).includes(value);
}

function clientValueOf(slot: Slot, exchange: Exchange, firstStep: number): ClientValue {
  const { value } = slot;
  const next = RANDOM_WORD.test(value) ? freshWord(value) : freshText(value);
  return { recorded: value, isFresh: false, next, firstStep, kind: kindOf(slot, exchange) };
}

function kindOf({ value }: Slot, { key, storesAs }: Exchange): ClientValue["kind"] {
  // A short number may equal an amount, and a date must stay a date.
  if (/^-?[\d.]{1,7}$/.test(value) || startsWithDate(value)) return "constant";
  if (value === key) return "key";
  const stored = storesAs(value);
  if (stored === undefined) return "constant";
  if (RANDOM_WORD.test(value)) return "id";
  return stored === "unique" || value.includes("@") ? "name" : "text";
}
