/** Validates `outcome`. Each entry must name a body field for which Idemproof has a second valid value to send. */
import { fieldIn, isPattern } from "../../core/field.ts";
import { isMap, pointerTo } from "../../core/json.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { otherValueOf } from "../../model/target/payload-value.ts";
import { field } from "../../model/target/schema-text.ts";
import { type Json, listIn, mapIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";
import { bodyOf, bodyText } from "../request-body.ts";

export function outcomeRules(operation: Json): readonly Mistake[] {
  return [...listedFields(operation), ...fieldsWithValues(operation)];
}

/** Checks the list form, `outcome: [/amount]`, in which Idemproof generates the other value. */
function listedFields(operation: Json): readonly Mistake[] {
  const body = bodyOf(operation);
  return listIn(operation, ["outcome"]).flatMap((pointer, index) => {
    if (!isField(pointer)) return [];
    const path = ["outcome", index];
    const value = fieldIn(bodyText(operation), pointer);
    if (value === undefined) return [{ path, problem: unknownField(body, pointer) }];
    if (otherValueOf(pointer, value) !== undefined) return [];
    const expected = `another valid value for it: \`outcome\` as a map such as { ${pointer}: … }`;
    return [{ path, problem: `found ${pointer}, which is ${kindOf(value)}, expected ${expected}` }];
  });
}

/** Checks the map form, `outcome: { /amount: 2999 }`. */
function fieldsWithValues(operation: Json): readonly Mistake[] {
  const body = bodyOf(operation);
  return Object.entries(mapIn(operation, ["outcome"])).flatMap(([pointer, other]) => {
    if (!isField(pointer)) return [];
    const path = ["outcome", pointer];
    const value = fieldIn(bodyText(operation), pointer);
    if (value === undefined) return [{ path, isName: true, problem: unknownField(body, pointer) }];
    if (JSON.stringify(isPattern(pointer) ? String(other) : other) !== JSON.stringify(value)) return [];
    return [{ path, problem: "found the value of request.body, expected another valid value" }];
  });
}

function isField(value: unknown): value is string {
  return field.safeParse(value).success;
}

function unknownField(body: Json | undefined, pointer: string): string {
  if (isPattern(pointer)) return `found ${pointer}, expected a pattern that matches request.body`;
  const problem = `found ${pointer}, expected a field of request.body`;
  if (body === undefined)
    return `${problem}, which is not a JSON object: name a field of other text by a pattern such as <amount>(.*?)</amount>`;
  return `${problem}${suggestion(pointer, Object.keys(body).map(pointerTo))}`;
}

function kindOf(value: unknown): string {
  if (value === null) return "null";
  if (Array.isArray(value)) return "a list";
  return isMap(value) ? "a map" : "text";
}
