/**
 * The child process that runs one API call. It does one job, sends progress and the report to its parent, and exits.
 */
import { setMaxListeners } from "node:events";
import { bugText, onUncaught } from "../../core/bug.ts";
import { Failure } from "../../core/fail.ts";
import { redirectWarnings } from "../../core/warning.ts";
import type { Progress as EngineProgress } from "../../model/run/progress.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import type { Progress } from "../public-types.ts";
import { withOptionNames } from "./checked-options.ts";
import { doJob } from "./do-job.ts";
import type { Ending, FromCall, Job, ToCall } from "./messages.ts";

/** After an abort or the report, the process has this long to end cleanly. */
const ENDING_MS_MAX = 30_000;

/** The same exit code as the command line uses after an internal error. */
const UNFINISHED = 5;

const controller = new AbortController();
// Every server of the run listens to this signal.
setMaxListeners(0, controller.signal);

const progress: EngineProgress = {
  step: (message) => tell({ type: "step", message }),
  scenario: (number, total, message) => tell({ type: "scenario", message, number, total }),
  failure: (message) => tell({ type: "failure", message }),
};

redirectWarnings((message) => tell({ type: "warning", message }));
onUncaught((error) => send(bugEnding(error), quit));
process.on("disconnect", quit);
// The calling process may have exited while this program was loading.
if (!process.connected) quit();
process.on("message", (message: ToCall) => {
  if (message !== "abort") return void work(message);
  controller.abort();
  setTimeout(quit, ENDING_MS_MAX).unref();
});

async function work(job: Job): Promise<void> {
  const ending = await doJob(job, { signal: controller.signal, progress }).then((report) => ({ report }), endingFor);
  send(ending, () => {
    // Lets this process exit after its last child process, so that nothing is still running when the API call returns.
    process.channel?.unref();
    setTimeout(quit, ENDING_MS_MAX).unref();
  });
}

function endingFor(error: unknown): Ending {
  if (!(error instanceof Failure)) return bugEnding(error);
  return { error: { code: error.code, message: withOptionNames(withoutEnvironment(error.message)) } };
}

function bugEnding(error: unknown): Ending {
  return { error: { code: "internal", message: bugText(error) } };
}

function tell(news: Progress): void {
  send({ progress: { ...news, message: withoutEnvironment(news.message) } });
}

/** `then` is called even if the calling process has exited. */
function send(message: FromCall, then: () => void = () => undefined): void {
  process.send?.(message, undefined, undefined, then);
}

/** After this exit, the reaper process stops everything that the run started. */
function quit(): never {
  process.exit(UNFINISHED);
}
