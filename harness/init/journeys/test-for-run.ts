/**
 * For `--run`: tries the test on a service that the run can take over. That service has proxies, a second replica, and
 * a recorder that pauses. If these may have caused a failure, the test is tried again on a plain start without them.
 */

import { backendsOf } from "../../api/run/backends.ts";
import { StartedService } from "../../api/run/started-service.ts";
import { checkHosts } from "../../api/target/hosts.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { Failure } from "../../core/fail.ts";
import { OtherPort } from "../../service/replicas/other-port.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { blamedVariables } from "../../service/start/blamed-variables.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { withKeysAt } from "../proposal/call-keys.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { withStart } from "../proposal/proposal.ts";
import { causesOf } from "../recovery/lead.ts";
import type { Session } from "../session.ts";
import { unseenDatabaseOf } from "../start/database-check.ts";
import { singleStart } from "../start/single-start.ts";

export interface Proof {
  readonly given: Given;
  readonly requests: number;
  readonly notes: readonly string[];
  /** The SQLite file of the service. */
  readonly on?: string;
  /** How long the service took to start and to serve the test, without its install and migration. */
  readonly tookMs?: number;
}

/** Inspects the running service during its test. `test` runs the test, and resolves to its requests. */
export type Look = (
  running: RunningTarget,
  signal: AbortSignal,
  test: () => Promise<readonly unknown[]>,
) => Promise<Proof>;

export async function provedForRun(
  given: Given,
  session: Session,
  look: Look,
  onPlainStart: (given: Given) => Promise<Proof>,
): Promise<Proof> {
  const { handOver, options } = session;
  await handOver?.stop();
  if (handOver === undefined || handOver.hasFailed) return onPlainStart(given);
  const { alone, environment } = singleStart(given, session);
  // Lets all guessed mocks honour keys, because only the test shows which calls carry them. This does not affect calls
  // without a key.
  const keyed = withKeysAt(given, (mock) => valueIn(given.place, ["dependencies", mock, "preset"]) === undefined).given;
  const target = journeyTarget(withStart(keyed, { ready: valueIn(alone.place, ["start", "ready"]) }));
  const [journey, ...others] = Object.entries(target.file.journeys ?? {});
  if (journey === undefined || others.length > 0) return onPlainStart(given);
  checkHosts(target.file, options.allowHost ?? []);
  const [{ progress, reportDir: directory }, signal] = [handOver, interruption()];
  let hasPassed = false;
  try {
    const backends = backendsOf({ ...environment, skipAddressCheck: true });
    const firstStart = { ...environment, endsAtOtherPort: true };
    const started = await StartedService.open(target, { directory, backends, firstStart, signal, progress });
    handOver.started = started;
    return await look(started.running, signal, async () => {
      progress.phase("recording");
      progress.step(`recording ${journey[0]}`);
      const requests = await started.record(...journey).finally(() => progress.phase("start"));
      hasPassed = true;
      return requests;
    }).finally(progress.end);
  } catch (error) {
    const hasStarted = handOver.started !== undefined;
    progress.end();
    await handOver.stop();
    signal.throwIfAborted();
    if (!(error instanceof Failure) || hasPassed || failsAnyStart(error) || blamesFixedValue(error, given)) throw error;
    handOver.hasFailed = true;
    return onPlainStart(hasStarted || error.service ? { ...given, isInstalled: true } : given);
  }
}

function failsAnyStart(failure: Failure): boolean {
  const isNeverReady = (one: Failure) => one instanceof OtherPort || (one.service?.isLate && one.service.replica === 0);
  // A second replica may lack a table that the first one is still creating.
  if (failure.fix?.failsAnyStart && failure.service?.at === "start" && failure.service.replica === 0) return true;
  return failure.step !== undefined || unseenDatabaseOf(failure) !== undefined || causesOf(failure).some(isNeverReady);
}

/** The error names a variable that is unset or constant. A plain start differs only in its addresses. */
function blamesFixedValue({ service, log }: Failure, { place }: Given): boolean {
  const isFixed = (name: string) => !String(valueIn(place, ["start", "env", name])).includes("${");
  return service?.at === "start" && blamedVariables(log).some(isFixed);
}
