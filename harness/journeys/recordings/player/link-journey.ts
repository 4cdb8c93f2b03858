/**
 * Turns recorded requests into the steps of a saved journey. It sends them in order to a service with a fresh database,
 * and keeps the variant of each request that worked.
 */

import type { Reply } from "../../../http/actions/offers.ts";
import { type Offer, offersIn, takenFrom } from "../../../http/actions/offers.ts";
import { pageOffers } from "../../../http/actions/page-offers.ts";
import { isLogin, isWrite, lineOf } from "../../../http/actions/request/routes.ts";
import { signedSteps, type Variables } from "../../../http/actions/signing/guessed-signs.ts";
import { type Slot, slotsOf } from "../../../http/actions/slots.ts";
import { writtenRequest } from "../../../http/samples/sample.ts";
import type { SavedStep } from "../../../model/target/journeys.ts";
import { withoutEnvironment } from "../../../model/target/secrets.ts";
import type { SetupRequest } from "../../../model/target/setup.ts";
import { type Known, Linking, type Way } from "../linking/linking.ts";
import { tokenLinks } from "../linking/links.ts";
import { hasWorked, refusesCaller } from "../linking/player.ts";
import { Secrets } from "../linking/secrets.ts";
import { type Link, Names, type Step } from "../linking/step.ts";
import type { Recorded, Recording } from "../recorded.ts";
import { clientsOf } from "./clients.ts";
import { hasDates } from "./dates.ts";
import { problemOf, redirectOf } from "./play-journey.ts";
import { StepSender } from "./step-sender.ts";

export interface LinkedJourney {
  readonly steps: readonly SavedStep[];
  /** The write requests that failed, and so did not become steps. */
  readonly failed: readonly { readonly line: string; readonly why: string }[];
  /** The routes for which every request had already failed in the recording. */
  readonly refused: readonly string[];
  /** The environment variables for recorded secrets that the service requires unchanged. */
  readonly variables: ReturnType<Secrets["movedIn"]>;
}

const WAYS_MAX = 8;

/** `requests` are the recorded requests that are meant for the service. `variables` is the service's environment. */
export async function linkJourney(
  requests: readonly Recorded[],
  recording: Recording,
  url: URL,
  signal?: AbortSignal,
  variables?: Variables,
): Promise<LinkedJourney> {
  const linker = new Linker(requests, recording, new StepSender(url, variables, signal));
  const clients = clientsOf(requests);
  const failed = [];
  for (const [index, recorded] of requests.entries()) {
    if (wasRefused(recorded)) continue;
    const problem = recorded.uploads ? undefined : recorded.problem;
    // Does not wait after the first failure. Later failures probably follow from it, so waiting would not help.
    const why: string | null = problem ?? (await linker.add(recorded, clients[index] ?? 1, failed.length === 0));
    if (why !== null && isWrite(recorded.request)) failed.push({ line: lineOf(recorded.request), why });
  }
  const steps = linker.savedSteps();
  const linesOf = (some: readonly Recorded[]) => new Set(some.map(({ request }) => lineOf(request)));
  const accepted = linesOf(requests.filter((one) => !wasRefused(one)));
  return {
    steps,
    failed,
    refused: [...linesOf(requests)].filter((line) => !accepted.has(line)),
    variables: linker.secrets.movedIn(steps),
  };
}

/**
 * Whether the request failed in the recording itself, as with a mistyped password. A redirect to the login page counts
 * only for a login, because a logout redirects there too.
 */
function wasRefused({ request, reply }: Recorded): boolean {
  if (reply === undefined || !isWrite(request)) return false;
  return !hasWorked(request, reply) && (redirectOf(reply) === undefined || isLogin(request));
}

class Linker implements Known {
  readonly steps: Step[] = [];
  readonly guesses = new Map<string, Link>();
  readonly secrets: Secrets;
  readonly defaults: Known["defaults"];
  readonly #sender: StepSender;
  readonly #names = new Names();
  readonly #saved = new Map<Step, SavedStep>();
  /**
   * The values that no request has sent so far. Only these are searched for in pages, because a value that the client
   * chose does not come from a page.
   */
  readonly #unsent: Map<string, Slot>;

  constructor(requests: readonly Recorded[], recording: Recording, sender: StepSender) {
    this.secrets = new Secrets(recording);
    this.defaults = recording.defaults ?? {};
    this.#sender = sender;
    this.#unsent = new Map(requests.flatMap(({ request }) => slotsOf(request)).map((slot) => [idOf(slot), slot]));
  }

  /**
   * Sends variants of the request, and keeps the first that works. Resolves to null on success, or else to the reason
   * for the failure.
   */
  async add(recorded: Recorded, client: number, mayWait: boolean): Promise<string | null> {
    for (const slot of slotsOf(recorded.request)) this.#unsent.delete(idOf(slot));
    const ways: Way[] = [{}];
    const sent = new Set<string>();
    let first: string | undefined;
    for (const way of ways) {
      const linking = new Linking(recorded, this, way);
      if (linking.open.length > 0) return `no response and no environment gives a value for {{${linking.open[0]}}}`;
      if (sent.size === WAYS_MAX || sent.size === sent.add(JSON.stringify(linking.request)).size) continue;
      const waits = mayWait && sent.size === 1 && isWrite(recorded.request) && recorded.reply !== undefined;
      const { step, reply } = await this.#send(linking, client, waits);
      const problem = problemOf(step, { ...reply, body: withoutEnvironment(reply.body) });
      if (problem === null) return this.#keep(linking, step, reply);
      first ??= problem;
      ways.push(...this.#waysAfter(reply, recorded).map((more) => ({ ...way, ...more })));
    }
    return first ?? null;
  }

  savedSteps(): readonly SavedStep[] {
    const used = new Set(this.steps.flatMap(({ links }) => links));
    return [...this.#saved].map(([{ given }, step]) => {
      const take = [...given.values()].filter((link) => used.has(link)).map(({ name, source }) => [name, source]);
      return take.length === 0 ? step : { ...step, take: Object.fromEntries(take) };
    });
  }

  /** Tries a signed request with each candidate signature first, and then unchanged. */
  async #send(linking: Linking, client: number, waits: boolean): Promise<{ step: SavedStep; reply: Reply }> {
    const plain = stepOf(linking, client);
    const values = linking.links.map(({ name, step, source }) => [name, takenFrom(step.reply, source) ?? ""]);
    const isDone = (reply: Reply): boolean => problemOf(plain, reply) === null;
    const send = async (step: SavedStep) => ({
      step,
      reply: await this.#sender.send(step, Object.fromEntries(values), isDone, waits),
    });
    for (const step of signedSteps(plain, linking.recorded.request.headers, this.#sender.variables)) {
      const sent = await send(step);
      // Stops at 404 too, because another signature would not create the missing object.
      if (isDone(sent.reply) || sent.reply.status === 404) return sent;
    }
    return send(plain);
  }

  #waysAfter(reply: Reply, { request }: Recorded): readonly Way[] {
    const tokens = refusesCaller(reply) && !isLogin(request) ? tokenLinks(this.steps).slice(0, 2) : [];
    return [
      ...tokens.map((token) => ({ token })),
      { guessesIds: true },
      { hasTextIds: true },
      { hasRecordedSecrets: true },
    ];
  }

  #keep({ recorded, request, links, guesses }: Linking, saved: SavedStep, reply: Reply): null {
    const live = offersIn(reply);
    const known = recorded.reply ? decodedOffers(recorded.reply) : [];
    const wanted = [...this.#unsent.values()].filter(({ value }) => !known.some((one) => one.value === value));
    // Keep only the page values that differ from the recording. A value that is the same with a fresh database needs no
    // link.
    const more = (recorded.reply ? pageOffers(recorded.reply, wanted) : []).flatMap((offer) => {
      const value = String(takenFrom(reply, offer.source) ?? offer.value);
      return value === offer.value ? [] : { offer, now: { ...offer, value } };
    });
    const offers = [...live, ...more.map(({ now }) => now)];
    const recordedOffers = [...known, ...more.map(({ offer }) => offer), ...(recorded.reply?.body ? [] : live)];
    const step = { recorded, request, links, reply, offers, recordedOffers, given: new Map(), names: this.#names };
    this.steps.push(step);
    this.#saved.set(step, { ...saved, ...expectationOf(reply) });
    for (const guess of guesses) this.guesses.set(...guess);
    this.secrets.settle(request);
    return null;
  }
}

function idOf({ name, value }: Slot): string {
  return /^\d+$/.test(value) ? `${name} ${value}` : value;
}

function decodedOffers(reply: Reply): readonly Offer[] {
  return offersIn(reply).map((one) =>
    /[%&]/.test(one.value) ? { ...one, value: String(takenFrom(reply, one.source)) } : one,
  );
}

/**
 * Builds the saved step. It expects the recorded status only for a redirect, because a fresh database may give 201
 * where the recording had 200.
 */
function stepOf(
  { request, recorded: { reply, uploads = [], isMultipart, atMs = Date.now() } }: Linking,
  client: number,
): SavedStep {
  const written = writtenRequest(request) as SetupRequest;
  return {
    request: written,
    ...(hasDates(written, atMs) && { recordedAt: new Date(atMs).toISOString() }),
    ...(isMultipart && { uploads: [...uploads] }),
    ...(client > 1 && { client }),
    ...(reply && redirectOf(reply) !== undefined && expectationOf(reply)),
  };
}

function expectationOf(reply: Reply): Pick<SavedStep, "status" | "redirect"> {
  const redirect = redirectOf(reply);
  return { status: reply.status, ...(redirect !== undefined && { redirect }) };
}
