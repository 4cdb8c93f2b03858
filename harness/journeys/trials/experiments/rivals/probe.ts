/** Checks that a race is prepared correctly: both requests must work alone, and must write the same row. */
import type { StateDifference } from "../../../../model/run/state-changes.ts";
import { afterFirstEffect } from "../../../plans/route-plans.ts";
import type { Baseline } from "../../../play/baselines/baselines.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { conflictFactsOf } from "../../columns/races/pairs.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { type BuiltRival, buildRival } from "./build-rival.ts";
import type { Conflict } from "./conflicts.ts";
import { joinRival, type Rivals } from "./join-rival.ts";
import { recordingOf } from "./recording.ts";
import { overwritesOf } from "./rival-client.ts";
import type { Candidate } from "./setups.ts";

type Finding =
  | { readonly is: "ready"; readonly rivals: Rivals }
  /** `between` is set if the second request fails when sent alone, but may succeed while the first one is running. */
  | { readonly is: "apart"; readonly between?: Rivals }
  | { readonly is: "unready"; readonly between?: Rivals; readonly problem: string | undefined };

/** Thrown if a request worked once, but is refused later on the same checkpoint. Its races would prove nothing. */
export class UnsteadyRival extends Error {
  readonly rivals: Rivals;

  constructor(route: string, rivals: Rivals) {
    super(`${route} worked once, and was refused after a restore. The service probably keeps state in memory`);
    this.rivals = rivals;
  }
}

/** Statuses of refusals that other values in the request's body cannot fix. */
const NOT_ALLOWED = [401, 403, 404];

export function hasWorked({ play, trial }: Baseline): boolean {
  return play.open.length === 0 && trial.end.changes.length > 0;
}

export class Probe {
  readonly #route: JourneyRoute;
  readonly #kind: Conflict["kind"];
  readonly #candidate: Candidate;
  readonly #action: JourneyRequest;

  constructor(route: JourneyRoute, { kind }: Conflict, candidate: Candidate) {
    this.#route = route;
    this.#kind = kind;
    this.#candidate = candidate;
    this.#action = recordingOf(route).named(candidate.setup.action);
  }

  /**
   * Builds the second request of the race. Returns undefined if it would equal the first request, apart from its
   * idempotency key, because other trials already test such duplicates.
   */
  async build(): Promise<BuiltRival | undefined> {
    const [route, action, { setup, owns }] = [this.#route, this.#action, this.#candidate];
    const recording = recordingOf(route);
    const overwrites = overwritesOf(recording, action).length > 0;
    const withOtherValues = () => buildRival(route, { ...setup, hasOtherValues: true });
    const hasOwnObject = recording
      .rowsOf(action)
      .some(
        ({ creator }) =>
          creator && setup.prerequisites.includes(creator.name) && recording.sourcesOf(action).includes(creator),
      );
    if (setup.action === setup.anchor && owns !== "customer" && !setup.aim && !hasOwnObject)
      return overwrites && setup.prerequisites.length === 0 ? withOtherValues() : undefined;
    const built = await buildRival(route, setup);
    if (setup.action === setup.anchor && built.rival?.request === action.request) return undefined;
    const hasTexts = recording
      .actionOf(action)
      .uses.some(({ variable }) => "kind" in variable && ["name", "text"].includes(variable.kind));
    const wasSent = !recording.before(action).includes(recording.named(setup.anchor));
    const mayHelp =
      wasSent && (overwrites || hasTexts) && built.rival && !NOT_ALLOWED.includes(built.rival.response.status);
    if (!mayHelp || this.#problemOf(built) === undefined) return built;
    const other = await withOtherValues();
    return this.#problemOf(other) === undefined ? other : built;
  }

  async examine(built: BuiltRival): Promise<Finding> {
    const { anchor, owns } = this.#candidate;
    const problem = this.#problemOf(built);
    const mayFollow = owns !== "customer" && this.#isOnRow(built);
    if (built.rival === undefined || (problem && !mayFollow)) return { is: "unready", problem };
    const rivals = joinRival(this.#route, built, built.rival);
    if (problem) {
      if (await this.#worksAfterAnchor(rivals)) return { is: "apart", between: rivals };
      return { is: "unready", problem, ...((this.#kind === "column" || this.#kind === "job") && { between: rivals }) };
    }
    if (await this.#anchorWorks(rivals)) return { is: "ready", rivals };
    // The first request of the race no longer works after we prepared the second one. If the preparation changed the
    // row that both use, they cannot race. Otherwise the cause may be unrelated to that row: for example, a new sign-in
    // may have ended the first request's session.
    const { trial } = await this.#route.baselines.of([rivals.anchor], rivals.start);
    const [{ status } = { status: 0 }] = trial.end.responses;
    if (status !== 401 && built.sent.some((one) => this.#meets(writtenRows(one)))) return { is: "apart" };
    return { is: "unready", problem: `${anchor.request.route} no longer worked after the setup of its rival` };
  }

  #problemOf({ rival, problem }: BuiltRival): string | undefined {
    if (problem || rival === undefined) return problem;
    const { isEffect } = conflictFactsOf(this.#route);
    const hasEffect = ({ changes }: JourneyRequest): boolean => changes.some(({ place }) => isEffect(place));
    if (hasEffect(this.#action) && !hasEffect(rival)) return `${rival.route} changed nothing`;
    return this.#meets(writtenRows(rival))
      ? undefined
      : `${rival.route} did not change the same row of ${this.#candidate.anchor.row?.place}`;
  }

  /**
   * The second request of a race has failed when sent alone. Returns whether to try it again after the first request.
   * One condition is that its preparation consisted of nothing but a sign-in.
   */
  #isOnRow({ setup, rival }: BuiltRival): boolean {
    const signIn = recordingOf(this.#route)
      .signInOf(this.#action)
      .map(({ name }) => name);
    const { steps } = this.#candidate.anchor.request;
    const hasGap = afterFirstEffect(steps.filter(({ at }) => !at.isLate)).length > 0;
    const isBare = setup.prerequisites.every((name) => signIn.includes(name)) && rival?.response.status !== 403;
    return isBare && setup.action !== setup.anchor && (hasGap || this.#kind === "column" || this.#kind === "job");
  }

  async #anchorWorks(rivals: Rivals): Promise<boolean> {
    const { anchor, start } = rivals;
    const alone = await this.#route.baselines.of([anchor], start);
    const { request } = this.#candidate.anchor;
    const isUntouched = this.#candidate.setup.prerequisites.length === 0;
    if (isUntouched && alone.play.open.length > 0) throw new UnsteadyRival(request.route, rivals);
    // A request with a background job need not have written the contested row yet, because the job may write it later.
    const hasJob = request.steps.some(({ at }) => at.isLate);
    return hasWorked(alone) && (isUntouched || hasJob || this.#meets(alone.play.rows));
  }

  async #worksAfterAnchor({ anchor, rival, start }: Rivals): Promise<boolean> {
    const [alone, both] = [
      await this.#route.baselines.of([anchor], start),
      await this.#route.baselines.of([anchor, rival], start, this.#kind === "job" ? { isPatient: true } : {}),
    ];
    const added = this.#route.comparison.differences(both.trial.end.changes, alone.trial.end.changes, [rival]);
    const { row } = this.#candidate.anchor;
    const isOnOtherRow = ({ place, id, before }: ChangedRow): boolean =>
      place === row?.place &&
      before !== undefined &&
      alone.play.rows.every((one) => one.place !== place || one.id !== id);
    const mayBeOnRow = ({ side, change }: StateDifference): boolean =>
      change.place === row?.place && !(row.before && side === "extra" && change.kind === "insert");
    const missesRow = this.#kind === "column" && (!added.some(mayBeOnRow) || both.play.rows.some(isOnOtherRow));
    return both.play.open.length === 0 && added.length > 0 && !missesRow;
  }

  #meets(written: readonly ChangedRow[]): boolean {
    const { row } = this.#candidate.anchor;
    if ((this.#kind !== "column" && this.#kind !== "row") || !row?.before) return true;
    return written.some(({ place, id }) => place === row.place && id === row.id);
  }
}
