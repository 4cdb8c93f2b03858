/** Decides where a script gets each value of a recorded request: from an earlier response, a variable, or a new random text. */
import { responseFields, type ScriptRequest } from "../../../model/run/script-plan.ts";
import { isSecretHeader, isSecretOrCardField, snakeCased } from "../../../model/target/secret-names.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { type Slot, withPlaceholders } from "./request-slots.ts";
import { signatureOf } from "./signature.ts";

type SentRequest = Pick<JourneyRequest, "request" | "response" | "key" | "route">;

interface Knowledge {
  readonly isSecret: (value: string) => boolean;
  /** Whether the test has brought this text into the stores, so that it is no part of the seed data. */
  readonly isNew: (value: string) => boolean;
  /** The texts with which the test may have signed a webhook. */
  readonly signingKeys: readonly string[];
}

interface Offer {
  readonly value: string;
  readonly field: string;
  readonly route: string;
  readonly saves: Record<string, string>;
}

const ID_NAME = /(^|_)(ids?|uuid|pk|from|to)$/;
const UNIQUE_NAME = /(^|_)(id|e?mail|(user)?name|login|slug|sku|code|ref(erence)?|title|key|owner|user|customer)$/;
/** Such a value does not occur twice by chance. Dates and amounts do not match. */
const OPAQUE = /^(?!\d{4}-\d\d-\d\d)(?=.*\d)(?=.*[a-z])[\w-]{12,}$/i;

export class ScriptValues {
  readonly secrets: string[] = [];
  readonly keys: Record<string, string> = {};
  readonly names: Record<string, string> = {};
  readonly #knowledge: Knowledge;
  readonly #offers: Offer[] = [];
  /** The placeholders of the values that the client chose. */
  readonly #chosen = new Map<string, string>();
  #count = 0;

  constructor(knowledge: Knowledge) {
    this.#knowledge = knowledge;
  }

  /** Also offers the response to later requests. `saves` grows when they use it. */
  ofSetup(sent: SentRequest): ScriptRequest {
    const [request, saves] = [this.of(sent), {}];
    const { body, headers } = sent.response;
    for (const [field, value] of responseFields(body.text, headers["set-cookie"], headers["location"]))
      this.#offers.push({ value, field, route: sent.route, saves });
    return { ...request, saves };
  }

  of(sent: SentRequest): ScriptRequest {
    const signature = signatureOf(sent.request, this.#knowledge.signingKeys);
    const isSigning = ({ kind, name }: Slot): boolean => kind === "header" && name in (signature?.headers ?? {});
    const request = withPlaceholders(sent.request, (slot) => (isSigning(slot) ? undefined : this.#nameOf(slot, sent)));
    if (signature === undefined) return request;
    if (!this.secrets.includes("SIGNING_SECRET")) this.secrets.push("SIGNING_SECRET");
    return { ...request, headers: { ...request.headers, ...signature.headers }, hmac: signature.hmac };
  }

  /** False if the request names an object or a user that only a later part of the test creates. */
  canSend({ request, route }: SentRequest): boolean {
    const unknown: string[] = [];
    withPlaceholders(request, ({ kind, value }) => {
      const isId = kind === "path" && !route.split("/").includes(value);
      const isKnown = this.#chosen.has(value) || this.#offers.some((one) => one.value === value);
      if (!isKnown && (isId ? this.#knowledge.isNew(value) : this.#knowledge.isSecret(value))) unknown.push(value);
      return undefined;
    });
    return unknown.length === 0;
  }

  #nameOf(slot: Slot, { key, route }: SentRequest): string | undefined {
    const { kind, name, value } = slot;
    if (kind === "path" && route.split("/").includes(value)) return this.#chosen.get(value);
    const isSecret =
      this.#knowledge.isSecret(value) || (kind === "header" ? isSecretHeader(name) : isSecretOrCardField(name));
    const isNumber = /^[\d.-]+$/.test(value);
    const mayBeId = kind === "path" || ID_NAME.test(snakeCased(name));
    const chosen = !isNumber || mayBeId || isSecret || value === key ? this.#chosen.get(value) : undefined;
    const known = chosen ?? this.#linked(slot, isSecret || OPAQUE.test(value), mayBeId);
    if (known !== undefined) return known;
    if (isSecret && value !== key) return this.#secret(slot);
    const mayBeUnique = !isNumber && kind !== "header" && (mayBeId || UNIQUE_NAME.test(snakeCased(name)));
    const isNew = (mayBeUnique || OPAQUE.test(value)) && this.#knowledge.isNew(value);
    if (value !== key && !isNew) return undefined;
    const isKey = value === key || OPAQUE.test(value);
    const placeholder = `${isKey ? "key" : "name"}${++this.#count}`;
    // A key that the reports hide needs only its form.
    const example = this.#knowledge.isSecret(value) ? value.replace(/[a-z\d]/gi, "a") : value;
    (isKey ? this.keys : this.names)[placeholder] = isKey ? withLongEnd(example) : example;
    this.#chosen.set(value, placeholder);
    return placeholder;
  }

  /** A short id, such as 1, may belong to several objects. The name of its slot then chooses among them. */
  #linked({ name, value }: Slot, isDistinct: boolean, mayBeId: boolean): string | undefined {
    const noun =
      snakeCased(name)
        .replace(/_?ids?$|e?s$/, "")
        .split("_")
        .at(-1) ?? "";
    const isOfId = ({ field }: Offer): boolean => ID_NAME.test(snakeCased(field)) || field.startsWith("location");
    const isNamed = ({ field, route }: Offer): boolean =>
      noun !== "" && snakeCased(/(_i|I)d$/.test(field) ? field : `${route.split("/").at(-1)} ${field}`).includes(noun);
    const equal = this.#offers.filter((one) => one.value === value);
    const ids = equal.filter((one) => isOfId(one) || (mayBeId && /[a-z]/i.test(value)));
    const offer = isDistinct ? equal[0] : (ids.find(isNamed) ?? (mayBeId ? ids[0] : undefined));
    if (offer === undefined) return undefined;
    const { saves, field } = offer;
    const placeholder = Object.keys(saves).find((one) => saves[one] === field) ?? `saved${++this.#count}`;
    saves[placeholder] = field;
    return placeholder;
  }

  /** The prefix keeps a recorded name from choosing a variable such as `GITHUB_TOKEN`. */
  #secret({ name, value }: Slot): string {
    const base = `TEST_${snakeCased(name === "authorization" ? "token" : name || "secret").toUpperCase()}`;
    const { length } = this.secrets.filter((one) => one.replace(/_\d+$/, "") === base);
    const variable = length === 0 ? base : `${base}_${length + 1}`;
    this.secrets.push(variable);
    this.#chosen.set(value, variable);
    return variable;
  }
}

/** A script varies the last word of a key. A short one, as in `order-1`, would soon repeat. */
function withLongEnd(key: string): string {
  return key.replace(/[a-z\d]*$/i, (end) => end.padEnd(9, "1"));
}
