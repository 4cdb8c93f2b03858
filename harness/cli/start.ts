/**
 * Starts the command line. Node.js exits with 1 after an uncaught error, but that exit code means a violation here. So
 * this file handles such errors before it loads any package.
 */
import { exitIfInterrupted, watchSignals } from "../api/terminal/interruption.ts";
import { bugText, onUncaught } from "../core/bug.ts";
import { escapedLines } from "../core/escaped.ts";
import { exitCodes } from "../core/exit.ts";

/** Exiting at once is safe: the journals flush on exit, and the reaper process stops what the run started. */
function crash(error: unknown): never {
  console.error(`idemproof: ${escapedLines(bugText(error))}`);
  process.exit(exitCodes.harness);
}

const stalled = (): never => crash("the command waited for something that can no longer happen");

onUncaught(crash);
watchSignals();
process.once("beforeExit", stalled);
await import("./program.ts").catch(crash);
process.off("beforeExit", stalled);
await exitIfInterrupted();
