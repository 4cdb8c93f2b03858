/** Serves `${processor}` in a process of its own, without faults. Needs PORT. With HONOURS_KEYS=no it ignores keys. */
import { processorServer } from "../processor/processor-server.ts";
import { CallFaults } from "./call-faults.ts";
import { processorApi, processorMock } from "./processor-api.ts";

const server = processorServer(processorApi(processorMock(process.env["HONOURS_KEYS"] !== "no", new CallFaults())));
server.listen(Number(process.env["PORT"]), process.env["HOST"] ?? "127.0.0.1");
process.on("SIGTERM", () => process.exit(0));
