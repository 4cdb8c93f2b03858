/** The target file of studio-server.ts, or of club-server.ts. */
import { join } from "node:path";

/** `routes` lists the routes that the smoke test uses, such as `lessons,refunds`. */
export function studioTarget(routes: string, env: Readonly<Record<string, string>> = {}, name = "studio") {
  const run = (file: string): string => `exec node ${join(import.meta.dirname, file)}`;
  const urls = { DATABASE_URL: "${postgres}", BANK_URL: "${dependency.bank}", MAIL_URL: "${dependency.mail}" };
  return {
    name,
    start: {
      command: run(`${name}-server.js`),
      env: { PORT: "${port}", ...urls, ROUTES: routes, ...env },
      ready: "GET /health",
      // The service then runs in one environment, so its tests need less CPU time.
      sandbox: false,
    },
    dependencies: {
      bank: {
        key: { header: "Idempotency-Key" },
        respond: { "POST /charges": { body: {} }, "GET /limits": { body: {} } },
      },
      mail: { ignoresKeys: true, respond: { "POST /mails": { body: {} } } },
    },
    journeys: { smoke: { command: run(`${name}-test.js`) } },
  };
}
