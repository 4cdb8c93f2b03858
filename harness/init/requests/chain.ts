/** Sends planned requests to a service, fills in the ids and tokens of earlier responses, and keeps those that work. */

import { offersIn, type Reply, takenFrom } from "../../http/actions/offers.ts";
import { isId, wordsOf } from "../../http/actions/origins.ts";
import { signedSteps } from "../../http/actions/signing/guessed-signs.ts";
import { slotsOf } from "../../http/actions/slots.ts";
import { placeNamedIn } from "../../http/samples/key-place.ts";
import { ranked, type Sample, writtenRequest } from "../../http/samples/sample.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { linksByName, linkTo, tokenLinks } from "../../journeys/recordings/linking/links.ts";
import { refusesCaller } from "../../journeys/recordings/linking/player.ts";
import { type Link, Names, type Step } from "../../journeys/recordings/linking/step.ts";
import { problemOf } from "../../journeys/recordings/player/play-journey.ts";
import type { StepSender } from "../../journeys/recordings/player/step-sender.ts";
import type { SavedStep } from "../../model/target/journeys.ts";
import type { SetupRequest } from "../../model/target/setup.ts";
import { keyIn } from "../../operations/detect/given-request.ts";
import { isAccount, type Planned, TOKEN, UNIQUE } from "./plan.ts";
import { idAmong, type Reference, withReferences } from "./references.ts";
import { withKey } from "./request-options.ts";

/** A request that has worked. */
export interface Sent extends Step {
  readonly planned: Planned;
  readonly saved: SavedStep;
}

/** Why a request has not worked. */
export interface Miss {
  readonly why: string;
  /** Undefined if the request was not sent. */
  readonly reply?: Reply;
  /** The earlier requests whose objects it named. */
  readonly named: readonly Sent[];
}

/**
 * Where ids come from.
 * - `made`: from the requests that create such objects. Without one, the request is not sent.
 * - `guessed`: also from any response with a fitting name, such as a list. Without one, from the document's example.
 * - `examples`: only the path takes made ids. All other values keep their examples, which may name seed data.
 */
export type Ids = "made" | "guessed" | "examples";

interface Filled {
  readonly request: Sample;
  readonly links: readonly Link[];
}

/** Beside the test secret, only the latest tokens are tried. */
const TOKENS_MAX = 2;

export class Chain {
  readonly sent: Sent[] = [];
  readonly #all: readonly Planned[];
  readonly #sender: StepSender;
  readonly #names = new Names();
  readonly #ids = new Map<Planned, Ids>();
  /** The token that has worked last. A second sign-up must not change the user. */
  #token: Link | undefined;

  constructor(all: readonly Planned[], sender: StepSender) {
    this.#all = all;
    this.#sender = sender;
  }

  /**
   * Tries each variant until one works. Otherwise resolves to the miss of the first. Among several objects of a kind,
   * those of `preferred` come first, and then the oldest.
   */
  async add(planned: Planned, ids: Ids, preferred: readonly Sent[] = []): Promise<Sent | Miss> {
    const misses: Miss[] = [];
    for (const variant of planned.variants) {
      const filled = this.#filled(variant, planned, ids, preferred);
      const result = "why" in filled ? filled : await this.#sendAsUser(planned, filled);
      if ("why" in result) misses.push(result);
      else {
        this.#ids.set(planned, ids);
        return result;
      }
    }
    return misses[0] as Miss;
  }

  /** Where the ids came from when the request last worked. */
  idsOf(planned: Planned): Ids {
    return this.#ids.get(planned) ?? "made";
  }

  /** The steps of the saved journey. A read stays only if a later request takes a value from it. */
  steps(): readonly SavedStep[] {
    const used = new Set(this.sent.flatMap(({ links }) => links));
    return this.sent.flatMap(({ given, saved }) => {
      const take = [...given.values()].filter((link) => used.has(link)).map(({ name, source }) => [name, source]);
      if (take.length > 0) return { ...saved, take: Object.fromEntries(take) };
      return saved.request.method === "GET" ? [] : saved;
    });
  }

  #filled(variant: Sample, planned: Planned, ids: Ids, preferred: readonly Sent[]): Filled | Miss {
    const links: Link[] = [];
    const taken = new Map<string, Link>();
    const missing: Miss[] = [];
    const request = withReferences(variant, planned, this.#all, (reference) => {
      const { slot, name, maker } = reference;
      const isPath = slot.kind === "path";
      if (!isPath && (ids === "examples" || (ids === "made" && maker === undefined))) return undefined;
      const related = new Set([...preferred, ...links.map(({ step }) => step)].flatMap(withOrigins));
      const all = ranked(this.#linksFor(reference, ids), ({ step }) => Number(!related.has(step)));
      // Two ids of one request name different objects, as in a transfer, unless they have the same name.
      const link = (isPath ? undefined : taken.get(name)) ?? all.find((one) => !links.includes(one));
      if (link !== undefined) {
        links.push(link);
        taken.set(name, link);
        return `\${${link.name}}`;
      }
      const isOpen = isPath && slot.value === `{${name}}`;
      if (ids === "made" || isOpen) {
        const why = maker ? `it needs ${name} from ${maker.line}` : `no response has a value for {${name}}`;
        missing.push({ why, named: this.sent.filter((one) => one.planned === maker).slice(0, 1) });
      }
      return isPath ? slot.value : undefined;
    });
    return missing[0] ?? { request: this.#withUniqueTexts(request, planned), links };
  }

  #linksFor(reference: Reference, ids: Ids): readonly Link[] {
    const { slot, name, maker } = reference;
    const made = this.sent.flatMap((step) => {
      if (step.planned !== maker) return [];
      const pointers = step.offers.flatMap(({ source }) => (source.header ? [] : (source.value ?? [])));
      const value = idAmong(pointers, reference);
      const source = value ? { value } : step.offers.find((one) => one.source.header === "location")?.source;
      return source ? linkTo(step, source) : [];
    });
    if (maker !== undefined && (ids === "made" || made.length > 0)) return made;
    if (ids === "examples") return [];
    const mayName = slot.kind === "path" || (isId(name) && wordsOf(name).length > 1);
    const isMadeUp = slot.kind === "path" ? !/^id$/i.test(name) : slot.value.includes(UNIQUE);
    const ofSameName = this.sent.flatMap((step) =>
      step.offers
        .filter((offer) => isMadeUp && offer.name === name)
        .slice(0, 2)
        .map(({ source }) => linkTo(step, source)),
    );
    return [...ofSameName, ...(mayName ? linksByName(slot, this.sent) : [])];
  }

  /** Numbers the users by their own requests, so that the first login is that of the first sign-up. */
  #withUniqueTexts(request: Sample, planned: Planned): Sample {
    const earlier = isAccount(planned) ? this.sent.filter((one) => one.planned === planned) : this.sent;
    const text = `${isAccount(planned) ? "user" : "test"}${earlier.length + 1}`;
    return JSON.parse(JSON.stringify(request).replaceAll(UNIQUE, text));
  }

  /** Tries the tokens of earlier responses, and then the test secret, which `init` gives to the service's own keys. */
  async #sendAsUser(planned: Planned, filled: Filled): Promise<Sent | Miss> {
    if (!slotsOf(filled.request).some(({ value }) => value.includes(TOKEN))) return this.#sendKeyed(planned, filled);
    const issued = new Set([this.#token ?? [], tokenLinks(this.sent).slice(0, TOKENS_MAX)].flat());
    const misses: Miss[] = [];
    for (const token of [...issued, undefined]) {
      const text = JSON.stringify(filled.request).replaceAll(TOKEN, token ? `\${${token.name}}` : TEST_SECRET);
      const links = [...filled.links, ...(token ? [token] : [])];
      const result = await this.#sendKeyed(planned, { request: JSON.parse(text), links });
      if (!("why" in result)) this.#token = token ?? this.#token;
      if (!("why" in result) || !(result.reply && refusesCaller(result.reply))) return result;
      misses.push(result);
    }
    return misses[0] as Miss;
  }

  /** Adds an idempotency key if the refusal asks for one. */
  async #sendKeyed(planned: Planned, { request, links }: Filled): Promise<Sent | Miss> {
    const result = await this.#send(planned, { request, links });
    if (!("why" in result) || (!planned.isNamed && keyIn(request) !== null)) return result;
    const keyed = withKey(request, placeNamedIn(result.reply?.body ?? "", request.body.startsWith("{")));
    return JSON.stringify(keyed) === JSON.stringify(request) ? result : this.#send(planned, { request: keyed, links });
  }

  /** Tries a webhook with each signature that the service's secrets allow, and then without one. */
  async #send(planned: Planned, { request, links }: Filled): Promise<Sent | Miss> {
    const plain = { request: writtenRequest(request) as SetupRequest };
    const values = links.map(({ name, step, source }) => [name, takenFrom(step.reply, source) ?? ""]);
    const misses: Miss[] = [];
    for (const step of [...signedSteps(plain, request.headers, this.#sender.variables), plain]) {
      const reply = await this.#sender.send(step, Object.fromEntries(values), () => true, false);
      const why = problemOf(step, reply);
      if (why === null) return this.#keep(planned, { request, links }, { ...step, status: reply.status }, reply);
      misses.push({ why, reply, named: this.sent.filter((one) => links.some(({ step: from }) => from === one)) });
    }
    return misses[0] as Miss;
  }

  #keep(planned: Planned, filled: Filled, saved: SavedStep, reply: Reply): Sent {
    const recorded = { host: "", request: filled.request, cookies: new Map(), isMultipart: false };
    const offers = offersIn(reply);
    const step = { ...filled, recorded, reply, offers, recordedOffers: [], given: new Map(), names: this.#names };
    const sent = { ...step, planned, saved };
    this.sent.push(sent);
    return sent;
  }
}

/** The step, and all steps that it has taken a value from. */
function withOrigins(step: Step): readonly Step[] {
  return [step, ...step.links.flatMap((link) => withOrigins(link.step))];
}
