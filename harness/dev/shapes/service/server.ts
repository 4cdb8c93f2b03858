/** The HTTP side of a service: callers, routes, and validation. It also runs the background jobs. */
import { createHash, randomUUID } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { handle, type Response } from "./handler.ts";
import { receiveKeyless } from "./keyless.ts";
import type { Part } from "./part.ts";
import type { Service } from "./service.ts";

const USERS: Readonly<Record<string, number>> = { "Bearer alice-token": 1, "Bearer bob-token": 2 };
const INVALID: Response = [400, { error: "invalid request" }];
const LONGEST_KEY = 255;
const LONGEST_REFERENCE = 500;
const LARGEST_AMOUNT = 1_000_000;

export function serve(service: Service, port: number): void {
  for (const { job } of service.parts) if (job) void repeat(job, service);
  if (service.axes.WORKER === "replicas") work(service);
  createServer((request, response) => {
    const respond = ([status, body]: Response): void => {
      if (response.headersSent) return;
      // In a keyless service, 409 is a final rejection and does not mean "in progress", so it gets no Retry-After.
      const isBusy = status === 409 && service.axes.KEYLESS === undefined;
      response.writeHead(status, { "content-type": "application/json", ...(isBusy && { "retry-after": "1" }) });
      response.end(body && JSON.stringify(body));
    };
    route(service, request, respond).catch((error: Error) => respond([500, { error: error.message }]));
  }).listen(port, "127.0.0.1");
}

export function work(service: Service): void {
  if (service.worker.poller) void repeat(service.worker.poller, service);
}

async function repeat(job: NonNullable<Part["job"]>, service: Service): Promise<never> {
  for (;;) {
    await sleep(job.everyMs);
    await job.run(service).catch((error: Error) => console.error(`job: ${error.message}`));
  }
}

async function route(service: Service, request: IncomingMessage, respond: (response: Response) => void): Promise<void> {
  const { url: path = "", method, headers } = request;
  const { resource } = service.shape;
  if (path === "/health") return respond([200, {}]);
  const status = await service.related.receive?.(service, request);
  if (status !== undefined) return respond([status, {}]);
  const ofBill = await receiveKeyless(service, request);
  if (ofBill !== undefined) return respond(ofBill);
  const match = new RegExp(resource ? `^${resource.path}(?:/([\\da-f-]+)/${resource.action})?$` : "^/orders$").exec(
    path,
  );
  if (method !== "POST" || !match) return respond([404, { error: "not found" }]);
  const user = USERS[headers.authorization ?? ""];
  if (!user) return respond([401, { error: "unknown caller" }]);

  const { amount, currency, reference } = ((await json(request).catch(() => null)) ?? {}) as Record<string, unknown>;
  if (typeof reference !== "string" || reference.length > LONGEST_REFERENCE) return respond(INVALID);
  if (path === resource?.path) return respond([201, { id: await resource.create(service.query, user, reference) }]);
  if (typeof amount !== "number" || !Number.isInteger(amount) || amount <= 0 || amount > LARGEST_AMOUNT)
    return respond(INVALID);

  const attempt = randomUUID();
  const sent = String(headers["idempotency-key"] ?? "");
  const isValidKey = sent !== "" && sent.length <= LONGEST_KEY;
  if (!isValidKey && service.axes.DEFECT !== "no-keys") return respond(INVALID);
  // The defect `no-keys` accepts a missing key. Use a random one then, because the tally identifies operations by key.
  const key = isValidKey ? sent : attempt;
  const fingerprint = createHash("sha256")
    .update(JSON.stringify([path, amount, currency, reference]))
    .digest("hex");
  const scopedKey = `${user}:${key}`;
  // Hash the name, because a job's row stores it and must not look like a key record.
  const operation = createHash("sha256").update(`${scopedKey} ${fingerprint}`).digest("hex").slice(0, 16);
  const names = { operation, attempt, key, scopedKey, fingerprint };
  return handle(service, { ...names, user, path, resource: match[1] ?? "", amount, currency, reference }, respond);
}
