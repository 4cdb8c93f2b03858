/** The parts of a target file for ticket-server.ts. */
import { join } from "node:path";

const setup = { ticket: { request: { path: "/tickets", body: { name: "${operation}" } }, value: "/id" } };
const request = { path: "/tickets/${ticket}/sell" };

const KINDS = {
  once: { operations: { sell: { setup, request, once: "ticket" } } },
  mail: {
    operations: { mail: { setup, request: { path: "/tickets/${ticket}/mail" }, once: "ticket" } },
    dependencies: { mail: { respond: { "POST /send": { status: 200, body: {} } } } },
  },
  race: { operations: { sell: { request } }, related: { last: { setup, race: ["sell", "sell"], winners: 1 } } },
  scheduled: { operations: { sell: { setup, request: { path: "/sell-all" }, scheduled: true } } },
  pair: {
    operations: {
      cron: { setup, request: { path: "/sell-all/cron" }, scheduled: true },
      task: { setup, request: { path: "/sell-all/task" }, scheduled: true },
    },
  },
};

export function ticketTarget(kind: keyof typeof KINDS, defect?: "races" | "claims-first") {
  const env = {
    PORT: "${port}",
    DATABASE_URL: "${postgres}",
    ...(defect && { DEFECT: defect }),
    ...(kind === "mail" && { MAIL_URL: "${dependency.mail}" }),
  };
  const command = `exec ${process.execPath} ${join(import.meta.dirname, "ticket-server.js")}`;
  return { start: { command, env, replicas: 2 }, effects: undefined, ...KINDS[kind] };
}
