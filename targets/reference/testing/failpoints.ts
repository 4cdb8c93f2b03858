/**
 * A failpoint server for tests. It records every phase that was reached, and injects a fault where a test asks for one.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { Phase } from "../idempotency/phases.ts";

interface ReachedPhase {
  readonly phase: Phase;
  readonly key: string;
  readonly replica: string;
}

/** Runs while the process waits, and returns what it must do then. */
type Strike = () => Promise<object> | object;

export class TestFailpoints implements AsyncDisposable {
  readonly #server: Server;
  readonly #reached: ReachedPhase[] = [];
  readonly #strikes: { readonly key: string; readonly phase: Phase; readonly strike: Strike }[] = [];

  private constructor(server: Server) {
    this.#server = server;
    server.on("request", async (request, response) => {
      const reached = (await json(request)) as ReachedPhase;
      this.#reached.push(reached);
      const index = this.#strikes.findIndex(({ key, phase }) => key === reached.key && phase === reached.phase);
      const [due] = index < 0 ? [] : this.#strikes.splice(index, 1);
      const answer = due === undefined ? { do: "go" } : await due.strike();
      response.end(JSON.stringify(answer));
    });
  }

  static async start(): Promise<TestFailpoints> {
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    return new TestFailpoints(server);
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  /** Injects the fault once, when the key next reaches the phase. */
  strike(key: string, phase: Phase, strike: Strike): void {
    this.#strikes.push({ key, phase, strike });
  }

  phasesOf(key: string): Phase[] {
    return this.#reached.filter((reached) => reached.key === key).map(({ phase }) => phase);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
