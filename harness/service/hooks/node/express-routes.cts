/**
 * Lists the routes of Express 4 and 5. A router does not keep its mount paths as text, so a patch of `use` records
 * them.
 */
const { after, safely, wrap }: import("./patch.cts").Exports = require("./patch.cjs");
const {
  declaringSite,
  forgetLists,
  listOnce,
  partsOf,
}: import("./route-files.cts").Exports = require("./route-files.cjs");

type Declared = import("./route-files.cts").Declared;
type Fields = import("./patch.cts").Fields;

interface Mount {
  readonly path: unknown;
  readonly child: Fields;
}

interface Layer {
  readonly route?: { readonly path: unknown; readonly methods: Fields };
}

const mounts = new WeakMap<object, Mount[]>();
const declarations = new WeakMap<object, Pick<Declared, "id" | "site">>();
let lastId = 0;

const DRIVERS: readonly import("./patch.cts").Driver[] = [
  [/\/express[^/]*\/lib\/router\/index\.js$/, patchRouter],
  [/\/node_modules\/router\/index\.js$/, ({ prototype }) => patchRouter(prototype)],
  [/\/express[^/]*\/lib\/application\.js$/, patchApplication],
];

function patchRouter(router: Fields): void {
  after(router, "use", (given, _, self) => noteMounts(self, given, (one) => isApplication(one) || "stack" in one));
  after(router, "route", (_, route) => {
    lastId += 1;
    declarations.set(route as object, { id: lastId, site: declaringSite() });
    forgetLists();
  });
}

function patchApplication(application: Fields): void {
  // Record mounted applications here, because Express wraps them in a function before its router sees them.
  after(application, "use", (given, _, self) => noteMounts(routerOf(self), given, isApplication));
  wrap(
    application,
    "handle",
    (original) =>
      function (...given) {
        // List the routes only for the top-level application. In a mounted one, the request already has `originalUrl`.
        safely(() => (given[0] as Fields)["originalUrl"] ?? listOnce(this, () => routesOf(this, [])));
        return original.apply(this, given);
      },
  );
}

function noteMounts(router: Fields, given: readonly unknown[], isChild: (one: Fields) => boolean): void {
  const all = given.flat(Infinity);
  const path = typeof all[0] === "function" ? "/" : given[0];
  const children = (all.filter((one) => typeof one === "function") as unknown as Fields[]).filter(isChild);
  if (children.length === 0) return;
  mounts.set(router, [...(mounts.get(router) ?? []), ...children.map((child) => ({ path, child }))]);
  forgetLists();
}

function isApplication(one: Fields): boolean {
  return Boolean(one["handle"] && one["set"]);
}

/** Returns an application's router. It must avoid the property `router` in Express 4, where reading it throws. */
function routerOf(one: Fields): Fields {
  if (!isApplication(one)) return one;
  return (("lazyrouter" in one ? one["_router"] : one["router"]) ?? {}) as Fields;
}

function routesOf(owner: Fields, above: readonly Fields[]): readonly Declared[] {
  if (above.includes(owner)) return [];
  const router = routerOf(owner);
  const own = ((router["stack"] ?? []) as readonly Layer[]).flatMap(({ route }) => {
    if (route === undefined) return [];
    const { _all, ...named } = route.methods;
    // If a route has handlers for specific methods, as in `.all(auth).post(pay)`, treat `all` as a middleware.
    const methods = Object.keys(named).length === 0 && _all ? ["ALL"] : Object.keys(named);
    return partsOf(route.path).map((part) => ({ methods, parts: [part], ...declarations.get(route) }));
  });
  const mounted = (mounts.get(router) ?? []).flatMap(({ path, child }) =>
    partsOf(path).flatMap((part) =>
      routesOf(child, [...above, owner]).map((one) => ({ ...one, parts: [part, ...one.parts] })),
    ),
  );
  return [...own, ...mounted];
}

const exported = { DRIVERS };
export type Exports = typeof exported;
module.exports = exported;
