/**
 * Sends the recorded requests in order to a service with a fresh database. A refused request is retried in other
 * variants, and again after the others, because a collection may list its login last.
 */

import type { Refusal } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { Reply } from "../../http/actions/offers.ts";
import { offersIn } from "../../http/actions/offers.ts";
import { isAboutAccount, isLogin, isWrite, lineOf } from "../../http/actions/request/routes.ts";
import { ranked } from "../../http/samples/sample.ts";
import { shownResponse } from "../../http/shown-response.ts";
import { withScriptAdvice } from "../../journeys/recordings/files/script-variables.ts";
import type { Variables } from "../../journeys/recordings/files/variables.ts";
import { basesFor, SAME_BASE } from "../../journeys/recordings/linking/base-path.ts";
import { type Known, Linking, type Way } from "../../journeys/recordings/linking/linking.ts";
import { tokenLinks } from "../../journeys/recordings/linking/links.ts";
import { hasWorked, type Player, refusesCaller } from "../../journeys/recordings/linking/player.ts";
import type { Secrets } from "../../journeys/recordings/linking/secrets.ts";
import { type Link, type Linked, Names, type Step } from "../../journeys/recordings/linking/step.ts";
import { uniqueValuesOf, variantsOf, withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import type { Recorded } from "../../journeys/recordings/recorded.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { switchesIn } from "./switches.ts";

export interface Refused extends Linked {
  readonly reason: string;
  /** The response that refused the user's credentials. */
  readonly refusal?: Refusal;
  /** `data` means that seeded rows may help. `isolation` means that the request works, but breaks other requests. */
  readonly lacks: "credentials" | "value" | "data" | "isolation";
}

const WAYS_MAX = 10;
const TOKENS_MAX = 3;
const PASSES_MAX = 3;

export class Replay implements Known {
  readonly steps: Step[] = [];
  readonly guesses = new Map<string, Link>();
  readonly refused = new Map<Recorded, Refused>();
  readonly secrets: Secrets;
  readonly defaults: Variables;
  base = SAME_BASE;
  readonly #routes: readonly string[];
  readonly #player: Player;
  readonly #names = new Names();
  readonly #copied = new Set<Step>();

  constructor(player: Player, secrets: Secrets, defaults: Variables, routes: readonly string[]) {
    this.#routes = routes;
    this.#player = player;
    this.secrets = secrets;
    this.defaults = defaults;
  }

  /**
   * `signUps` returns requests that create a new user. They are sent if the recorded user does not exist in the fresh
   * database.
   */
  async run(requests: readonly Recorded[], signUps: () => Promise<readonly Recorded[]>): Promise<void> {
    await this.#playAll(requests, false);
    const isLockedOut = [...this.refused.values()].some(({ lacks }) => lacks === "credentials");
    if (isLockedOut && !this.steps.some(({ request }) => isLogin(request))) {
      const hasUser = this.steps.some(({ request }) => isAboutAccount(request));
      const own = hasUser && tokenLinks(this.steps).length > 0 ? [] : await signUps();
      for (const recorded of own) await this.#play(recorded, false);
      for (const recorded of own) this.refused.delete(recorded);
      if (own.length > 0) await this.#playAll([...this.refused.keys()], false);
    }
    await this.#playAll([...this.refused.keys()], true);
  }

  /**
   * Drops writes that disable what other requests need. `isChosen` tells whether the user asked for an operation, which
   * then stays.
   */
  async dropSwitches(isChosen: (step: Step) => boolean): Promise<void> {
    const blocked = [...this.refused.values()].filter(({ lacks }) => lacks === "data");
    const switches = await switchesIn(this.steps, blocked, isChosen, this.#player);
    for (const { off, victim } of switches) {
      const { recorded, request, links } = off;
      const reason = `after it the service refuses ${lineOf(victim.recorded.request)}. Give it a file of its own with --request ${shellWord(lineOf(recorded.request))}`;
      this.steps.splice(this.steps.indexOf(off), 1);
      this.refused.set(recorded, { recorded, request, links, reason, lacks: "isolation" });
    }
    if (switches.length > 0)
      await this.#playAll(
        blocked.map(({ recorded }) => recorded),
        true,
      );
  }

  /** `isLast` marks the last resort, in which recorded secrets and made-up ids may be sent. */
  async #playAll(requests: readonly Recorded[], isLast: boolean): Promise<void> {
    let open = requests;
    for (let pass = 1; pass <= PASSES_MAX; pass += 1) {
      for (const recorded of open) await this.#play(recorded, isLast);
      const left = open.filter((one) => this.refused.has(one));
      if (left.length === open.length) return;
      open = left;
    }
  }

  async #play(recorded: Recorded, isLast: boolean): Promise<void> {
    const ways: Way[] = [{}];
    const sent = new Set<string>();
    const refusals: Refused[] = [];
    for (const way of ways) {
      const linking = await this.#linked(recorded, way);
      const { request, links, open } = linking;
      if (sent.size === WAYS_MAX || sent.size === sent.add(JSON.stringify(request)).size) continue;
      const reply = open.length > 0 && !isLast ? null : await this.#player.send(linking);
      if (reply !== null && hasWorked(request, reply, recorded.reply)) {
        this.base = way.base ?? this.base;
        return this.#keep(linking, reply);
      }
      refusals.push({ recorded, request, links, ...this.#reasonOf(linking, reply) });
      if (reply !== null) ways.push(...this.#waysAfter(reply, recorded, isLast).map((more) => ({ ...way, ...more })));
    }
    const [best] = ranked(refusals, ({ lacks }) => Number(lacks === "credentials"));
    if (best !== undefined) this.refused.set(recorded, best);
  }

  /**
   * Links the request, and first creates a second object if it needs one. A collection often creates one wallet, and
   * then transfers between two.
   */
  async #linked(recorded: Recorded, way: Way): Promise<Linking> {
    const linking = new Linking(recorded, this, way);
    const model = linking.lacksAnother;
    if (model === undefined || !isWrite(model.request) || isLogin(model.request) || this.#copied.has(model))
      return linking;
    this.#copied.add(model);
    const variants = variantsOf(uniqueValuesOf(model.request));
    const spare = { ...model.recorded, reply: undefined, captures: undefined, isSpare: true };
    for (const request of [withTexts(model.request, variants), model.request]) {
      const copy = { recorded: { ...spare, request }, request, links: model.links };
      const reply = await this.#player.send(copy);
      if (!hasWorked(request, reply, model.reply)) continue;
      this.#keep({ ...copy, guesses: new Map() }, reply);
      break;
    }
    return new Linking(recorded, this, way);
  }

  #waysAfter(reply: Reply, { request, isMultipart }: Recorded, isLast: boolean): readonly Way[] {
    const tokens = refusesCaller(reply) && !isLogin(request) ? tokenLinks(this.steps).slice(0, TOKENS_MAX) : [];
    // Once a write has worked, a 404 means a missing object and not a wrong path.
    const isLost = [404, 405].includes(reply.status) && !this.steps.some((step) => isWrite(step.request));
    return [
      ...(isLost ? basesFor(request.path, this.#routes) : []).map((base) => ({ base })),
      { hasIssuedKey: true },
      { hasCookies: true },
      ...tokens.map((token) => ({ token })),
      { guessesIds: true },
      { hasTextIds: true },
      { isMultipart },
      // Send recorded secrets only for a login or as a last resort. A sign-up that failed for another reason must not
      // get the recorded password.
      { hasRecordedSecrets: isLast || isLogin(request) },
    ];
  }

  #keep({ recorded, request, links, guesses }: Linked & Pick<Linking, "guesses">, reply: Reply): void {
    const offers = offersIn(reply);
    const isSaved = recorded.reply !== undefined && recorded.reply.body !== "";
    const recordedOffers = [...(recorded.reply ? offersIn(recorded.reply) : []), ...(isSaved ? [] : offers)];
    this.steps.push({ recorded, request, links, reply, offers, recordedOffers, given: new Map(), names: this.#names });
    for (const guess of guesses) this.guesses.set(...guess);
    this.secrets.settle(request);
    this.refused.delete(recorded);
  }

  #reasonOf({ request, open, recorded }: Linking, reply: Reply | null): Pick<Refused, "reason" | "lacks" | "refusal"> {
    // Redacts secrets, because a validation error may echo the request.
    const body = this.secrets
      .movedIn(request)
      .reduce((text, { value }) => text.replaceAll(value, "[redacted]"), withoutEnvironment(reply?.body ?? ""));
    const shown = shownResponse(reply?.status ?? 0, body);
    const got = `it got ${shown}`;
    if (reply?.status === 200 && /^\s*</.test(body))
      return { reason: `${got}, a page that refuses the form: check that its user and its data exist`, lacks: "data" };
    if (reply !== null && refusesCaller(reply))
      return {
        reason: `${got}, expected a 2xx`,
        lacks: "credentials",
        refusal: { status: reply.status, shown, of: "first" },
      };
    if (open.length === 0) return { reason: withScriptAdvice(got, recorded.computed), lacks: "data" };
    return { reason: `no response and no environment gives a value for {{${open[0]}}}`, lacks: "value" };
  }
}
