/** Starts the environment's processor, tells it how to treat single operations, and reads its ledger. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { messageOf } from "../../core/fail.ts";
import type { Account } from "../../model/run/account.ts";
import type { Injection } from "../../model/run/controls.ts";
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import { endInWords } from "../exit-in-words.ts";
import { checkListening } from "../port.ts";
import { type KeptProcess, ownEnvironment, type Reaper } from "../process/reaper.ts";
import type { ServerOptions } from "../server.ts";
import { startOnFreePort } from "../start-on-free-port.ts";
import type { ProcessorOptions } from "./charges-api.ts";
import type { CarriedOut, Instruction } from "./instruction.ts";

const READY_MS = 10_000;
/** Limit for one request. The processor runs on this machine. */
const ASK_MS = 5_000;

const PROCESS = fileURLToPath(new URL("./processor-process.js", import.meta.url));

const accountSchema: z.ZodType<Account> = z.object({
  calls: z.array(
    z.object({
      kind: z.enum(["charge", "query"]),
      key: z.string().nullable(),
      reference: z.string().nullable(),
      result: z.enum(["charged", "declined", "replayed", "failed", "mismatch", "in-flight", "found", "unknown"]),
      charge: z.string().nullable(),
    }),
  ),
  charges: z.array(
    z.object({
      id: z.string(),
      key: z.string().nullable(),
      reference: z.string(),
      amount: z.string(),
      currency: z.string(),
      status: z.enum(["succeeded", "declined"]),
    }),
  ),
});

export class Processor {
  readonly url: string;
  /** Says how the processor ended, or null while it runs. */
  readonly ended: () => string | null;

  private constructor(url: string, process: KeptProcess) {
    this.url = url;
    this.ended = () => endInWords("the processor", process);
  }

  /** `logs` is the folder for the processor's log. */
  static async start(
    reaper: Reaper,
    logs: string,
    { honoursKeys, secrets, signal }: ServerOptions & ProcessorOptions,
  ): Promise<Processor> {
    const command = {
      file: process.execPath,
      args: [PROCESS],
      directory: "/",
      log: join(logs, "processor.log"),
      secrets,
      stopSignal: "SIGTERM",
    } as const;
    const environment = { ...ownEnvironment(), HONOURS_KEYS: honoursKeys ? "yes" : "no" };
    const { port, process: started } = await startOnFreePort({
      name: "the processor",
      start: async (port) => {
        const env = { ...environment, PORT: String(port) };
        return { port, process: await reaper.start({ ...command, env }) };
      },
      check: ({ port }) => checkListening(port),
      readyMs: READY_MS,
      signal,
    });
    return new Processor(`http://127.0.0.1:${port}`, started);
  }

  /** Says how to treat the next calls for a marker. The cure says whether there was such a call. */
  async instruct(reference: string, behaviours: readonly ProcessorBehaviour[]): Promise<() => Promise<Injection>> {
    await this.#tell({ reference, behaviours: [...behaviours] });
    return async () => ({ hasFired: (await this.#tell({ reference, behaviours: [] })).carriedOut > 0 });
  }

  account(): Promise<Account> {
    return accountAt(this.url);
  }

  async #tell(instruction: Instruction): Promise<CarriedOut> {
    const response = await ask(this.url, "/lab/instructions", { method: "POST", body: JSON.stringify(instruction) });
    return response as CarriedOut;
  }
}

/** What the processor at this URL has done so far. */
export async function accountAt(url: string): Promise<Account> {
  return accountSchema.parse(await ask(url, "/lab/account"));
}

async function ask(url: string, path: string, init: RequestInit = {}): Promise<unknown> {
  const asked = fetch(new URL(path, url), { ...init, signal: AbortSignal.timeout(ASK_MS) });
  const response = await asked.catch((error: unknown) => {
    // `fetch` only says that it failed. Its cause has the reason.
    const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
    throw new Error(`the processor does not respond to ${path} (${messageOf(reason)})`, { cause: error });
  });
  if (!response.ok) throw new Error(`the processor responded ${response.status} to ${path}`);
  return response.json();
}
