/** Responds to a call with the example of the dependency's OpenAPI document, changed to fit that call. */
import { randomInt } from "node:crypto";
import { parseJson } from "../../core/json.ts";
import type { DependencyFile, DocumentedRoute } from "../../model/target/target-dependencies.ts";
import { isUuid } from "../../model/text/ids.ts";
import type { Incoming } from "../processor/processor-server.ts";
import { idDigits, seededBytes } from "./id-source.ts";
import { type Executed, type Handler, newId } from "./preset.ts";

type Fields = Readonly<Record<string, unknown>>;

const ID = /^id$|_id$|[a-z](Id|ID)$/;
/** The range of generated numeric ids. They fit a 32-bit column, and are too long to match another value by chance. */
const NUMBERS = { from: 100_000_000, to: 1_000_000_000 };
let lastNumber = randomInt(NUMBERS.from, NUMBERS.to);

/** `text` is the body of the call. Returns null if the document has no such route. */
export function documentedHandler(
  { documented = [] }: DependencyFile,
  request: Incoming,
  text: string,
): Handler | null {
  for (const route of documented.filter(({ method }) => method === request.method)) {
    const match = [route.base, ""].map((base) => parametersOf(base + route.path, request.path)).find(Boolean);
    if (!match) continue;
    const isRead = request.method === "GET";
    const sent = {
      ...(isRead && { id: Object.values(match.values).at(-1) }),
      ...match.values,
      ...fieldsIn(parseJson(text)),
    };
    const path = match.path.replaceAll(/\{[^}]*\}/g, "*");
    return { route: `${route.method} ${path}`, noun: "call", execute: () => executed(route, sent, isRead) };
  }
  return null;
}

function parametersOf(path: string, called: string): { readonly path: string; readonly values: Fields } | undefined {
  const parts = path
    .replace(/\/$/, "")
    .split(/\{[^}]*\}/)
    .map((part) => part.replace(/\W/g, "\\$&"));
  const [whole, ...values] = new RegExp(`^${parts.join("([^/]+)")}/?$`).exec(called) ?? [];
  const names = path.match(/(?<=\{)[^}]*/g) ?? [];
  return whole === undefined
    ? undefined
    : { path, values: Object.fromEntries(names.map((name, at) => [name, values[at]])) };
}

function executed({ status, type, body }: DocumentedRoute, sent: Fields, isRead: boolean): Executed {
  const ids: unknown[] = [];
  const fitted = (value: unknown, name = ""): unknown => {
    if (Array.isArray(value)) return value;
    if (typeof value === "object" && value !== null)
      return Object.fromEntries(Object.entries(value).map(([field, one]) => [field, fitted(one, field)]));
    const own = Object.hasOwn(sent, name) ? sent[name] : undefined;
    if (typeof own === typeof value) return own;
    // Path parameters are strings, so convert one if the example has a number.
    if (typeof value === "number" && /^\d+$/.test(String(own))) return Number(own);
    if (isRead || !ID.test(name) || !/string|number/.test(typeof value)) return value;
    const id = idLike(value);
    ids[name === "id" ? "unshift" : "push"](id);
    return id;
  };
  const filled = fitted(body);
  const text = typeof filled === "string" && !type.includes("json") ? filled : JSON.stringify(filled);
  const reply = { status, headers: { "content-type": type }, body: status === 204 ? "" : text };
  return { result: "executed", id: String(ids[0] ?? newId("id")), reply };
}

function idLike(example: unknown): string | number {
  if (typeof example === "string") return isUuid(example) ? newUuid() : newId("id");
  const seeded = seededBytes();
  if (seeded !== null) return NUMBERS.from + (seeded.readUInt32BE() % (NUMBERS.to - NUMBERS.from));
  lastNumber += 1;
  return lastNumber;
}

function newUuid(): string {
  return idDigits().replace(/(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

function fieldsIn(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}
