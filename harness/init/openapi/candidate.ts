/**
 * Turns an OpenAPI operation into requests to try. Fills in the parameters, and adds setup steps that create the
 * resources they refer to.
 */
import { parseJson, pointerTo, valueAt } from "../../core/json.ts";
import type { KeyPlace } from "../../http/samples/key-place.ts";
import { type Candidate, distinct, operationName } from "../../http/samples/sample.ts";
import { withoutKey } from "../../operations/detect/given-request.ts";
import { mapOf } from "../../service/openapi/document.ts";
import { ENTRY, fieldsOf, isText, keyword } from "../../service/openapi/schema.ts";
import { bodiesOf, choicesOf } from "./bodies.ts";
import { lineOf, successOf, type Write } from "./operations.ts";
import { requestFor } from "./request.ts";
import { withSetup } from "./setup-plan.ts";

/** Indexes of the three bodies to try for a `setup` step: its example, its required fields, and all its fields. */
const TURNS = [0, 1, 2];
const PREPARED_MAX = 6;

/**
 * `writes` lists the document's writing operations, which may create the resources that `write` needs. With
 * `mayInvent`, any remaining path parameter gets an example value, which may be the id of a real resource.
 */
export function candidateOf(write: Write, place: KeyPlace, writes: readonly Write[], mayInvent = true): Candidate {
  const all = bodiesOf(write);
  const key = inExample(place, all[0] ?? "");
  const plainWith = (body: string) => withoutKey(requestFor(write, body, new Map(), mayInvent), key);
  const plain = all.map(plainWith);
  const prepared = TURNS.flatMap((turn) =>
    plain.flatMap(({ body }) => withSetup(write, body, { writes, turn, mayInvent }) ?? []),
  );
  const [first = plainWith(""), ...others] = [...distinct(prepared).slice(0, PREPARED_MAX), ...plain];
  const fields = fieldsOf(write.media["schema"]);
  const texts = fieldsOf(write.media["schema"], 1).filter(
    (field) => isText(field) && ["enum", "format", "readOnly"].every((name) => !keyword(field, name)),
  );
  return {
    line: lineOf(write),
    name: operationName(nameOf(write)),
    key,
    samples: [first, ...others],
    success: successOf(write).status,
    choices: choicesOf(fields),
    spareTexts: texts.map(({ pointer }) => pointer),
  };
}

/** The operation's name, without the path and method that FastAPI appends to the handler's name. */
function nameOf({ operation, path, ownPath, method }: Write): string {
  const id = String(operation["operationId"] ?? path);
  const suffix = new RegExp(
    `(_api)?${ownPath.replace(/^\/api\b/, "").replaceAll(/\W/g, "_")}_${method.toLowerCase()}$`,
  );
  return id.replace(suffix, "") || id;
}

/** For a key inside a map, replaces the placeholder in its pointer with the entry name from the example. */
function inExample(place: KeyPlace, body: string): KeyPlace {
  if (!("body" in place)) return place;
  const [map = "", rest] = place.body.split(`/${ENTRY}`);
  const [name = ENTRY] = Object.keys(mapOf(valueAt(parseJson(body), map)));
  return rest === undefined ? place : { body: `${map}${pointerTo(name)}${rest}` };
}
