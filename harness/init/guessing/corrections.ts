/**
 * Corrects a guessed request from the validation error in the response. All frameworks name the field and its rule, so
 * no framework needs code of its own here. Each correction is tested against the service.
 */
import { isMap, parseJson, pointerTo, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { isCredentialHeader, isKeyField, isKeyHeader } from "../../http/samples/key-place.ts";
import { leavesIn, nameAt, type Sample } from "../../http/samples/sample.ts";
import { valuesFor } from "./field-values.ts";

interface Complaint {
  readonly pointer: string;
  readonly text: string;
}

const PLACES = ["loc", "path", "field", "param", "property", "instancePath"];
/** Matches the generic keys of an error response. They are not the names of request fields. */
const WRAPPER =
  /^(errors?|details?|messages?|msg|issues|(field|form|non_field_|validation)_?errors|title|code|status\w*|type|reason|data|body|stack|trace|timestamp|instance|success)$/i;
const LIST = `((?:["'\`]?\\w+["'\`]?(?:,? and |, ?))*["'\`]?\\w+["'\`]?)`;
const NAMING = [
  `${LIST} (?:fields? )?(?:(?:is|are) (?:required|missing)|must|should|cannot)\\b`,
  `(?:required(?: fields?| propert\\w+)?:|required property|missing(?: required)?(?: fields?| parameters?)?:?|must (?:include|contain)|^expected) ${LIST}`,
].map((source) => new RegExp(source, "gi"));
const NO_FIELD =
  /^(body|request|fields?|value|input|header|key|it|this|that|an?|the|all|required|string|number|array|object|json|at|and|property)$/i;
const UNWANTED = /should not exist|not allowed|unrecognized|unknown field|not permitted/i;
const CHOICES =
  /(?:one of(?: the following(?: values)?)?|expected|should be(?= ')|either|supported(?: \w+)?):? *[[(]?["']?([\w-]+)["']?(?=\s*(?:[,|\]]|or\b))/i;
const TEXT_CHARACTERS_MAX = 2_000;

/**
 * Returns the corrected request, or null if the error suggests nothing new. Adds each value to `tried`, which all
 * corrections of one request share.
 */
export function corrected(sample: Sample, refusal: string, tried: Set<string>): Sample | null {
  const isNew = (place: string, value: unknown): boolean => tried.size < tried.add(JSON.stringify([place, value])).size;
  const [, header] = /\b(x-[\w-]+)/i.exec(refusal.slice(0, TEXT_CHARACTERS_MAX)) ?? [];
  if (header !== undefined && !isKeyHeader(header) && !isCredentialHeader(header)) {
    const value = valuesFor(header, "string").find((one) => typeof one === "string" && isNew(header, one));
    if (value !== undefined)
      return { ...sample, headers: { ...sample.headers, [header.toLowerCase()]: String(value) } };
  }
  if (!isMap(parseJson(sample.body))) return null;
  const found = complaintsIn(parseJson(refusal) ?? refusal, "", sample.body);
  // An error that names no field is most often about the type of an id.
  const vague = leavesIn(sample.body).filter(({ pointer }) => /(_id|Id|currency)$/.test(pointer));
  const complaints = found.length > 0 ? found : vague.map(({ pointer }) => ({ pointer, text: "" }));
  let { body } = sample;
  for (const pointer of new Set(complaints.map((one) => one.pointer))) {
    const parent = valueAt(parseJson(body), pointer.replace(/\/[^/]*$/, ""));
    if (typeof parent !== "object" || parent === null || isKeyField(nameAt(pointer))) continue;
    const text = complaints.flatMap((one) => (one.pointer === pointer ? one.text : [])).join("\n");
    const old = valueAt(parseJson(body), pointer);
    isNew(pointer, old);
    const about = text.replaceAll(/(received|but got|got type).*/gi, "");
    const values = [...(CHOICES.exec(text)?.slice(1) ?? []), ...valuesFor(nameAt(pointer), about)];
    const value = UNWANTED.test(text) ? undefined : (values.find((one) => isNew(pointer, one)) ?? old);
    if (value !== old) body = withValue(body, pointer, value);
  }
  return body === sample.body ? null : { ...sample, body };
}

/**
 * Collects the messages of an error body by field. `at` is the path within that body so far, which may equal the path
 * of a request field.
 */
function complaintsIn(error: unknown, at: string, body: string): readonly Complaint[] {
  if (typeof error === "string") {
    const text = error.slice(0, TEXT_CHARACTERS_MAX);
    // Some services return the validator's JSON inside a string, so parse that string too.
    if (/^\s*[[{]/.test(text) && parseJson(error) !== undefined) return complaintsIn(parseJson(error), at, body);
    return at !== "" && text.includes(" ") ? [{ pointer: at, text }] : inSentences(text, body);
  }
  if (Array.isArray(error))
    return error.flatMap((one, index) => complaintsIn(one, at !== "" && isMap(one) ? `${at}/${index}` : at, body));
  if (!isMap(error)) return [];
  const key = PLACES.find((one) => Array.isArray(error[one]) || /^(?!\/)[\w.[\]]+$/.test(String(error[one] ?? "/")));
  if (key === undefined)
    return Object.entries(error).flatMap(([name, one]) =>
      complaintsIn(one, WRAPPER.test(name) || PLACES.includes(name) ? at : `${at}${pointerTo(name)}`, body),
    );
  const steps = String(error[key]).match(/\w+/g) ?? [];
  if (/^(header|query|path)$/.test(steps[0] ?? "")) return [];
  const pointer = steps
    .filter((one, index) => index > 0 || one !== "body")
    .map(pointerTo)
    .join("");
  const text = ["message", "msg", "defaultMessage", "expected"].map((one) => error[one] ?? "").join(" ");
  return pointer === "" ? inSentences(text, body) : [{ pointer, text }];
}

function inSentences(sentences: string, body: string): readonly Complaint[] {
  const plain = (name: string): string => name.toLowerCase().replaceAll("_", "");
  return sentences.split(/\n|; /).flatMap((text) => {
    if (/idempoten|header/i.test(text)) return [];
    const [, path, rule = ""] = /^(?:body\/|")?(\w+(?:[./[]\w+\]?)+)"? (.*)/.exec(text) ?? [];
    if (path !== undefined && !path.startsWith("body/"))
      return { pointer: (path.match(/\w+/g) ?? []).map(pointerTo).join(""), text: rule };
    const words = (text.match(/\w+/g) ?? []).map(plain);
    const known = leavesIn(body).filter(({ pointer }) => words.includes(plain(nameAt(pointer))));
    const named = NAMING.flatMap((pattern) => [...text.matchAll(pattern)])
      .flatMap(([, list = ""]) => list.match(/\w+/g) ?? [])
      .filter((name) => !NO_FIELD.test(name) && !known.some(({ pointer }) => plain(nameAt(pointer)) === plain(name)))
      .map((name) => pointerTo(name.replace(/^[A-Z](?=[a-z])/, (first) => first.toLowerCase())));
    // A list of required fields also names the fields that the request already has. They need no correction.
    const isList = named.length > 0 && /required|missing|include|expected/i.test(text);
    return [...named, ...(isList ? [] : known.map(({ pointer }) => pointer))].map((pointer) => ({
      pointer,
      text: text.replaceAll(nameAt(pointer), ""),
    }));
  });
}
