/**
 * Builds the pinned Toxiproxy version with Go. The result reports its version as "git", because only release builds set
 * the number.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { withTimeLimit } from "../../http/burst/time-limit.ts";
import { unlessAborted } from "../abort.ts";
import { giveLowestPriority } from "../process/lowest-priority.ts";
import { lastLines } from "../process/reaper.ts";
import type { StartContext } from "./launch.ts";
import { TOXIPROXY_VERSION } from "./server.ts";

const PACKAGE = `github.com/Shopify/toxiproxy/v2/cmd/server@v${TOXIPROXY_VERSION}`;
/** The build timeout. A build takes half a minute on two cores, and longer while scenarios run or on a slow network. */
const BUILD_MS = 600_000;
/** About how many packages Go compiles with an empty build cache, depending on its version. Used to show progress. */
const PACKAGES = 270;
const TELL_EVERY_MS = 1_000;

/** Builds Toxiproxy into `directory`, and returns the path of the program. */
export async function build(directory: string, context: StartContext): Promise<string> {
  // Build at the lowest priority, because slowed scenarios would lose their leases and become inconclusive. A priority
  // cannot be raised again, so the build restarts once the run waits for it. Go reuses what it has compiled.
  const isBuilt = await compile(directory, context, "lowest");
  if (!isBuilt) await compile(directory, context, "usual");
  return join(directory, "server");
}

/** Returns false if a low-priority build was stopped because the run is waiting for it. */
async function compile(directory: string, context: StartContext, priority: "lowest" | "usual"): Promise<boolean> {
  const { reaper, logs, env, secrets, signal, onFetch, awaited } = context;
  // Start the build through the reaper, so that it stops when the run ends.
  const go = await reaper.start({
    file: "go",
    args: ["install", "-v", PACKAGE],
    // Disable cgo, as the releases do. Go then needs no C compiler.
    env: { ...env, GOBIN: directory, CGO_ENABLED: "0" },
    directory: "/",
    log: join(logs, "toxiproxy-build.log"),
    secrets,
    stopSignal: "SIGTERM",
  });
  if (priority === "lowest") await giveLowestPriority(go.pid);
  const tell = async (): Promise<void> => {
    // With `-v`, Go prints the name of each package that it compiles. The log may not exist yet.
    const packages = new Set((await readFile(go.log, "utf8").catch(() => "")).match(/^\S+$/gm)).size;
    onFetch?.(`building it with Go, once (${packages} of about ${PACKAGES} packages)`);
  };
  await tell();
  const timer = setInterval(tell, TELL_EVERY_MS);
  try {
    const hurried = priority === "lowest" && awaited ? [awaited.then(() => "awaited" as const)] : [];
    const exit = await withTimeLimit(unlessAborted(signal, Promise.race([go.exited, ...hurried])), BUILD_MS);
    if (exit === "awaited") return false;
    if (exit === null) throw new Error(`the build took longer than ${BUILD_MS / 1_000} s`);
    if (exit.signal !== null) throw new Error(`the build ended with ${exit.signal}`);
    if (exit.code !== 0) throw new Error(`the build failed; its last lines:\n${await lastLines(go.log)}`);
    return true;
  } finally {
    clearInterval(timer);
    await go.signal("SIGKILL");
  }
}
