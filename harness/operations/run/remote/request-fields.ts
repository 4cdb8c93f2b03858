/**
 * Chooses which fields of the `--url` request to experiment with. A field's name sets its rank, and the experiment
 * decides.
 */

import { isMap, parseJson, pointerTo } from "../../../core/json.ts";
import { type Leaf, leavesOf } from "../../../core/leaves.ts";
import { withValue } from "../../../core/payload-text.ts";
import { plainText } from "../../../model/target/payload.ts";
import { otherValueOf } from "../../../model/target/payload-value.ts";
import type { Target, TargetOperation, Variation } from "../../../model/target/target.ts";
import { DECISIVE } from "../../../model/text/amounts.ts";
import { isSecretName } from "../../../model/text/secret-names.ts";
import { ID_NAME } from "../../probes/list/page.ts";

/** The name of the single operation of a `--url` run. */
export const ENDPOINT = "request";
export const MARKER = "${operation}";

/** Changing a field with such a name could affect another person or account. */
const RECIPIENT = /account|customer|user|recipient|destination|phone|mail|iban|card|\/(to|from)$/i;
const FREE_TEXT = /description|reference|memo|note|comment|label|title|subject|message|remark|external/i;
const SWITCH = /^(true|false|yes|no|on|off|)$/i;
const USUAL_TEXTS = ["/description", "/reference"];

export function operationOf({ file }: Target): TargetOperation {
  const operation = file.operations[ENDPOINT];
  if (operation === undefined) throw new Error("a target of --url has one operation");
  return operation;
}

export function withOperation(target: Target, change: Partial<TargetOperation>): Target {
  const operations = { ...target.file.operations, [ENDPOINT]: { ...operationOf(target), ...change } };
  return { ...target, file: { ...target.file, operations } };
}

export function bodyOf(target: Target): unknown {
  return parseJson(plainText(operationOf(target)));
}

export function withField(target: Target, { pointer, value }: Leaf): Target {
  return withBodyText(target, withValue(plainText(operationOf(target)), pointer, value));
}

export function withBodyText(target: Target, body: string): Target {
  const { request } = operationOf(target);
  const form = request.form && (parseJson(body) as typeof request.form);
  return withOperation(target, { request: { ...request, ...(form ? { form, body: form } : { body }) } });
}

/** The fields that an experiment may change. */
export function freeFields(target: Target): readonly Leaf[] {
  return freeIn(bodyOf(target));
}

function freeIn(fields: unknown): readonly Leaf[] {
  const namesSomething = (pointer: string): boolean =>
    ID_NAME.test(pointer) || RECIPIENT.test(pointer) || isSecretName(pointer, false);
  return (isMap(fields) ? leavesOf(fields) : []).filter(
    ({ pointer, value }) =>
      (FREE_TEXT.test(pointer) || !namesSomething(pointer)) && !/\$\{|@|:\/\//.test(String(value)),
  );
}

/**
 * Possible outcome fields, each with a changed value. Amounts and numbers come first. A low `--max-objects` allows
 * fewer.
 */
export function outcomeCandidates(target: Target, fields = freeFields(target)): readonly Leaf[] {
  const cap = target.remote?.objectsMax ?? Infinity;
  const rankOf = ({ pointer, value }: Leaf): number => 2 * Number(DECISIVE.test(pointer)) + Number(Number(value) > 0);
  return fields
    .toSorted((one, other) => rankOf(other) - rankOf(one))
    .map(({ pointer, value }) => ({ pointer, value: otherValueOf(pointer, value) }))
    .filter(({ value }) => value !== undefined)
    .slice(0, cap < 40 ? 1 : cap < 200 ? 2 : 4);
}

/**
 * Query parameters that may decide the outcome, each with a changed value. The list is empty with `--other-query` or
 * `--outcome none`, or if the contract does not compare payloads. A flag such as `dry_run=true` is never changed,
 * because any other value may turn it off.
 */
export function queryCandidates(target: Target): readonly (Leaf & { readonly query: string })[] {
  const { request, query, outcome } = operationOf(target);
  const mayChange = target.remote?.findsOutcome || Object.keys(outcome).length > 0;
  if (query !== undefined || !mayChange || target.contract.fingerprint === "none") return [];
  const given = [...new URLSearchParams(/\?(.*)/s.exec(request.path)?.[1])];
  const free = freeIn(Object.fromEntries(given.filter(([, value]) => !SWITCH.test(value))));
  return outcomeCandidates(target, free).map((field) => {
    const [name = ""] = given.find(([one]) => pointerTo(one) === field.pointer) ?? [];
    return { ...field, query: String(new URLSearchParams({ [name]: String(field.value) })) };
  });
}

/** A smaller `--max-objects` has no room for the scenarios with an invalid body. */
const INVALID_FROM_OBJECTS = 200;

/** The field with a zero or an empty text, which does no harm if the service accepts it. */
export function emptied(field: Leaf): Leaf {
  return { ...field, value: Number(field.value) > 0 ? (typeof field.value === "number" ? 0 : "0") : "" };
}

/**
 * Bodies that the service may refuse as invalid. With `--outcome`, only those fields change. No body is guessed if the
 * contract says what happens to the key of an invalid request, because the service may refuse it before it reads the key.
 */
export function invalidCandidates(target: Target): readonly Variation[] {
  const { invalid, outcome } = operationOf(target);
  if (invalid !== undefined) return [invalid];
  const { objectsMax = Infinity, findsOutcome } = target.remote ?? {};
  const { validation } = target.contract.stored;
  const isPromised = validation !== "undocumented" && validation.length === 1;
  if (isPromised || objectsMax < INVALID_FROM_OBJECTS) return [];
  const named = Array.isArray(outcome) ? outcome : Object.keys(outcome);
  return outcomeCandidates(target)
    .filter(({ pointer }) => findsOutcome || named.includes(pointer))
    .slice(0, 2)
    .map((field) => ({ raw: plainText(operationOf(withField(target, emptied(field)))) }));
}

/** Adds the settings that the experiments give if all of them succeed. No run sends more requests than this target. */
export function asIfLearned(target: Target): Target {
  const [invalid] = invalidCandidates(target);
  const outcome = target.remote?.findsOutcome && outcomeCandidates(target).map(({ pointer }) => pointer);
  const query = queryCandidates(target)[0]?.query;
  return withOperation(target, { ...(outcome && { outcome }), ...(invalid && { invalid }), ...(query && { query }) });
}

/**
 * Pointers to fields that could carry the marker, most likely first. `row` is the list row of a plain request, if
 * found.
 */
export function markerCandidates(target: Target, row: unknown): readonly string[] {
  const body = bodyOf(target);
  if (!isMap(body)) return [];
  const shown = leavesOf(row).map(({ value }) => value);
  const own = freeFields(target)
    .filter(({ pointer, value }) => typeof value === "string" && Number.isNaN(Number(value)) && !DECISIVE.test(pointer))
    // Prefer long texts, because a short one is often a fixed code.
    .sort((one, other) => String(other.value).length - String(one.value).length)
    .flatMap(({ pointer, value }) => (row === undefined || shown.includes(value) ? pointer : []));
  const fields = isMap(row) ? [row, ...Object.values(row).filter(isMap)].flatMap((one) => Object.entries(one)) : [];
  const empty = fields.flatMap(([name, value]) => ((value ?? "") === "" && !(name in body) ? pointerTo(name) : []));
  const maps = fields
    .filter(([name, value]) => /^meta/i.test(name) && isMap(value ?? {}) && isMap(name in body ? body[name] : {}))
    .map(([name]) => `${pointerTo(name)}/idemproof`);
  const named = [...own, ...empty].filter((pointer) => FREE_TEXT.test(pointer));
  const usual = USUAL_TEXTS.filter((pointer) => !(pointer.slice(1) in body));
  return [...new Set([...named, ...maps, ...own, ...empty.filter((one) => !/_at$|At$/.test(one)), ...usual])];
}
