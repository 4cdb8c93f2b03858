/** The program of a worker. It tests its share of a journey, and sends all that it sees to the main process. */

import { setMaxListeners } from "node:events";
import { devNull } from "node:os";
import { join } from "node:path";
import { bugText, onUncaught } from "../../../core/bug.ts";
import { exitCodes } from "../../../core/exit.ts";
import { Failure } from "../../../core/fail.ts";
import { Journal } from "../../../history/journal.ts";
import { makeLogs } from "../../../history/report-directory.ts";
import type { RouteWatch } from "../../../journeys/journey-context.ts";
import { scriptMemoryOf } from "../../../journeys/trials/replay/script-service.ts";
import { HISTORY_FORMAT } from "../../../model/run/event.ts";
import type { Progress } from "../../../model/run/progress.ts";
import { JOURNEY } from "../../../model/run/test-choice.ts";
import type { WorkerMessage } from "../../../model/run/workers.ts";
import { keepInherited, keepSecret, redacted, secretsOf } from "../../../model/target/secrets.ts";
import { openEnvironments } from "../../../operations/run/environments.ts";
import { greet } from "../../../operations/run/greet.ts";
import { serversIn, urlOf } from "../../../service/backend.ts";
import { Preparation } from "../../../service/start/preparation.ts";
import { FailureWatch } from "../failure-watch.ts";
import { playJourneys } from "../journey-engine.ts";
import { journeyNeeds } from "../journey-needs.ts";
import { withRoutesInCode } from "../routes-in-code.ts";
import { inAnother, stageMaker } from "../stages.ts";
import type { ToWorker, WorkerOrder } from "./worker-order.ts";

const COUNT_EVERY_MS = 1_000;
const SILENT: Progress = { step() {}, scenario() {} };

const controller = new AbortController();
const { signal } = controller;
// Every server of the run listens to this signal.
setMaxListeners(0, signal);
let journal: Journal | undefined;
let hasEnded = false;

onUncaught((error) => {
  console.error(bugText(error));
  quit();
});
process.on("disconnect", quit);
// The main process may have exited while this program was loading.
if (!process.connected) quit();
process.on("message", (message: ToWorker) => {
  if (message !== "stop") return void work(message);
  // Abort first: the journey then records its routes at once, before `end` sends the last message.
  controller.abort();
  end("it was stopped");
});

async function work(order: WorkerOrder): Promise<void> {
  keepSecret(order.environmentSecrets.named);
  keepInherited(order.environmentSecrets.inherited);
  const secrets = secretsOf(order.target.file, serversIn(order.options.backends ?? {}).flatMap(urlOf));
  await testShare(order, secrets).catch((error: unknown) => {
    const text = error instanceof Failure ? redacted(error.message, secrets) : bugText(error);
    if (!signal.aborted) console.error(text);
    end(text);
  });
  // Messages go out in order, so this empty one delays the exit until all earlier ones are sent.
  process.send?.(JSON.stringify({ type: "progress", entries: [] }), undefined, undefined, quit);
}

async function testShare(order: WorkerOrder, secrets: readonly string[]): Promise<void> {
  const { chosen, run, numbering, earlier, newCalls, leftMs } = order;
  const endsAt = leftMs && performance.now() + leftMs;
  const target = await withRoutesInCode({ ...order.target, ...(newCalls && { newCalls: { all: newCalls } }) }, false);
  const options = { ...order.options, signal, progress: SILENT, preparation: new Preparation(order.prepared) };
  await makeLogs(join(options.directory, "logs"));
  await using environments = await openEnvironments(target, journeyNeeds(), secrets, options);
  const watch = new FailureWatch({ ...order.watch, bail: false }, SILENT);
  watch.onEvent({ type: "run", format: HISTORY_FORMAT, at: 0, run });
  journal = new Journal(order.history, watch.onEvent, devNull);
  journal.listen((event) => {
    // The main process records the start and the end of the journey.
    if (event.type !== "scenario" || event.id !== JOURNEY.id) send({ type: "event", event });
  });
  const stageOf = stageMaker(target, journal, secrets, options, numbering);
  const stage = stageOf(environments.first);
  await greet(stage, performance.now());
  const own = watch.routesOf(JOURNEY.id);
  let sendCount = (): void => undefined;
  const trialWatch: RouteWatch = {
    ...own,
    bails: order.watch.bail,
    endsAt,
    tell() {},
    countWith(count) {
      sendCount = () => {
        const now = count();
        if (now.routes.all > 0) send({ type: "count", count: now });
      };
      setInterval(sendCount, COUNT_EVERY_MS).unref();
    },
    fail(group) {
      own.fail(group);
      send({ type: "failure", group });
    },
  };
  await playJourneys(stage, chosen, {
    size: options.size,
    progressLog: { earlier, append: (entries) => send({ type: "progress", entries }) },
    withAnother: inAnother(environments, target, stageOf),
    trialWatch,
  });
  sendCount();
  end();
}

function end(error?: string): void {
  const variables = journal ? [...scriptMemoryOf(journal).variables] : [];
  send({ type: "end", variables, ...(error !== undefined && { error }) });
  hasEnded = true;
}

/** Sends the message as JSON text, so that the main process gets the same values as the history would hold. */
function send(message: WorkerMessage): void {
  if (!hasEnded) process.send?.(JSON.stringify(message), undefined, undefined, () => undefined);
}

/** After this exit, the reaper process stops everything that the worker started. */
function quit(): never {
  process.exit(hasEnded ? 0 : exitCodes.harness);
}
