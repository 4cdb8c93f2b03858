/** What the trials of a suite leave out. Such a route has a line with its reason, and keeps no other route from a pass. */
import { grouped } from "../../../core/grouped.ts";
import type { SeenCall } from "../../../environment/dependencies/seen-call.ts";
import type { RouteGap } from "../../../model/run/route-facts.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { TrialTools } from "../../../runner/trials/trial.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import { findWriters, type Stretch, type Writer } from "../find-writers.ts";
import type { JourneyRequest } from "../journey-requests.ts";
import type { RecordedTest } from "../record-test.ts";

const NO_PAIRS = "a suite shows no race between two routes: only a journey with `command` tests those";

/** The calls that a mock refused to a request of a suite. The line of its route names them. */
export const listedCalls = new WeakSet<SeenCall>();

export class SuiteGaps {
  /** The lines of the requests that the suite has sent. */
  readonly reached: readonly string[];
  readonly #gaps: RouteGap[];
  readonly #notes: readonly string[];
  /** The requests of the first recording. */
  readonly #first: readonly JourneyRequest[];

  constructor({ gaps, notes }: NonNullable<RecordedTest["suite"]>, all: readonly JourneyRequest[]) {
    this.#gaps = [...gaps];
    this.#notes = notes;
    this.#first = all;
    this.reached = [...gaps, ...all].map(({ route }) => route.split(" ", 2).join(" "));
  }

  /** Each request has its own rows, so no change is the late work of another one. */
  async cleanWriters(
    tools: TrialTools,
    target: RestorableTarget,
    all: readonly JourneyRequest[],
    isWanted: (request: JourneyRequest) => boolean,
    stretch: Stretch,
  ): Promise<readonly Writer[]> {
    const writers: Writer[] = [];
    for (const request of stretch.filter((one) => all.find(({ shape }) => shape === one.shape) === one))
      for (const writer of await findWriters(tools, target, [request], isWanted)) {
        // The owner's answer decides what such a route means for the run.
        if (writer.problem === undefined || request.answer === "untested" || request.answer === "once")
          writers.push(writer);
        // At a later recording, the route has its own record, which says what it lacks.
        else if (all === this.#first)
          this.#gaps.push({ route: request.route, reason: redacted(writer.problem, tools.stage.secrets) });
      }
    return writers;
  }

  /** The first reason of each route that has no trial. */
  ofRoutesBeside(tested: readonly string[]): readonly RouteGap[] {
    const open = this.#gaps.filter(({ route }) => !tested.includes(route));
    return [...grouped(open, ({ route }) => route).values()].map(([first]) => first);
  }

  /** For a route that has trials. */
  notesOn(tested: string): readonly string[] {
    const own = this.#gaps.filter(({ route }) => route === tested).slice(0, 1);
    return [...own.map(({ reason }) => `another use of ${tested} was not tested: ${reason}`), ...this.#notes, NO_PAIRS];
  }
}
