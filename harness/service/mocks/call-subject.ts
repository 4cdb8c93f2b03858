/** Finds the objects that a call to the user's own mock refers to. Calls that share none are treated as independent. */
import { unescape as unescaped } from "node:querystring";
import { bodyFields, type Fields, fieldText, formFields } from "../../model/client/request-fields.ts";
import { ID_IN_CALL } from "../../model/text/ids.ts";
import { digestOf } from "../processor/keyed-request.ts";
import type { Incoming, Reply } from "../processor/processor-server.ts";
import type { SeenCall } from "./seen-call.ts";

const NAMING_FIELD = /([/_-](id|ids\/\d+|ref|reference|key|number|email|account|sku)|[a-z](Id|ID|Ref|Reference))$/;
const REFERENCE =
  /ref(erence)?(_?(id|no|number))?$|external|idempot|metadata|(order|request|transaction|correlation)_?(id|no|number)$/i;

export interface Subject {
  readonly route: string;
  readonly path: string;
  readonly isWrite: boolean;
  /** A hash of the call without its idempotency key. */
  readonly digest: string;
  /** Equal for calls that differ only in their ids. */
  readonly form: string;
  /** The ids in the call's path, query, and body. */
  readonly names: readonly string[];
  /** The ids that the service seems to have chosen itself for a new object. */
  readonly references: readonly string[];
  readonly hasIdInPath: boolean;
}

export function subjectOf({ route, noun, digest }: SeenCall, { path, query }: Incoming, body: Fields): Subject {
  const pattern = route.split("/");
  const inPath = path
    .split("/")
    .filter((_, at) => pattern[at] === "*")
    .map((part) => unescaped(part));
  const fields = new Map([...formFields(query), ...body]);
  const named = namesIn(fields);
  return {
    route,
    path,
    isWrite: noun !== null,
    digest,
    form: digestOf([route, [...fields].filter(([pointer]) => !named.has(pointer)).sort()]),
    names: [...inPath, ...named.values()],
    references: [...named].flatMap(([pointer, name]) => (REFERENCE.test(pointer) ? name : [])),
    hasIdInPath: inPath.length > 0,
  };
}

/** The ids in a response, by JSON pointer. */
export function namesInReply({ body }: Reply): ReadonlyMap<string, string> {
  return namesIn(bodyFields(String(body), ""));
}

/** Whether `write` can change the response to `call`. `names` are the ids in the write and in its response. */
export function bearsOn(write: Subject, names: ReadonlySet<string>, call: Subject): boolean {
  if (write.digest === call.digest || call.names.some((name) => names.has(name))) return true;
  // A read without ids fetches a list or an object named by a word. Any write at or below its path can change it.
  return !call.isWrite && call.names.length === 0 && `${write.path}/`.startsWith(`${call.path}/`);
}

function namesIn(fields: Fields): ReadonlyMap<string, string> {
  const all = [...fields.keys()].map((pointer) => [pointer, fieldText(fields, pointer) ?? ""] as const);
  return new Map(
    all.filter(([pointer, value]) => value !== "" && (NAMING_FIELD.test(pointer) || ID_IN_CALL.test(value))),
  );
}
