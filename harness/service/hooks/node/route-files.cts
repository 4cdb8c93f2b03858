/**
 * Writes an application's routes to a file when it gets its first request. `../router-lists.ts` describes the format.
 */
const fs: typeof import("node:fs") = require("node:fs");
const { callSites }: import("./job-list.cts").Exports = require("./job-list.cjs");
const { safely }: import("./patch.cts").Exports = require("./patch.cjs");
const { frameOf, settings }: import("./project-lines.cts").Exports = require("./project-lines.cjs");

export type Part = string | { readonly pattern: string };

export interface Declared {
  readonly methods: readonly string[];
  readonly parts: readonly Part[];
  readonly id?: number;
  readonly site?: NodeJS.CallSite | undefined;
}

const ROUTER = /\/node_modules\/(express|router|fastify|koa-router|@koa\/router|hono)[^/]*\//;

let listed = new WeakSet<object>();

/**
 * Makes the next request list the routes again. Call this when a router changes, because a service may add routes after
 * its first request.
 */
function forgetLists(): void {
  listed = new WeakSet();
}

function listOnce(application: object, routesOf: () => readonly Declared[]): void {
  if (listed.has(application)) return;
  listed.add(application);
  safely(() => {
    const routes = routesOf().map(({ methods, site, ...rest }) => ({
      ...rest,
      methods: methods.map((one) => one.toUpperCase()),
      code: site && safely(() => frameOf(site)[0]),
    }));
    const text = JSON.stringify({ routes });
    // Name the file after a hash of its content, so that a restarted process does not add a second copy of the list.
    const name = require("node:crypto").createHash("sha256").update(text).digest("hex");
    const draft = `${settings.routes}/${name}.${Math.random()}`;
    fs.writeFileSync(draft, text);
    fs.renameSync(draft, `${settings.routes}/${name}.json`);
  });
}

/** Returns the stack frame that declares a route. With a framework such as NestJS, that frame is in a library. */
function declaringSite(): NodeJS.CallSite | undefined {
  return callSites().find((site) => !ROUTER.test(site.getFileName() ?? ""));
}

/** Normalises a route's path, which may be a string, a regular expression, or a list of them. */
function partsOf(path: unknown): readonly Part[] {
  return [path].flat(Infinity).map((one) => (one instanceof RegExp ? { pattern: one.source } : `/${one}`));
}

const exported = { declaringSite, forgetLists, listOnce, partsOf };
export type Exports = typeof exported;
module.exports = exported;
