/** `--metrics-port`: serves the figures of a load to Prometheus, on this machine only. */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { Registry } from "prom-client";
import { Failure, messageOf } from "../../core/fail.ts";
import { type Measures, registryOf } from "./load-metrics.ts";

const HOST = "127.0.0.1";

export class MetricsServer implements AsyncDisposable {
  /** Null while the target starts. A scrape then gets no series. */
  measures: Measures | null = null;
  readonly #server: Server = createServer((request, response) => {
    if (request.url?.split("?")[0] !== "/metrics") {
      response.writeHead(404, { "content-type": "text/plain" }).end("The figures are at /metrics\n");
      return;
    }
    this.#text().then(
      (text) => response.writeHead(200, { "content-type": Registry.PROMETHEUS_CONTENT_TYPE }).end(text),
      (error: unknown) => response.writeHead(500, { "content-type": "text/plain" }).end(messageOf(error)),
    );
  });

  /** Throws a `usage` failure if the port is not free. */
  static async start(port: number): Promise<MetricsServer> {
    const metrics = new MetricsServer();
    try {
      await once(metrics.#server.listen(port, HOST), "listening");
    } catch (cause) {
      const isBusy = (cause as NodeJS.ErrnoException).code === "EADDRINUSE";
      const found = isBusy ? "another program listens there" : messageOf(cause);
      throw new Failure("usage", `--metrics-port: ${HOST}:${port} cannot be used: ${found}. Give another port`, {
        cause,
      });
    }
    // Ignores errors such as too many open files. A failed scrape must not end the load.
    metrics.#server.on("error", () => undefined);
    return metrics;
  }

  async #text(): Promise<string> {
    return this.measures === null ? "" : registryOf(this.measures).metrics();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }
}
