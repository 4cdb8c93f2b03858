#!/usr/bin/env node
/**
 * Starts the command line. Node.js exits with 1 after an uncaught error, which would say that a promise was broken. So
 * this file takes over such errors before it loads any package.
 */
import { bugText, onUncaught } from "../core/bug.ts";
import { escapedLines } from "../core/escaped.ts";
import { exitCodes } from "../core/exit.ts";
import { exitIfInterrupted, watchSignals } from "../terminal/interruption.ts";

/** The journals write their last events at the exit, and the reaper ends what the run has started. */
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
