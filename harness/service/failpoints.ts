/**
 * The server that a target calls at its failpoints. When an operation under a fault reaches a phase, the process asks
 * what to do and waits for the response. So a fault fires at exactly that phase, and Idemproof knows that it fired. In
 * production, the target has no such address.
 */
import { createServer, type IncomingMessage, type Server } from "node:http";
import { z } from "zod";
import type { Directive } from "../model/run/injection.ts";
import { listenLocally, portOf } from "./network/port.ts";

/** The failpoint that the service's reconciler calls once for each idempotency key that it picks up. */
const RECONCILING = "reconciling";

const passSchema = z.object({
  phase: z.string(),
  /** The idempotency key of the request. */
  key: z.string(),
  /** The number that Idemproof gave the replica. Other processes send a name. */
  replica: z.string(),
});

/**
 * Runs while the process waits, and returns what the process should do. `place` says where it waits, if more than the
 * phase is known.
 */
export type Injection = (replica: number | null, place?: string, worker?: string) => Promise<Directive>;

export interface Placed {
  readonly key: string;
  readonly phase: string;
  readonly pass: number;
}

interface Armed extends Omit<Placed, "pass"> {
  passesLeft: number;
  readonly strike: Injection;
}

/** A failpoint request normally has a few hundred bytes. */
const QUESTION_BYTES_MAX = 16 * 1024;

export class Failpoints implements AsyncDisposable {
  readonly #server: Server;
  readonly #armed = new Set<Armed>();
  /** The idempotency keys that the service's reconciler has picked up. */
  readonly #reconciled = new Set<string>();

  private constructor(server: Server) {
    this.#server = server;
    server.on("request", (request, response) => {
      void this.#response(request).then((answer) => {
        // The connection may be closed, because the fault may have killed the calling process.
        if (!response.destroyed) response.end(JSON.stringify(answer));
      });
    });
  }

  static async open(): Promise<Failpoints> {
    const server = createServer();
    // Use a long timeout, so that a process that was paused for seconds keeps its connection.
    server.keepAliveTimeout = 60_000;
    await listenLocally(server);
    return new Failpoints(server);
  }

  get url(): string {
    return `http://127.0.0.1:${portOf(this.#server)}/`;
  }

  /**
   * Runs `strike` once, when a request with this key reaches the phase for the `pass`-th time from now. Returns a
   * function that cancels the fault.
   */
  arm({ key, phase, pass }: Placed, strike: Injection): () => void {
    const armed: Armed = { key, phase, passesLeft: pass, strike };
    this.#armed.add(armed);
    return () => this.#armed.delete(armed);
  }

  wasReconciled(key: string): boolean {
    return this.#reconciled.has(key);
  }

  async #response(request: IncomingMessage): Promise<Directive> {
    try {
      const { phase, key, replica } = passSchema.parse(JSON.parse(await textOf(request)));
      if (phase === RECONCILING) this.#reconciled.add(key);
      const due = [...this.#armed].filter((armed) => armed.key === key && armed.phase === phase && isDue(armed));
      for (const armed of due) this.#armed.delete(armed);
      const [first] = due;
      if (first === undefined) return { do: "go" };
      const number = Number(replica);
      return await first.strike(Number.isInteger(number) && replica !== "" ? number : null);
    } catch {
      // Let the service continue after an error. The runner reports that the fault could not be injected.
      return { do: "go" };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

function isDue(armed: Armed): boolean {
  armed.passesLeft -= 1;
  return armed.passesLeft === 0;
}

async function textOf(request: IncomingMessage): Promise<string> {
  let text = "";
  request.setEncoding("utf8");
  for await (const chunk of request as AsyncIterable<string>) {
    text += chunk;
    if (text.length > QUESTION_BYTES_MAX) throw new Error("the question is too long");
  }
  return text;
}

/** Arms a fault: calls `strike` when the fault is due. The returned function disarms it. */
export type Arm = (strike: Injection) => () => void;
