/** Finds the response field that a `setup` step must pass to the request, by trying the fields in turn. */
import { Failure } from "../../core/fail.ts";
import { fieldText } from "../../core/field.ts";
import { mapValues } from "../../core/map-values.ts";
import { leavesIn, nameAt, operationName, ranked, type Sample, type Written } from "../../http/samples/sample.ts";
import { isDateOrTime } from "../../model/text/dates.ts";
import type { Client } from "../../operations/detect/client.ts";
import { mapIn } from "../../target-file/file-value.ts";

const MAKERS_MAX = 3;
const VALUES_MAX = 4;
/** The maximum number of times that the request is sent with its setup. */
export const VALUE_TRIES_MAX = MAKERS_MAX * (VALUES_MAX + 3);
const WHOLE_BODY = "^(.*)$";
const ID = /(^|-)(id|uuid|sid)$/;

/** Yields variants of the sample whose setup steps read a different `value`. `open` creates a client for a sample. */
export async function* withOtherValues(
  first: Sample,
  open: (sample: Sample) => Promise<Client>,
): AsyncGenerator<Sample> {
  let sample = first;
  const steps = (): Written => ({ ...sample.setup, ...sample.ownSetup });
  const pathOf = (name: string): unknown => mapIn(steps(), [name, "request"])["path"];
  const giving = Object.keys(steps()).filter((name) => "value" in mapIn(steps(), [name]));
  // Steps with the same path, such as those for the two accounts of a transfer, use the same pointer.
  for (const path of [...new Set(giving.map(pathOf))].slice(0, MAKERS_MAX)) {
    const names = giving.filter((name) => pathOf(name) === path);
    const [name = ""] = names;
    const present = String(mapIn(steps(), [name])["value"]);
    const pointers = await valuesOf(name, steps(), open);
    const others = pointers.filter((pointer) => pointer !== present).slice(0, VALUES_MAX);
    for (const pointer of others) yield withPointer(sample, names, pointer);
    // If the current pointer is not among the candidates, continue with the best candidate, because later steps may
    // need its value.
    if (!pointers.includes(present) && others[0] !== undefined) sample = withPointer(sample, names, others[0]);
  }
}

/** The JSON pointers at which two responses to the step differ, most likely first. */
async function valuesOf(
  name: string,
  steps: Written,
  open: (sample: Sample) => Promise<Client>,
): Promise<readonly string[]> {
  const before = Object.entries(steps).slice(0, Object.keys(steps).indexOf(name));
  const ownSetup = { ...Object.fromEntries(before), [name]: { ...mapIn(steps, [name]), value: WHOLE_BODY } };
  try {
    const client = await open({ method: "POST", path: `/\${${name}}`, headers: {}, body: "{}", ownSetup });
    await client.trySetup();
    const response = async (): Promise<string> => String((await client.prepare()).marks[name]);
    const [one, other] = [await response(), await response()];
    const pointers = leavesIn(one)
      .filter(
        ({ pointer, value }) => String(value) !== fieldText(other, pointer) && value && !isDateOrTime(String(value)),
      )
      .map(({ pointer }) => pointer);
    return ranked(pointers, (pointer) => Number(!ID.test(operationName(nameAt(pointer)))));
  } catch (error) {
    // The step itself was refused. That is reported when `init` tries the operation.
    if (error instanceof Failure && error.code !== "target-lost") return [];
    throw error;
  }
}

function withPointer(sample: Sample, names: readonly string[], value: string): Sample {
  const changed = (steps: Written): Written =>
    mapValues(steps, (step, name) => (names.includes(name) ? { ...mapIn(step, []), value } : step));
  const { setup, ownSetup } = sample;
  return { ...sample, ...(setup && { setup: changed(setup) }), ...(ownSetup && { ownSetup: changed(ownSetup) }) };
}
