/** Checks whether the sandbox works on this machine. */
import { Failure, messageOf } from "../../core/fail.ts";
import { Reaper } from "../process/reaper.ts";
import { type Confine, LateProof, type Proof, prove } from "./proof.ts";
import { findExisting, profileOf } from "./seatbelt.ts";

const GAPS_OF_MACOS = [
  "servers that start on this machine during the run",
  "other hosts at an allowed port",
  "files outside the project",
];

/**
 * How often the sandbox check is tried. A single failure proves nothing, because a busy machine may fail to start a
 * process or kill it.
 */
const TRIES_MAX = 3;

/**
 * True once a check in this process has found a fully working sandbox. From then on, the user relies on its protection.
 */
let wasComplete = false;

/**
 * Tests the sandbox for the project in `directory`, and returns the reason as a string if there is none. Throws if an
 * earlier test passed and this one fails, so that no environment runs with less protection.
 */
export async function provedSandbox(reaper: Reaper, directory: string): Promise<Proof | string> {
  let proof = await checked(reaper, directory);
  for (let tries = 1; tries < TRIES_MAX && typeof proof === "string"; tries += 1)
    proof = await checked(reaper, directory);
  const problem = problemOf(proof);
  if (problem !== null && wasComplete)
    throw new Failure(
      "not-ready",
      `the sandbox worked before, and failed its check now, so this environment was not started: ${problem}`,
    );
  wasComplete ||= problem === null;
  return proof;
}

async function checked(reaper: Reaper, directory: string): Promise<Proof | string> {
  try {
    if (process.platform === "linux")
      return await prove(reaper, async () => (command, policy) => ({ ...command, policy }));
    if (process.platform !== "darwin") return "it needs Linux or macOS";
    const { confine, gaps } = await prove(reaper, () => seatbelt(directory));
    return { confine, gaps: [...gaps, ...GAPS_OF_MACOS] };
  } catch (error) {
    // Rethrow if the environment is shutting down or the check timed out. Neither shows that the sandbox is missing.
    if (reaper.isEnding || error instanceof LateProof) throw error;
    return messageOf(error);
  }
}

/** Returns null if this machine has a sandbox that blocks connections and protects database files. */
export async function sandboxProblem(): Promise<string | null> {
  await using reaper = new Reaper();
  return problemOf(await provedSandbox(reaper, await reaper.makeDirectory("idemproof-sb-")));
}

export function problemOf(proof: Proof | string): string | null {
  if (typeof proof === "string") return proof;
  const open = proof.gaps.filter((gap) => !GAPS_OF_MACOS.includes(gap));
  return open.length === 0 ? null : `it does not cover ${open.join(" or ")}`;
}

async function seatbelt(directory: string): Promise<Confine> {
  const existing = await findExisting(directory);
  return (command, policy) => ({
    ...command,
    file: "/usr/bin/sandbox-exec",
    args: ["-p", profileOf(policy, existing), command.file, ...command.args],
  });
}
