/** What the trials of a suite leave out. Each such route gets a line with its reason, in the report and in the snapshot. */

import { grouped } from "../../../core/grouped.ts";
import type { RouteGap, SuiteGap } from "../../../model/run/route-facts.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import { findWriters, type Stretch, type Writer } from "../find-writers.ts";
import type { ProbeSetting } from "../identity/probe.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import { type RecordedTest, sequenceOf } from "../record-test.ts";

/** The calls that a mock refused to a request of a suite. The line of its route names them. */
export const listedCalls = new WeakSet<SeenCall>();

export class SuiteGaps {
  /** The lines of the requests that the suite has sent. */
  readonly reached: readonly string[];
  readonly #gaps: SuiteGap[];
  readonly #notes: readonly string[];
  /** The requests of the first recording. */
  readonly #first: readonly JourneyRequest[];

  constructor({ gaps, notes }: NonNullable<RecordedTest["suite"]>, all: readonly JourneyRequest[]) {
    this.#gaps = [...gaps];
    this.#notes = notes;
    this.#first = all;
    this.reached = [...gaps, ...all].map(({ route }) => route.split(" ", 2).join(" "));
  }

  /** Finds the writing requests within each sequence. A request that does not play clean becomes a gap. */
  async cleanWriters(
    probed: ProbeSetting,
    all: readonly JourneyRequest[],
    isWanted: (request: JourneyRequest) => boolean,
    stretch: Stretch,
  ): Promise<readonly Writer[]> {
    const writers: Writer[] = [];
    const isFirst = (request: JourneyRequest) => all.find(({ shape }) => shape === request.shape) === request;
    const isChosen = (request: JourneyRequest) => isFirst(request) && isWanted(request);
    for (const part of grouped(stretch, ({ inSuite }) => inSuite?.sequence).values())
      for (const writer of await findWriters(probed, sequenceOf(part[0], all), isChosen, part)) {
        const { request } = writer;
        // The owner's answer decides what such a route means for the run.
        if (writer.problem === undefined || request.answer === "untested" || request.answer === "once")
          writers.push(writer);
        // At a later recording, the route has its own record, which says what it lacks.
        else if (all === this.#first)
          this.#gaps.push({ route: request.route, reason: redacted(writer.problem, probed.service.secrets) });
      }
    return writers;
  }

  /** The first reason of each route that has no trial. */
  ofRoutesBeside(tested: readonly string[]): readonly RouteGap[] {
    return firstOfEachRoute([...this.unreplayed, ...this.#gaps].filter(({ route }) => !tested.includes(route)));
  }

  /** The routes with a request that may write and that did not replay. Other requests of such a route may have trials. */
  get unreplayed(): readonly RouteGap[] {
    return firstOfEachRoute(this.#gaps.filter(({ writesNothing }) => !writesNothing));
  }

  /** The notes for a route that has trials. */
  notesOn(tested: string): readonly string[] {
    const own = this.unreplayed.filter(({ route }) => route === tested);
    return [...own.map(({ reason }) => `another use of ${tested} was not tested: ${reason}`), ...this.#notes];
  }
}

function firstOfEachRoute(gaps: readonly RouteGap[]): readonly RouteGap[] {
  return [...grouped(gaps, ({ route }) => route)].map(([route, [{ reason }]]) => ({ route, reason }));
}
