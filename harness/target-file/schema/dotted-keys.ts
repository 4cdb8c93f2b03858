/**
 * Supports keys with dots, such as `tables.count: [fees]`. Reports suggest settings in this form, so users can paste
 * them into a target file.
 */
import { isMap } from "../../core/json.ts";

export const DOTTED_ROOTS = ["tables", "contract", "related", "journeys", "dependencies", "work"];
const DOTTED = new RegExp(String.raw`^(journeys\.[^.]+|${DOTTED_ROOTS.join("|")})(\.\w[\w-]*)+$`);
/** Matches the key of the user's decision for one route, as in `journeys.smoke.routes.POST /v1.2/orders: once`. */
export const ROUTE_KEY = /^journeys\.(.+?)\.routes\.(.+)$/;
/** Matches any setting of a journey for one route, as in `journeys.smoke.secondUse.POST /pay: once`. */
const ROUTE_SETTING_KEY = /^journeys\.(.+?)\.(\w+)\.([a-z-]+\s.*)$/i;

/** Matches the key of a mock response, as in `dependencies.bank.respond.GET /v1.2/charges: { body: [] }`. */
const RESPONSE_KEY = /^dependencies\.([\w-]+)\.respond\.([A-Z]+ .+)$/;

/** Matches the key that accepts a block, as in `untestedCode.src/orders.js > ship: accepted`. */
const CODE_KEY = /^untestedCode\.(.+)$/;

/** Expands dotted keys at the top level. A dotted key overrides the same key in nested form. */
export function withDottedKeys(input: unknown): unknown {
  if (!isMap(input)) return input;
  const dotted = Object.entries(input).filter(([name]) => isDottedKey(name));
  const others = Object.fromEntries(Object.entries(input).filter(([name]) => dotted.every(([one]) => one !== name)));
  return dotted.reduce<unknown>((file, [name, value]) => withValue(file, pathOf(name), value), others);
}

export function isDottedKey(key: string): boolean {
  return [DOTTED, ROUTE_KEY, ROUTE_SETTING_KEY, RESPONSE_KEY, CODE_KEY].some((form) => form.test(key));
}

export function pathOf(key: string): readonly string[] {
  const [, block] = CODE_KEY.exec(key) ?? [];
  if (block) return ["untestedCode", block];
  const [, dependency, call] = RESPONSE_KEY.exec(key) ?? [];
  if (dependency && call) return ["dependencies", dependency, "respond", call];
  const ofRoute = ROUTE_SETTING_KEY.exec(key);
  if (ofRoute) return ["journeys", ...ofRoute.slice(1)];
  const [, journey, route] = ROUTE_KEY.exec(key) ?? [];
  return journey && route ? ["journeys", journey, "routes", route] : key.split(".");
}

function withValue(map: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const known = isMap(map) ? map : longRead(map);
  // Append to `safe`, because each question in a report names only one route and earlier answers must stay.
  const earlier = name === "safe" && known[name];
  if (Array.isArray(earlier) && Array.isArray(value)) return { ...known, [name]: [...earlier, ...value] };
  // Put the new route first, before a wildcard such as `POST /*`, because the first matching route is used.
  const [call] = rest;
  if (name === "respond" && call !== undefined && isMap(known[name]))
    return { ...known, respond: withValue({ [call]: value, ...known[name] }, rest, value) };
  return { ...known, [name]: withValue(known[name], rest, value) };
}

/** Expands the short form of a group's `read`, such as `GET /plan`. */
function longRead(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "string" && value.startsWith("GET /") ? { path: value.slice("GET ".length) } : {};
}
