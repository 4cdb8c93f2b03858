/**
 * Runs the CLI with a hidden defect: `live-run.js <evidence file> <plant or null> run …`. A relay replaces the address
 * of each PostgreSQL server, so all traffic of proxies and services passes the defect. Only Idemproof's own sessions
 * connect directly to the server.
 */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { Journal } from "../../history/journal.ts";
import { addressOf, atAddress } from "../../service/network/address.ts";
import { PostgresSession } from "../../service/stores/postgres/session.ts";
import { postgres } from "../../service/stores/postgres/store.ts";
import { plantAtMocks } from "./live-calls.ts";
import { Planter } from "./live-planter.ts";
import { PlantingSession } from "./live-session.ts";

const [evidenceFile = "", plant = "null"] = process.argv.splice(2, 2);
const planter = new Planter(JSON.parse(plant));

hearEvents();
plantAtPostgres();
plantAtMocks(planter);
process.once("exit", () => writeFileSync(evidenceFile, JSON.stringify(planter.evidence)));
await import("../../cli/start.ts");

function hearEvents(): void {
  const { announce } = Journal.prototype;
  Journal.prototype.announce = function (event) {
    planter.hear(event);
    announce.call(this, event);
  };
}

function plantAtPostgres(): void {
  const { start } = postgres;
  const { open } = PostgresSession;
  /** The URL of each server, by the port of its relay. */
  const servers = new Map<string, string>();
  postgres.start = async (...args) => {
    const server = await start(...args);
    const port = await openRelay(server.url);
    servers.set(String(port), server.url);
    return { ...server, url: atAddress(server.url, "127.0.0.1", port) };
  };
  PostgresSession.open = (url, options) => open(servers.get(new URL(url).port) ?? url, options);
  const openLog = postgres.changeLog;
  if (openLog === undefined) throw new Error("PostgreSQL has no change stream");
  const changeLog: typeof openLog = (...args) => {
    planter.isSampling = true;
    return openLog(...args);
  };
  Object.assign(postgres, { changeLog });
}

async function openRelay(url: string): Promise<number> {
  const relay = createServer({ noDelay: true }, (client) => new PlantingSession(client, addressOf(url), planter));
  await once(relay.listen(0, "127.0.0.1").unref(), "listening");
  return (relay.address() as AddressInfo).port;
}
