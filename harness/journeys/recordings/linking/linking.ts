/**
 * Adapts a recorded request to a fresh database. Its ids and tokens are replaced by links to values in
 * earlier responses.
 */

import { hash } from "node:crypto";
import { isId } from "../../../http/actions/origins.ts";
import { isAboutAccount } from "../../../http/actions/request/routes.ts";
import { type Slot, withSlots } from "../../../http/actions/slots.ts";
import { isKeyField, isKeyHeader, isRequestId } from "../../../http/samples/key-place.ts";
import type { Sample } from "../../../http/samples/sample.ts";
import { TEST_USER_ID } from "../../../http/samples/test-values.ts";
import { VARIABLE, type Variables } from "../files/variables.ts";
import type { Recorded } from "../recorded.ts";
import { linkAsText, linkByLostOrigin, linkByScript, linkByValue, linksByName, tokenLinks } from "./links.ts";
import { isSecretSlot, type Secrets } from "./secrets.ts";
import type { Link, Linked, Step } from "./step.ts";

/** What is known from earlier requests when the next one is linked. */
export interface Known {
  readonly steps: readonly Step[];
  readonly secrets: Secrets;
  readonly defaults: Variables;
  /** The links that were guessed by name in requests that worked, by id or variable. */
  readonly guesses: ReadonlyMap<string, Link>;
}

/** Options that select a variant of a recorded request. Variants are tried until the service accepts one. */
export interface Way {
  /** A token to send instead of the recorded credential. */
  readonly token?: Link;
  readonly hasRecordedSecrets?: boolean;
  /** Replaces ids that occur in no response with ids from the replay, matched by name. */
  readonly guessesIds?: boolean;
  /** Sends numbers from responses as strings in the body. */
  readonly hasTextIds?: boolean;
}

const LOOKS_LIKE_ID = /^(?!v\d+$)[\w.:-]*\d[\w.:-]*$|^[<:{]|[-_](id|here)$/i;
/** Shorter ids cannot be identified by their value alone. */
const LONG_CHARACTERS_MIN = 8;

export class Linking implements Linked {
  readonly recorded: Recorded;
  readonly request: Sample;
  readonly links: Link[] = [];
  readonly guesses = new Map<string, Link>();
  /** The id variables that no response fills. They get generated values. */
  readonly open: string[] = [];
  readonly #known: Known;
  readonly #way: Way;

  constructor(recorded: Recorded, known: Known, way: Way) {
    this.recorded = recorded;
    this.#known = known;
    this.#way = way;
    const own = recorded.request.headers;
    const carrier = Object.keys(own).find((name) => /auth|(?<![cx]srf-?)token|api-?key/.test(name)) ?? "authorization";
    const headers = { ...(way.token && { [carrier]: "Bearer token" }), ...own };
    const request = withSlots({ ...recorded.request, headers }, (slot) =>
      way.token && slot.kind === "header" && slot.name === carrier ? this.#use(way.token) : this.#ofSlot(slot),
    );
    const body = way.hasTextIds ? this.#withTextIds(request.body) : request.body;
    this.request = { ...request, body };
  }

  #use(link: Link | undefined): string | undefined {
    if (link !== undefined && !this.links.includes(link)) this.links.push(link);
    return link && `\${${link.name}}`;
  }

  #withTextIds(body: string): string {
    return body.replaceAll(/(?<=")\$\{(\w+)\}(?=")/g, (text, name: string) => {
      const link = this.links.find((one) => one.name === name);
      return this.#use(link && linkAsText(link)) ?? text;
    });
  }

  #ofSlot(slot: Slot): string | undefined {
    const isKey = slot.kind === "header" ? isKeyHeader(slot.name) : isKeyField(slot.name);
    const issued = isKey && ["header", "field"].includes(slot.kind) ? this.#issuedKey(slot) : undefined;
    if (issued !== undefined) return issued;
    // A journey is sent once to each fresh database, so it keeps its recorded keys.
    if (isKey && slot.value.match(VARIABLE) === null)
      return this.#known.secrets.hidden(slot) === undefined ? undefined : "${key}";
    if (isKey || (slot.kind === "header" && isRequestId(slot.name)) || slot.value === "${key}")
      return slot.value.startsWith('"') ? '"${key}"' : "${key}";
    if (slot.value.match(VARIABLE) === null) return this.#ofValue(slot);
    const text = this.#known.secrets.hiddenInside(slot, this.#way.hasRecordedSecrets) ?? slot.value;
    return text.replaceAll(VARIABLE, (_, name: string) => this.#ofVariable(name, slot));
  }

  #issuedKey(slot: Slot): string | undefined {
    const { steps } = this.#known;
    const variable = /^\{\{(.+)\}\}$/.exec(slot.value)?.[1];
    return this.#use(variable === undefined ? linkByValue(slot, steps) : linkByScript(variable, steps));
  }

  #ofValue(slot: Slot): string | undefined {
    const { steps, secrets, guesses } = this.#known;
    const id = slot.value.length < LONG_CHARACTERS_MIN ? `${slot.name} ${slot.value}` : slot.value;
    const isStale =
      guesses.has(id) || (this.#way.guessesIds && slot.kind !== "header" && LOOKS_LIKE_ID.test(slot.value));
    return (
      this.#use(linkByValue(slot, steps) ?? linkByLostOrigin(slot, steps)) ??
      secrets.hidden(slot, this.#way.hasRecordedSecrets) ??
      (isStale ? this.#use(this.#guess(id, slot)) : undefined)
    );
  }

  #ofVariable(name: string, slot: Slot): string {
    const { steps, secrets, defaults } = this.#known;
    const saved = Object.hasOwn(defaults, name) ? defaults[name] : undefined;
    const scripted = this.#use(linkByScript(name, steps));
    if (scripted !== undefined) return scripted;
    const secret = [slot, { ...slot, kind: "field", name } as const].find(isSecretSlot);
    if (secret !== undefined) {
      const takesToken = slot.kind === "header" && !isAboutAccount(this.recorded.request);
      const token = takesToken && !this.#way.hasRecordedSecrets ? tokenLinks(steps)[0] : undefined;
      const value = saved || `{{${name}}}`;
      return this.#use(token) ?? secrets.hidden({ ...secret, value }, this.#way.hasRecordedSecrets) ?? "";
    }
    const named = { ...slot, name: `${slot.name} ${name}` };
    const needsId = slot.kind === "path" || isId(name);
    const guessed = needsId ? this.#use(this.#guess(name === "id" ? named.name : name, named)) : undefined;
    if (guessed !== undefined) return guessed;
    if (saved) return this.#ofValue({ ...slot, value: saved }) ?? saved;
    if (needsId && slot.kind !== "header") this.open.push(name);
    return madeUp(name, named.name);
  }

  /**
   * Picks a link that the request does not use yet, because two ids in one request, as in a transfer, name different
   * objects.
   */
  #guess(id: string, slot: Slot): Link | undefined {
    const all = linksByName(slot, this.#known.steps);
    const link = this.guesses.get(id) ?? this.#known.guesses.get(id) ?? all.find((one) => !this.links.includes(one));
    if (link !== undefined) this.guesses.set(id, link);
    return link;
  }
}

/** Generates a value for a variable that a script computes. Every request gets the same value. */
function madeUp(variable: string, about: string): string {
  const hex = hash("sha256", variable, "hex");
  if (/mail/i.test(about)) return `test${hex.slice(0, 6)}@example.com`;
  if (/amount|price|quantity/i.test(about)) return "1";
  // Matches the user id in the token that `init` may sign.
  if (/^user[_-]?id$/i.test(variable)) return TEST_USER_ID;
  if (!isId(variable)) return `test${hex.slice(0, 6)}`;
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
}
