/** For `init --run`: starts the service for the run in parallel with a test suite, which uses separate stores. */

import { backendsOf } from "../../api/run/backends.ts";
import { StartedService } from "../../api/run/started-service.ts";
import { checkHosts } from "../../api/target/hosts.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { Failure } from "../../core/fail.ts";
import { manyListeners } from "../../operations/run/running-order.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Session } from "../session.ts";
import { singleStart } from "../start/single-start.ts";

/**
 * `on` names the service's SQLite file. A failed start is ignored here, because the run starts the service again and
 * reports the error.
 */
export async function startBesideSuite<Result>(
  given: Given,
  on: string | undefined,
  session: Session,
  suite: () => Promise<Result>,
): Promise<Result> {
  const { handOver, options } = session;
  if (handOver === undefined || Object.keys(given.journeys ?? {}).length > 1) return suite();
  const target = journeyTarget({ ...given, place: { ...given.place, ...(on !== undefined && { tables: { on } }) } });
  checkHosts(target.file, options.allowHost ?? []);
  await handOver.stop();
  const abandoned = new AbortController();
  const start = async (): Promise<void> => {
    handOver.started = await StartedService.open(target, {
      directory: handOver.reportDir,
      backends: backendsOf({ ...singleStart(given, session).environment, skipAddressCheck: true }),
      signal: manyListeners(AbortSignal.any([interruption(), abandoned.signal])),
      progress: handOver.progress,
    });
    await handOver.started.observe();
  };
  const abandon = (error: unknown): never => {
    abandoned.abort();
    throw error;
  };
  const [ran, started] = await Promise.allSettled([suite().catch(abandon), start()]);
  handOver.progress.end();
  if (ran.status === "rejected" || started.status === "rejected") await handOver.stop();
  if (ran.status === "rejected") throw ran.reason;
  if (started.status === "rejected" && !(started.reason instanceof Failure)) throw started.reason;
  return ran.value;
}
