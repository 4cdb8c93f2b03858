/** The sandbox of this machine, if it has one. */
import { Failure, messageOf } from "../../core/fail.ts";
import { Reaper } from "../process/reaper.ts";
import { type Confine, LateProof, type Proof, prove } from "./proof.ts";
import { findExisting, profileOf } from "./seatbelt.ts";

const GAPS_OF_MACOS = [
  "servers that start on this machine during the run",
  "other hosts at an allowed port",
  "files outside the project",
];

/** A busy machine may refuse or kill one process. Only a check that fails each time shows that there is no sandbox. */
const TRIES_MAX = 3;

/** An earlier check of this process has found a complete sandbox, and the user relies on it. */
let wasComplete = false;

/**
 * Resolves to the reason if this machine has no sandbox. Throws if an earlier check has found one, so that no later
 * environment runs with less protection. `directory`: the folder of the project.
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
