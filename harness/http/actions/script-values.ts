/** Writes actions as the requests of a script. A value comes from an earlier response, a variable, or a new random text. */
import { isPattern } from "../../core/field.ts";
import { stepsOf } from "../../core/json.ts";
import { filledIn } from "../../core/placeholder.ts";
import { remembered } from "../../core/remembered.ts";
import { snakeCased } from "../../core/snake-cased.ts";
import { asLiteral, type ScriptRequest } from "../../model/run/script-plan.ts";
import { isOpaqueId } from "../../model/text/ids.ts";
import { isSecretHeader, isSecretOrCardField } from "../../model/text/secret-names.ts";
import type { Taken, Template } from "./action.ts";
import { LAST_SEGMENT } from "./offers.ts";
import type { Exchange, RecordedAction } from "./recorded-actions.ts";
import { wholeBodyOf } from "./request/exact-request.ts";
import { type Signer, signerOf } from "./signing/signer.ts";
import { COOKIE_VALUE, type Slot } from "./slots.ts";
import { templatesOf } from "./templates.ts";

type Sent = Pick<Exchange, "request" | "key" | "route"> & Pick<RecordedAction, "uses" | "takes">;

interface Knowledge {
  readonly isSecret: (value: string) => boolean;
  /** Whether the test has brought this text into the stores, even as a part of a cell or of a Redis key. */
  readonly isNew: (value: string) => boolean;
  /** Whether a column that is unique by itself holds this text. */
  readonly isUnique?: (value: string) => boolean;
  readonly signingSecrets: readonly string[];
}

/** `fetch` sets these itself, or they belong to the address and the moment of the recording. */
const OF_TRANSPORT =
  /^(host|connection|keep-alive|expect|upgrade|user-agent|accept-(encoding|language)|content-(length|encoding)|transfer-encoding|sec-.*|if-none-match)$/;
/** A script cannot try each stored text alone, as a play can. It varies those with these names, or in unique columns. */
const UNIQUE_NAME =
  /(^|_)(ids?|uuid|pk|from|to|e?mail|(user)?name|login|slug|sku|code|ref(erence)?|title|key|owner|user|customer)$/;
const OPAQUE_CHARACTERS_MIN = 12;
const PLACEHOLDER = /(\{\{\w*\}\})/;

export class ScriptValues {
  /** The value of each environment variable that the script needs. Only their names may be stored. */
  readonly variables: Record<string, string> = {};
  readonly keys: Record<string, string> = {};
  readonly names: Record<string, string> = {};
  readonly #knowledge: Knowledge;
  /** The name of each placeholder, by its source, or by the text that the client chose. */
  readonly #placeholders = new Map<Taken | string, string>();

  constructor(knowledge: Knowledge) {
    this.#knowledge = knowledge;
  }

  get secrets(): readonly string[] {
    return Object.keys(this.variables);
  }

  /** Call it in the order of the actions. */
  of(sent: Sent): ScriptRequest {
    const signer = signerOf(sent.request.headers, wholeBodyOf(sent.request), this.#knowledge.signingSecrets);
    const templates = templatesOf(sent.request, (slot) => {
      const isKept = slot.kind === "header" && (OF_TRANSPORT.test(slot.name) || signer?.headers[slot.name]);
      const text = isKept ? undefined : this.#inSlot(slot, sent);
      return text === undefined || text === asLiteral(slot.value) ? undefined : [text];
    });
    const pairs = templates.headers.map(([name, value]) => [name, this.#textOf(value)] as const);
    const [, host] = pairs.find(([name]) => name === "host") ?? [];
    const headers = Object.fromEntries(
      pairs
        .filter(([name, value]) => !OF_TRANSPORT.test(name) && value !== "*/*")
        .map(([name, value]) => [name, /^(origin|referer)$/.test(name) ? this.#page(value, host) : value]),
    );
    const [path, body] = [this.#textOf(templates.path), this.#textOf(templates.body)];
    const request = { method: templates.method, path, headers, ...(body && { body }) };
    return { ...request, ...(signer && this.#signed(signer, headers)), ...this.#saving(sent.takes) };
  }

  /** CSRF checks compare the origin of a page with the host, so it follows the URL of the script. */
  #page(url: string, host: string | undefined): string {
    const [, origin = "", own, rest = ""] = /^(https?:\/\/([^/]+))(.*)$/.exec(url) ?? [];
    if (own === undefined) return url;
    return (own === host ? "{{origin}}" : origin) + (this.#knowledge.isSecret(rest) ? "/" : rest);
  }

  #inSlot(slot: Slot, sent: Sent): string {
    const { kind, name, value } = slot;
    const uses = sent.uses.filter((one) => one.slot.name === name && one.slot.value === value);
    const linked = uses.reduce(
      (text, { variable, recorded }) =>
        "source" in variable
          ? outsidePlaceholders(text, (rest) => rest.replaceAll(recorded, `{{${this.#nameOf(variable, "saved")}}}`))
          : text,
      asLiteral(value),
    );
    const ofClient = (part: Partial<Slot>): string | undefined => {
      const placeholder = this.#ofClient({ ...slot, ...part }, sent);
      return placeholder && `{{${placeholder}}}`;
    };
    if (kind === "header" && name === "cookie")
      return linked.replace(COOKIE_VALUE, (one, cookie) =>
        PLACEHOLDER.test(one) ? one : (ofClient({ kind: "field", name: cookie, value: one }) ?? one),
      );
    if (linked !== asLiteral(value)) return linked;
    if (kind !== "header") return ofClient({}) ?? linked;
    // A trial may send a key in quotes, or twice.
    const parts = (/key/.test(name) ? value.split(", ") : [value]).map((one) => {
      const [, start = "", inner = "", end = ""] = /^(\w+ |")?(.*?)("?)$/s.exec(one) ?? [];
      return start + (ofClient({ value: inner }) ?? asLiteral(inner)) + end;
    });
    return parts.join(", ");
  }

  /** The name of the placeholder for a value that no response gave. Undefined for a constant. */
  #ofClient({ kind, name, value }: Slot, { key, route, uses }: Sent): string | undefined {
    const [known, { isSecret, isNew }] = [this.#placeholders.get(value), this.#knowledge];
    if (value === "" || (kind === "path" && route.split("/").includes(value))) return known;
    if (value === key) return known ?? this.#key(value);
    // The prefix keeps a recorded name from choosing a variable such as `GITHUB_TOKEN`.
    if (isSecret(value) || (kind === "header" ? isSecretHeader(name) : isSecretOrCardField(name)))
      return this.#secret(value, `TEST_${snakeCased(name === "authorization" ? "token" : name || "secret")}`);
    const isUniqueField = UNIQUE_NAME.test(snakeCased(name)) || this.#knowledge.isUnique?.(value) === true;
    const mayBeUnique = kind === "path" || (kind !== "header" && isUniqueField);
    if (/^[\d.-]+$/.test(value)) return mayBeUnique ? known : undefined;
    if (known || !(mayBeUnique || isOpaqueId(value, OPAQUE_CHARACTERS_MIN))) return known;
    const made = uses.find(({ recorded }) => recorded === value)?.variable;
    if (!(made && "kind" in made && made.kind !== "constant") && !isNew(value)) return undefined;
    if (isOpaqueId(value, OPAQUE_CHARACTERS_MIN)) return this.#key(value);
    this.names[this.#nameOf(value, "name")] = value;
    return this.#nameOf(value, "name");
  }

  #key(value: string): string {
    const name = this.#nameOf(value, "key");
    // A key that the reports hide needs only its form.
    const example = this.#knowledge.isSecret(value) ? value.replace(/[a-z\d]/gi, "a") : value;
    // A script varies the last word of a key. A short one, as in `order-1`, would soon repeat.
    this.keys[name] = example.replace(/[a-z\d]*$/i, (end) => end.padEnd(9, "1"));
    return name;
  }

  #secret(value: string, wanted: string, source = value): string {
    const [known, base] = [this.#placeholders.get(source), wanted.toUpperCase()];
    if (known) return known;
    const { length } = this.secrets.filter((one) => one.replace(/_\d+$/, "") === base);
    const variable = length === 0 ? base : `${base}_${length + 1}`;
    this.variables[variable] = value;
    this.#placeholders.set(source, variable);
    return variable;
  }

  #nameOf(value: Taken | string, prefix: string): string {
    return remembered(this.#placeholders, value, () => `${prefix}${this.#placeholders.size + 1}`);
  }

  /** Also finds the client's long ids inside other texts. */
  #textOf(template: Template): string {
    const texts = template.map((one) =>
      typeof one === "string" ? asLiteral(one) : outsidePlaceholders(one.parts.join(""), one.escape),
    );
    return texts.join("").replace(/[\w-]{16,}/g, (word) => {
      const name = this.#placeholders.get(word);
      return name ? `{{${name}}}` : word;
    });
  }

  #signed(signer: Signer, headers: ScriptRequest["headers"]): Pick<ScriptRequest, "headers" | "signatures"> {
    const textOf = (template: string, message = ""): string =>
      filledIn(asLiteral(template).replace(/\$\{(signature\d+)\}/g, "{{$1}}"), {
        message,
        timestamp: "{{now}}",
        timestampMs: "{{now}}000",
      });
    const signatures = signer.signatures.map(({ secret, prefix, idHeader, ...form }) => ({
      ...form,
      prefix: textOf(prefix, headers[idHeader]),
      variable: this.#secret(secret, "SIGNING_SECRET", `signs with ${secret}`),
    }));
    const signed = Object.entries(signer.headers).map(([name, value]) => [name, textOf(value)]);
    return { headers: { ...headers, ...Object.fromEntries(signed) }, signatures };
  }

  #saving(takes: readonly Taken[]): Pick<ScriptRequest, "takes"> {
    const places = takes.map((taken) => {
      const { header, value = header === "location" ? LAST_SEGMENT.source : "(.*)" } = taken.source;
      const field = isPattern(value) ? value : `/${stepsOf(value).join("/")}`;
      return [this.#nameOf(taken, "saved"), { field, header, ...(taken.isDecoded && { isDecoded: true }) }];
    });
    return places.length > 0 ? { takes: Object.fromEntries(places) } : {};
  }
}

function outsidePlaceholders(text: string, change: (literal: string) => string): string {
  return text
    .split(PLACEHOLDER)
    .map((one, at) => (at % 2 === 0 ? change(one) : one))
    .join("");
}
