/** Runs the processor as a process. Needs PORT. With HONOURS_KEYS=no it ignores idempotency keys. */
import { chargesApi } from "./charges-api.ts";
import { processorServer } from "./processor-server.ts";

const server = processorServer(chargesApi({ honoursKeys: process.env["HONOURS_KEYS"] !== "no" }));
server.listen(Number(process.env["PORT"]), process.env["HOST"] ?? "127.0.0.1");
process.on("SIGTERM", () => process.exit(0));
