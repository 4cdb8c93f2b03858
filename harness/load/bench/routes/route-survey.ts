/**
 * Probes each route with single requests before the load, to learn whether it has a baseline and which statements
 * handle the key. These requests go to a separate replica, and do not count in the totals.
 */

import type { HttpRequest } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { Books } from "../../journeys/books.ts";
import type { JourneyStep } from "../../journeys/journey.ts";
import type { ReadyJourneys } from "../../journeys/ready-journeys.ts";
import { growth, isSame } from "../../journeys/sums.ts";
import { answerText, type User } from "../../journeys/user.ts";
import { Sender } from "../../sender/sender.ts";
import { directTransport, type Transport } from "../../traffic/transport.ts";
import type { BenchOptions } from "../bench-options.ts";
import type { ExactCosts } from "../exact-costs.ts";
import { type KeySample, payloadOf, type RoleOf } from "../price/key-places.ts";
import { type Priced, priceOf, TRACED, tracedCostsOf } from "../price/key-price.ts";
import { StatementLog } from "../price/statement-log.ts";
import { NOT_STARTED, type Trace, Tracer } from "../price/tracer.ts";
import { exactly } from "../subject.ts";
import { isReplayed, withoutKey } from "./route-requests.ts";
import { WaitingUsers } from "./waiting-users.ts";

/** The time limit for preparing more users of a route than the minimum that the measurement needs. */
const USERS_MS = 3_000;

export interface RouteSurvey {
  readonly step: JourneyStep;
  /** Null if the service accepts the request without its key. */
  readonly whyNoBaseline: string | null;
  readonly priced: Priced;
  readonly exactCosts: ExactCosts;
}

export async function surveyRoutes(
  ready: ReadyJourneys,
  steps: readonly JourneyStep[],
  { signal, progress, timeoutMs }: BenchOptions,
): Promise<readonly RouteSurvey[]> {
  const started = (await ready.stage.running.startCounted?.()) ?? NOT_STARTED;
  await using counted = typeof started === "string" ? null : started;
  using sender = new Sender(timeoutMs);
  const transport = counted ? directTransport(sender, [{ number: 0, url: counted.url }]) : ready.transport;
  const tracer = counted && (await Tracer.listen(new StatementLog(counted.proxy), signal));
  const surveys: RouteSurvey[] = [];
  for (const journey of ready.journeys) {
    const users = new WaitingUsers(journey, { ready, transport, books: new Books(), signal });
    for (const step of steps.filter((one) => journey.steps.includes(one))) {
      progress.step(`finding the statements that serve the key of ${step.route}`);
      const route = new SurveyedRoute(ready, step, users, transport);
      const whyNoBaseline = await route.whyNoBaseline();
      const traced = tracer ? await route.traced(tracer, whyNoBaseline === null) : untraced(String(started));
      surveys.push({ step, whyNoBaseline, ...traced });
    }
  }
  // Waits for background jobs, so that stopping the extra replica does not interrupt one.
  if (counted && ready.plays.late.size > 0) await ready.plays.settled();
  return surveys;
}

function untraced(reason: string): Pick<RouteSurvey, "priced" | "exactCosts"> {
  return { priced: { reason }, exactCosts: { costs: new Map(), note: null } };
}

class SurveyedRoute {
  readonly #ready: ReadyJourneys;
  readonly #step: JourneyStep;
  readonly #users: WaitingUsers;
  readonly #transport: Transport;

  constructor(ready: ReadyJourneys, step: JourneyStep, users: WaitingUsers, transport: Transport) {
    this.#ready = ready;
    this.#step = step;
    this.#users = users;
    this.#transport = transport;
  }

  /** Uses two users, to detect a service that treats all requests without a key as the same request. */
  async whyNoBaseline(): Promise<string | null> {
    const [step, { reader, roles, stage }] = [this.#step, this.#ready];
    if (step.keyHeaders.length === 0) return `${step.route} has no key in a header that could be left out`;
    const effects = [...step.unit].filter(([site]) => roles.isEffect(site));
    await this.#users.bringTo(step, exactly(2));
    for (const user of this.#taken(2)) {
      const before = await reader.read();
      const answer = await user.send(step, this.#transport, 0, withoutKey(step));
      if (answer.is !== "recorded")
        return redacted(`without its key, ${step.route} ${answerText(step, answer)}`, stage.secrets);
      const added = growth(before, await reader.read());
      if (effects.length > 0 && !effects.some(([site, unit]) => isSame(added.get(site), unit)))
        return `without its key, ${step.route} had no effect`;
    }
    return null;
  }

  async traced(tracer: Tracer, hasBaseline: boolean): Promise<Pick<RouteSurvey, "priced" | "exactCosts">> {
    const step = this.#step;
    await this.#users.bringTo(step, { ...TRACED, withinMs: USERS_MS });
    const samples: KeySample[] = [];
    for (const user of this.#taken(TRACED.most)) samples.push(...(await this.#sampleOf(user, tracer)));
    const bare: Trace[] = [];
    if (hasBaseline) await this.#users.bringTo(step, exactly(TRACED.least));
    for (const user of this.#taken(hasBaseline ? TRACED.least : 0)) {
      const send = async () => (await user.send(step, this.#transport, 0, withoutKey(step))).is === "recorded";
      const trace = await tracer.trace(send);
      if (trace) bare.push(trace);
    }
    const costs = tracedCostsOf(samples, bare);
    return { priced: priceOf(samples, this.#roleOf), exactCosts: { costs, traced: costs, note: null } };
  }

  async #sampleOf(user: User, tracer: Tracer): Promise<readonly KeySample[]> {
    const step = this.#step;
    let body = "";
    const noteBody = (request: HttpRequest): HttpRequest => {
      body = request.body;
      return request;
    };
    const first = await tracer.trace(
      async () => (await user.send(step, this.#transport, 0, noteBody)).is === "recorded",
    );
    if (first === null) return [];
    const replay = await tracer.trace(async () => isReplayed(step, await user.send(step, this.#transport)));
    this.#users.passed(user, step);
    const key = user.own(step.key ?? "");
    return replay === null ? [] : [{ first, replay, key, payload: payloadOf(body, key) }];
  }

  readonly #roleOf: RoleOf = (table) => {
    const { keyRecords, reader, roles } = this.#ready;
    const isTable = (place: string): boolean => place.toLowerCase().split(".").at(-1) === table;
    if (keyRecords.some(isTable)) return "record";
    const sites = [...reader.sites.values()];
    return sites.some(({ kind, place, name }) => kind === "amount" && isTable(place) && roles.isEffect(name))
      ? "effect"
      : undefined;
  };

  #taken(most: number): readonly User[] {
    return Array.from({ length: most }).flatMap(() => this.#users.take(this.#step) ?? []);
  }
}
