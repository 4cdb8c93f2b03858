/** Finds the request fields ("spots") that may accept the unique marker `${operation}`. */
import { withField } from "../../core/field.ts";
import { isMap, parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { freeParts } from "../../http/samples/multipart.ts";
import { type Candidate, leavesIn, nameAt, operationName, ranked, type Sample } from "../../http/samples/sample.ts";
import { startsWithDate } from "../../model/text/dates.ts";

export interface Spot {
  readonly sample: Sample;
  /** Returns the body with `${operation}` in this field. */
  readonly mark: (body: string) => string;
  /** The field's name suggests free text. */
  readonly isFreeText: boolean;
  /** True if the field was not in the original request, so the service may ignore it. */
  readonly isAdded: boolean;
  /** The field's name or value suggests that the service uses it for a lookup, or passes it on. */
  readonly isLookup: boolean;
}

export const OPERATION = "${operation}";
const FREE_TEXTS = [
  /reference|external|(^|_)ref$/i,
  /description|statement|memo|note|comment|message/i,
  /title|name|item|subject|^(text|body|content)$/i,
];
const LOOKUP_NAME =
  /(^|-)(id|sku|code|e?mail|phone|slug|token|method|type|status|url|iban|account|product|customer|user)$/;
const LOOKUP_VALUE = /@|:\/\/|^[a-z]{2,5}_\w+$/;
const EMAIL = /^[^@\s]+@[^@\s]+$/;
const USUAL_FIELDS = ["/reference", "/description", "/metadata/reference"];
const SPOTS_MAX = 8;

/** One variant of the sample for each field that may take `${operation}`, most likely first. */
export function spotsIn(sample: Sample, candidate: Candidate): readonly Omit<Spot, "mark">[] {
  const isMarked = `${sample.path}${sample.body}`.includes(OPERATION);
  return isMarked ? [{ sample, isFreeText: true, isAdded: false, isLookup: false }] : spotsOf(sample, candidate);
}

function spotsOf(sample: Sample, { key, choices = {}, spareTexts = [] }: Candidate): readonly Spot[] {
  const { body } = sample;
  const fields = parseJson(body);
  const present = leavesIn(body).flatMap(({ pointer, value }) =>
    typeof value === "string" && !value.includes("${") ? [pointer] : [],
  );
  const absent = isMap(fields)
    ? [...spareTexts, ...USUAL_FIELDS].filter((pointer) => valueAt(fields, `/${pointer.split("/")[1]}`) === undefined)
    : [];
  const inJson = [...new Set([...present, ...absent])]
    .filter((pointer) => !(pointer in choices) && !("body" in key && key.body === pointer))
    .map((pointer) => ({
      name: nameAt(pointer),
      mark: (text: string) =>
        withValue(text, pointer, EMAIL.test(String(valueAt(fields, pointer))) ? `${OPERATION}@example.com` : OPERATION),
      isAdded: ![...present, ...spareTexts].includes(pointer),
      isLookup: looksUp(nameAt(pointer), valueAt(fields, pointer)),
    }));
  const inXml = [...(fields === undefined ? body : "").matchAll(/<([\w:.-]+)>[^<]+<\//g)].map(([whole, name = ""]) => ({
    name,
    mark: (text: string) => text.replace(whole, () => `<${name}>${OPERATION}</`),
    isAdded: false,
    isLookup: looksUp(name, whole),
  }));
  const inParts = freeParts(body, key).map(({ name, value, pattern }) => ({
    name,
    mark: (text: string) => withField(text, pattern, OPERATION),
    isAdded: false,
    isLookup: looksUp(name, value),
  }));
  const kindOf = (name: string): number =>
    [...FREE_TEXTS, /^(?!.*(currency|country|amount))/i, /^/].findIndex((pattern) => pattern.test(name));
  return ranked([...inJson, ...inXml, ...inParts], ({ name, isAdded, isLookup }) =>
    isAdded ? FREE_TEXTS.length - 0.5 : isLookup ? Math.max(FREE_TEXTS.length + 0.5, kindOf(name)) : kindOf(name),
  )
    .slice(0, SPOTS_MAX)
    .map(({ name, mark, isAdded, isLookup }) => ({
      sample: { ...sample, body: mark(body) },
      mark,
      isFreeText: kindOf(name) < FREE_TEXTS.length && !isLookup,
      isAdded,
      isLookup,
    }));
}

function looksUp(name: string, value: unknown): boolean {
  const isOwnId = /external|reference|client/i.test(name);
  const text = String(value);
  return !isOwnId && (LOOKUP_NAME.test(operationName(name)) || LOOKUP_VALUE.test(text) || startsWithDate(text));
}

/** Returns variants of the request with `${operation}` in one more of its existing fields, most likely first. */
export function furtherSpots(sample: Sample, candidate: Candidate): readonly Spot[] {
  return spotsOf(sample, candidate).filter(({ isAdded }) => !isAdded);
}
