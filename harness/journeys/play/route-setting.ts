/** The components that play one route in one environment. A `JourneyRoute` has them under the same names. */

import type { JourneyContext } from "../journey-context.ts";
import { BaselineBreaches } from "./baselines/baseline-breaches.ts";
import { Baselines } from "./baselines/baselines.ts";
import { Comparison } from "./baselines/comparison.ts";
import { ControlRuns } from "./baselines/control.ts";
import { Learnt } from "./learnt.ts";
import type { PlaySetting } from "./play.ts";
import { Plays } from "./plays.ts";
import { type FixedRequest, RouteRequests } from "./route-requests.ts";
import type { RestorableTarget } from "./service/restorable-target.ts";
import type { Checkpoint } from "./state/checkpoint.ts";

export class RouteSetting {
  readonly name: string;
  readonly service: JourneyContext;
  readonly target: RestorableTarget;
  readonly requests: RouteRequests;
  readonly baselines: Baselines;
  readonly checkpoints = new Map<string | undefined, Checkpoint>();
  readonly learnt = new Learnt();
  readonly plays: Plays = new Plays(this);
  readonly comparison: Comparison = new Comparison(this);
  readonly controlRuns: ControlRuns = new ControlRuns(this);
  readonly breaches: BaselineBreaches = new BaselineBreaches(this);

  constructor(
    { service, target }: Pick<PlaySetting, "service" | "target">,
    main: FixedRequest,
    checkpoint: Checkpoint,
  ) {
    this.name = main.name;
    this.service = service;
    this.target = target;
    this.requests = new RouteRequests(main);
    this.baselines = new Baselines(this);
    this.checkpoints.set(undefined, checkpoint);
  }
}
