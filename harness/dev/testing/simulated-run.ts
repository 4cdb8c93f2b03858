/**
 * Runs scenarios against the simulated server in virtual time, without a real service, network, or clock. Returns the
 * events that the history of a real run would contain. The same options always give the same events.
 */

import { randomOf } from "../../core/random.ts";
import { type Event, HISTORY_FORMAT } from "../../model/run/event.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { ContractOverrides } from "../../model/target/contract.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { planIfPossible } from "../../operations/plan/need.ts";
import { planContextOf, type RunSize } from "../../operations/run/plan-context.ts";
import { SentNames } from "../../operations/run/sending/sent-names.ts";
import { LockWaits } from "../../service/databases/lock-waits.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { sessionsFor } from "./sessions.ts";
import { referenceChoices, type ServerChoices } from "./simulated-choices.ts";
import { SimulatedClient } from "./simulated-client.ts";
import type { Behaviour } from "./simulated-defects.ts";
import { SimulatedGroundTruth } from "./simulated-ground-truth.ts";
import { Pace } from "./simulated-pace.ts";
import { SimulatedRunner, type SimulatedStage } from "./simulated-runner.ts";
import { SimulatedServer } from "./simulated-server.ts";
import { RUN_ID, simulatedRunFacts, simulatedTarget } from "./simulated-target.ts";
import { type Process, VirtualTime } from "./virtual-time.ts";

export interface SimulationOptions {
  readonly scenarios: readonly Scenario[];
  readonly size: RunSize;
  readonly replicas: number;
  readonly behaviour: Behaviour;
  /** By default, the server makes the same choices as the reference service. */
  readonly choices?: ServerChoices;
  readonly contract?: ContractOverrides;
  /** The probability that a message is lost. It applies to each request and to each response. */
  readonly loss?: number;
  /** The resolution of Idemproof's clock. The order of events within one tick is unknown. */
  readonly clockStepMicros?: number;
}

export function simulate(options: SimulationOptions): readonly Event[] {
  const events: Event[] = [];
  const { clockStepMicros = 1 } = options;
  const stage = setStage(options, (event) => events.push({ ...event, at: event.at - (event.at % clockStepMicros) }));
  stage.time.run(run(stage, options));
  return events;
}

function setStage(options: SimulationOptions, record: (event: Event) => void): SimulatedStage {
  const { replicas, behaviour, choices = referenceChoices, contract = {}, loss = 0 } = options;
  const random = randomOf(options.size.seed).fork("simulation");
  const time = new VirtualTime(random.fork("ties"));
  const pace = new Pace(random.fork("pace"));
  const target = simulatedTarget(replicas, contract);
  const serverOptions = { time, pace, replicas, behaviour, choices, contract: target.contract };
  const server = new SimulatedServer({ ...serverOptions, random: random.fork("server") });
  const keys = new SentNames();
  return {
    runId: RUN_ID,
    target,
    running: runningOf(target),
    secrets: secretsOf(target.file),
    keys,
    sessions: sessionsFor(target),
    time,
    pace,
    server,
    client: new SimulatedClient({ time, pace, server, loss, random: random.fork("client") }),
    groundTruth: new SimulatedGroundTruth(time, server, (key) => keys.has(key)),
    record,
  };
}

function runningOf({ file }: Target): RunningTarget {
  const nothing = async (): Promise<void> => undefined;
  return {
    urls: (file.urls ?? []).map((url) => new URL(url)),
    http2Urls: [],
    databases: {},
    names: {},
    lockWaits: async () => new LockWaits(),
    supervision: null,
    controls: { pause: nothing, resume: nothing },
    processor: null,
    failpoints: null,
    broker: null,
    statements: null,
    baselineUrls: [],
    clientLinks: [],
    storeProxies: [],
    links: { client: "absent", database: "absent", processor: "absent" },
    ended: () => null,
    environmentEnded: () => null,
  };
}

function* run(stage: SimulatedStage, { scenarios, size }: SimulationOptions): Process {
  const { time, target, record } = stage;
  record({ type: "run", format: HISTORY_FORMAT, at: time.now, run: simulatedRunFacts(target, size.seed) });
  yield* runAll(stage, scenarios, size);
  const books = yield* stage.groundTruth.readWhenQuiet();
  record({ type: "observed", at: time.now, scenario: null, books });
  record({ type: "ended", at: time.now, ending: "done", message: null });
}

/** Runs the scenarios in the same order as `running-order.ts`. */
function* runAll(stage: SimulatedStage, scenarios: readonly Scenario[], size: RunSize): Process {
  const background = scenarios.filter((scenario) => scenario.isBackground);
  const faulty = scenarios.filter((scenario) => scenario.faulty);
  const others = scenarios.filter((scenario) => !scenario.isBackground && !scenario.faulty);
  const groups = [...background.map((scenario) => [scenario]), others];
  const tasks = groups.map((group) => stage.time.start(runEach(stage, group, size)));
  for (const task of tasks) yield* task.join();
  yield* runEach(stage, faulty, size);
}

function* runEach(stage: SimulatedStage, scenarios: readonly Scenario[], size: RunSize): Process {
  const { time, record } = stage;
  for (const scenario of scenarios) {
    const { id, title, requirement, exercises } = scenario;
    const plan = planIfPossible(scenario, planContextOf(stage.target, stage.running, size, scenario));
    if ("skip" in plan || "lacking" in plan) {
      const reason = "skip" in plan ? plan.skip : plan.lacking;
      record({ type: "scenario", at: time.now, id, state: "skipped", title, reason, kind: "other" });
      continue;
    }
    record({ type: "scenario", at: time.now, id, state: "started", title, requirement, exercises });
    const runner = new SimulatedRunner(stage, id);
    yield* runner.play(plan);
    yield* runner.join();
    record({ type: "scenario", at: time.now, id, state: "finished" });
  }
}
