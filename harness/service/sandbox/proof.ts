/**
 * Verifies that a sandbox works: a test process inside it must fail to access a TCP port, a Unix socket, and a file
 * that Idemproof sets up.
 */

import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, createServer, type Server } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { exitInWords } from "../process/exit-in-words.ts";
import { lastLines, type Reaper } from "../process/reaper.ts";
import type { StartCommand } from "../process/reaper-messages.ts";
import { withoutLinks } from "./paths.ts";
import { type Policy, policyOf } from "./policy.ts";

/** Wraps a command, so that it runs inside the sandbox. */
export type Confine = (command: StartCommand, policy: Policy) => StartCommand;

export interface Proof {
  readonly confine: Confine;
  /** What the sandbox failed to block, such as "Unix sockets". */
  readonly gaps: readonly string[];
}

/** The timeout for the check. It allows for a slow Node.js start on a busy machine. */
const PROOF_MS = 60_000;
/** The limit of macOS for the path of a socket. */
const SOCKET_BYTES_MAX = 103;

/** Thrown if the check times out, so that a busy machine cannot cause a run without a sandbox. */
export class LateProof extends Failure {
  constructor() {
    super(
      "not-ready",
      `the check of the sandbox did not end within ${PROOF_MS / 1_000} s: try again on a less busy machine`,
    );
  }
}

/**
 * The check exits with `ENDED` plus one bit for each resource that it reached. Its log is not used, because it may lag
 * behind the exit.
 */
const ENDED = 96;
const BITS = { own: 1, tcp: 2, unix: 4, file: 8 };
const ALL_BITS = 15;

/** The script also connects to its own port as a control. If even that fails, the other failures prove nothing. */
const SCRIPT = `
const [port, socket, file] = process.argv.slice(1), net = require("net");
let code = ${ENDED};
const reach = (bit, ...to) => new Promise((end) => net.connect(...to, () => end(code |= bit)).on("error", end));
try { require("fs").appendFileSync(file, "x"); code |= ${BITS.file}; } catch {}
const own = net.createServer().listen(0, "127.0.0.1", async () => {
  await Promise.all([
    reach(${BITS.own}, own.address().port, "127.0.0.1"),
    reach(${BITS.tcp}, +port, "127.0.0.1"),
    reach(${BITS.unix}, socket),
  ]);
  process.exit(code);
});`;

/**
 * Runs the sandbox check. `prepare` sets up the sandbox after the test servers are listening. Throws unless the sandbox
 * blocks TCP.
 */
export async function prove(reaper: Reaper, prepare: () => Promise<Confine>): Promise<Proof> {
  const folder = withoutLinks(await reaper.makeDirectory("idemproof-sb-"));
  const [socket, file, log] = [join(folder, "s"), join(folder, "proof.db"), join(folder, "proof.log")];
  const [tcp, unix] = [refusingServer(), refusingServer()];
  const hasSocket = Buffer.byteLength(socket) <= SOCKET_BYTES_MAX;
  try {
    await writeFile(file, "");
    await once(tcp.listen(0, "127.0.0.1"), "listening");
    if (hasSocket) await once(unix.listen(socket), "listening");
    const confine = await prepare();
    const args = ["-e", SCRIPT, String((tcp.address() as AddressInfo).port), socket, file];
    const plain: StartCommand = {
      file: process.execPath,
      args,
      env: {},
      directory: folder,
      log,
      secrets: [],
      stopSignal: "SIGKILL",
    };
    const { exited } = await reaper.start(confine(plain, { ...policyOf({}, [], folder), protectedFiles: [file] }));
    const exit = await Promise.race([exited, sleep(PROOF_MS, null, { ref: false })]);
    if (exit === null) throw new LateProof();
    const reached = (exit.code ?? 0) - ENDED;
    if (reached < 0 || reached > ALL_BITS)
      throw new Error(`a process inside it ended with ${exitInWords(exit)}:\n${await lastLines(log)}`);
    if (reached & BITS.tcp) throw new Error("a process inside it reached a port outside");
    if (!(reached & BITS.own)) throw new Error("a process inside it could not reach its own port");
    const gaps = [...(reached & BITS.unix ? ["Unix sockets"] : []), ...(reached & BITS.file ? ["database files"] : [])];
    return { confine, gaps };
  } finally {
    tcp.close();
    unix.close();
  }
}

function refusingServer(): Server {
  return createServer((socket) => socket.destroy()).unref();
}
