/**
 * Preloaded into the processes of a Node.js suite. It reports each request that a server or a Fastify instance of the
 * process gets. It waits synchronously, so the events of the test keep their order.
 */
const channels: typeof import("node:diagnostics_channel") = require("node:diagnostics_channel");
const { existsSync, renameSync, writeFileSync }: typeof import("node:fs") = require("node:fs");
const http: typeof import("node:http") = require("node:http");
const net: typeof import("node:net") = require("node:net");
const { threadId }: typeof import("node:worker_threads") = require("node:worker_threads");

type Incoming = import("node:http").IncomingMessage & { params?: object; route?: object };
type Outgoing = import("node:http").ServerResponse;
type Message = import("./hook-message.ts", { with: { "resolution-mode": "import" }}).HookMessage;

const PROCESS = `idemproof-${process.pid}-${threadId}`;
/** The test goes on after about ten seconds without an answer. */
const WAIT = { ms: 0.25, times: 30_000 };

const STORE_PORTS = [
  [/^543\d$/, process.env["IDEMPROOF_POSTGRES_PORT"]],
  [/^330[6-9]$/, process.env["IDEMPROOF_MYSQL_PORT"]],
  [/^63(79|80)$/, process.env["IDEMPROOF_REDIS_PORT"]],
] as const;
const RESPONSE_CHUNKS_MAX = 64;

const sleeper = new Int32Array(new SharedArrayBuffer(4));
const fastifyParams = new WeakMap<Incoming, object>();
let count = 0;
const watched = new WeakSet<Incoming>();
/** The application that serves each open response. */
const open = new Map<Outgoing, unknown>();

process.env["PGAPPNAME"] = PROCESS;

// Tests often have a fixed address for their store. Such a connection goes to the store of the run.
const { connect } = net.Socket.prototype;
net.Socket.prototype.connect = function (...args: unknown[]) {
  // `net.connect` passes its arguments as one array.
  const list = args.flat();
  const options = (typeof list[0] === "object" ? list[0] : { port: list[0] }) as { port?: unknown } | null;
  const [, port] = STORE_PORTS.find(([usual]) => usual.test(String(options?.port))) ?? [];
  const moved = [
    { ...options, host: "127.0.0.1", port: Number(port) },
    ...list.filter((one) => typeof one === "function"),
  ];
  return Reflect.apply(connect, this, port ? moved : args);
};

const { emit } = http.Server.prototype as NodeJS.EventEmitter;
Object.defineProperty(http.Server.prototype, "emit", {
  configurable: true,
  writable: true,
  value(event: string, ...args: unknown[]) {
    if (event === "request") watch(args[0] as Incoming, args[1] as Outgoing, this.listeners("request")[0]);
    return emit.call(this, event, ...args);
  },
});

// Jest loads modules by itself, so a patch of the loader would not see `inject`.
channels.subscribe("fastify.initialization", (message) => {
  (message as { fastify: import("fastify").FastifyInstance }).fastify.addHook("onRequest", (request, reply, done) => {
    fastifyParams.set(request.raw, request.params as object);
    watch(request.raw, reply.raw, message);
    done();
  });
});

function watch(request: Incoming, response: Outgoing, application: unknown): void {
  for (const other of open.keys()) if (other.headersSent || other.destroyed) open.delete(other);
  // While a request is open, a request to another application is a call of the first one to a mock server.
  if (watched.has(request) || (open.size > 0 && ![...open.values()].includes(application))) return;
  if (typeof request?.push !== "function" || typeof response?.end !== "function") return;
  watched.add(request);
  open.set(response, application);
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
  const paramsOfRoute = watchParams(request, response);
  const responseWith = watchResponse(response);
  let hasEnded = false;
  response.end = (...args: unknown[]) => {
    const params = Object.values(fastifyParams.get(request) ?? paramsOfRoute() ?? {}).map(String);
    const body = Buffer.concat(chunks.splice(0)).toString("base64");
    const sent = { ...line, headers, body, status: response.statusCode };
    if (!hasEnded) tell({ ...origin, step: "after", sent, params, response: responseWith(args[0]) });
    open.delete(response);
    hasEnded = true;
    return Reflect.apply(end, response, args);
  };
  tell({ ...origin, ...line, step: "before" });
}

/** Express sets `params` for each layer, so an error middleware replaces those that came right after the route. */
function watchParams(request: Incoming, response: Outgoing): () => object | undefined {
  let { params, route } = request;
  let ofRoute: object | undefined;
  Object.defineProperty(request, "params", {
    configurable: true,
    enumerable: true,
    get: () => params,
    set(value: object | undefined) {
      if (request.route !== route) [route, ofRoute] = [request.route, value];
      params = value;
    },
  });
  return () => (response.statusCode >= 400 && ofRoute) || request.params;
}

/** The returned function takes the last chunk of the body, and gives the whole response. */
function watchResponse(response: Outgoing) {
  const [chunks, written, { write, writeHead }] = [[] as Buffer[], {}, response];
  const keep = (chunk: unknown): void => {
    const isData = typeof chunk === "string" || ArrayBuffer.isView(chunk);
    if (isData && chunks.length < RESPONSE_CHUNKS_MAX) chunks.push(Buffer.from(chunk as Uint8Array));
  };
  response.write = (...args: unknown[]) => {
    keep(args[0]);
    return Reflect.apply(write, response, args);
  };
  // `getHeaders` lacks the headers that only `writeHead` has set.
  response.writeHead = (...args: unknown[]) => {
    Object.assign(
      written,
      args.find((one) => typeof one === "object"),
    );
    return Reflect.apply(writeHead, response, args);
  };
  return (last: unknown) => {
    keep(last);
    const all = Object.entries({ ...response.getHeaders(), ...written });
    const headers = all.map(([name, value]) => [name.toLowerCase(), [value].flat().join(", ")] as const);
    return { headers: [...new Map(headers)], body: Buffer.concat(chunks).toString("base64") };
  };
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
