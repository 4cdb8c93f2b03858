/**
 * Preloaded into the processes of a Node.js suite. It reports each request that a server or a Fastify instance of the
 * process gets. It waits synchronously, so the events of the test keep their order.
 */
const channels: typeof import("node:diagnostics_channel") = require("node:diagnostics_channel");
const { existsSync, renameSync, writeFileSync }: typeof import("node:fs") = require("node:fs");
const http: typeof import("node:http") = require("node:http");
const { threadId }: typeof import("node:worker_threads") = require("node:worker_threads");

type Incoming = import("node:http").IncomingMessage & { params?: object };
type Outgoing = import("node:http").ServerResponse;
type Message = import("./hook-message.ts", { with: { "resolution-mode": "import" }}).HookMessage;

const PROCESS = `idemproof-${process.pid}-${threadId}`;
/** The test goes on after about ten seconds without an answer. */
const WAIT = { ms: 0.25, times: 30_000 };

const sleeper = new Int32Array(new SharedArrayBuffer(4));
const fastifyParams = new WeakMap<Incoming, object>();
let count = 0;
let open: Outgoing | undefined;

process.env["PGAPPNAME"] = PROCESS;

const { emit } = http.Server.prototype as NodeJS.EventEmitter;
Object.defineProperty(http.Server.prototype, "emit", {
  configurable: true,
  writable: true,
  value(event: string, ...args: unknown[]) {
    if (event === "request") watch(args[0] as Incoming, args[1] as Outgoing);
    return emit.call(this, event, ...args);
  },
});

// Jest loads modules by itself, so a patch of the loader would not see `inject`.
channels.subscribe("fastify.initialization", (message) => {
  (message as { fastify: import("fastify").FastifyInstance }).fastify.addHook("onRequest", (request, reply, done) => {
    fastifyParams.set(request.raw, request.params as object);
    watch(request.raw, reply.raw);
    done();
  });
});

function watch(request: Incoming, response: Outgoing): void {
  // A request during another one goes to a mock server, or would have the rows of both.
  if (open !== undefined && !open.headersSent && !open.destroyed) return;
  if (typeof request?.push !== "function" || typeof response?.end !== "function") return;
  open = response;
  const [origin, line] = [
    { process: PROCESS, id: ++count },
    { method: request.method ?? "GET", path: request.url ?? "/" },
  ];
  const headers = Object.entries(request.headers).map(([name, value]) => [name, String(value)] as const);
  const [chunks, { push }, { end }] = [[] as Buffer[], request, response];
  request.push = (chunk, encoding) => {
    if (chunk) chunks.push(Buffer.from(chunk));
    return push.call(request, chunk, encoding);
  };
  let hasEnded = false;
  response.end = (...args: unknown[]) => {
    const params = Object.values(fastifyParams.get(request) ?? request.params ?? {}).map(String);
    const body = Buffer.concat(chunks.splice(0)).toString("base64");
    const sent = { ...line, headers, body, status: response.statusCode };
    if (!hasEnded) tell({ ...origin, step: "after", sent, params });
    if (open === response) open = undefined;
    hasEnded = true;
    return Reflect.apply(end, response, args);
  };
  tell({ ...origin, ...line, step: "before" });
}

function tell(message: Message): void {
  const path = `${__dirname}/messages/${PROCESS}`;
  try {
    writeFileSync(path, JSON.stringify(message));
    renameSync(path, `${path}.json`);
    for (let left = WAIT.times; left > 0 && existsSync(`${path}.json`); left -= 1) Atomics.wait(sleeper, 0, 0, WAIT.ms);
  } catch {
    // A test that mocks the file system must still pass. Its request is lost.
  }
}
