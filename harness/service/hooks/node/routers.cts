/** Lists the routes of Fastify, Koa, and Hono. Koa and Hono may be ES modules, which cannot be patched directly. */
const modules: typeof import("node:module") = require("node:module");
const express: import("./express-routes.cts").Exports = require("./express-routes.cjs");
const { after, safely }: import("./patch.cts").Exports = require("./patch.cjs");
const {
  declaringSite,
  forgetLists,
  listOnce,
  partsOf,
}: import("./route-files.cts").Exports = require("./route-files.cjs");

type Declared = import("./route-files.cts").Declared;
type Fields = import("./patch.cts").Fields;

interface Fastify {
  readonly server: { readonly listening: boolean };
  addHook(name: "onRoute", hook: (route: { readonly method: string | string[]; readonly url: string }) => void): void;
}

interface KoaLayer {
  readonly path: unknown;
  readonly methods: readonly string[];
}

interface Hono {
  readonly routes: readonly { readonly method: string; readonly path: string; readonly handler: () => unknown }[];
}

const fastifies = new Map<Fastify, Declared[]>();
/** For each middleware made by `koa-compose` or `koa-mount`: its mount path and the middleware inside it. */
const wrapped = new WeakMap<object, { readonly path: unknown; readonly inner: readonly unknown[] }>();
const { assign } = Object;
let watchingAssign: unknown;

const DRIVERS: readonly import("./patch.cts").Driver[] = [
  ...express.DRIVERS,
  [
    /\/koa\/lib\/application\.js$/,
    ({ prototype }) => after(prototype, "createContext", (_given, _, app) => listOnce(app, () => routesOfKoa(app))),
  ],
];

function start(): void {
  // Patch `koa-compose` and `koa-mount` right after Node.js compiles them. A patch after `load` would be too late: an
  // ES module that imports them would keep the unpatched export.
  after(modules.prototype, "_compile", ([, file], _, loaded) => {
    if (/\/koa-(compose|mount)\/index\.js$/.test(String(file))) after(loaded, "exports", noteWrapper);
  });
  safely(watchHono);
}

function noteWrapper(given: readonly unknown[], middleware: unknown): void {
  const path = typeof given[0] === "string" ? given[0] : "";
  if (middleware !== given.at(-1)) wrapped.set(middleware as object, { path, inner: given.slice(-1).flat() });
}

function routesOfKoa(middleware: unknown): readonly Declared[] {
  const { router, middleware: ofApplication } = middleware as { router?: { stack: KoaLayer[] }; middleware?: unknown };
  if (Array.isArray(ofApplication)) return ofApplication.flatMap(routesOfKoa);
  if (Array.isArray(router?.stack))
    return router.stack.flatMap(({ path, methods }) => partsOf(path).map((part) => ({ methods, parts: [part] })));
  const { path, inner = [] } = wrapped.get(middleware as object) ?? {};
  return inner.flatMap(routesOfKoa).map((one) => ({ ...one, parts: [...partsOf(path), ...one.parts] }));
}

function noteFastify(message: unknown): void {
  const { fastify } = message as { fastify: Fastify };
  const routes: Declared[] = [];
  fastifies.set(fastify, routes);
  fastify.addHook("onRoute", ({ method, url }) => {
    safely(() => routes.push({ methods: [method].flat(), parts: [url], site: declaringSite() }));
    forgetLists();
  });
}

/** Finds Hono applications by watching `Object.assign`, which Hono's constructor calls with the new application. */
function watchHono(): void {
  require.resolve("hono", { paths: [process.cwd(), process.argv[1] ?? "."] });
  after(Object, "assign", ([target]) => {
    if (!Object.hasOwn(target as object, "getPath") || !Array.isArray((target as Fields)["routes"])) return;
    const app = target as Hono;
    after(app, "fetch", () => listOnce(app, () => routesOfHono(app)));
  });
  watchingAssign = Object.assign;
}

/**
 * Lists Hono's routes without its middleware. Hono stores a middleware as a route with the method `ALL`, and with a
 * handler that has a second parameter, `next`.
 */
function routesOfHono({ routes }: Hono): readonly Declared[] {
  const isMiddleware = (handler: object): boolean =>
    ((Reflect.get(handler, "__COMPOSED_HANDLER") ?? handler) as () => unknown).length > 1;
  return routes
    .filter(({ method, handler }) => method !== "ALL" || !isMiddleware(handler))
    .map(({ method, path }) => ({ methods: [method], parts: [path] }));
}

function noteRequest(): void {
  if (Object.assign === watchingAssign) Object.assign = assign;
  for (const [fastify, routes] of fastifies) if (fastify.server.listening) listOnce(fastify, () => routes);
}

const exported = { DRIVERS, noteFastify, noteRequest, start };
export type Exports = typeof exported;
module.exports = exported;
