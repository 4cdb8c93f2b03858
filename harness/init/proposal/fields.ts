/** Finds the body fields that change an operation's outcome, and an invalid value that the service refuses. */
import { withField } from "../../core/field.ts";
import { isMap, parseJson, pointerTo, stepsOf, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { freeParts } from "../../http/samples/multipart.ts";
import { type Candidate, type Leaf, leavesIn, ranked, type Sample, type Written } from "../../http/samples/sample.ts";
import { otherValueOf } from "../../model/target/payload-value.ts";
import { DECISIVE } from "../../model/text/amounts.ts";
import type { Exchange } from "../../operations/detect/client.ts";
import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import type { Draft } from "./draft.ts";
import type { Line } from "./proposal.ts";
import type { UsualWrites } from "./usual-writes.ts";

const FIELDS_MAX = 12;
/** Two requests for `outcome`, and one for `invalid`. */
export const REQUESTS_PER_FIELD = 3;

/** Returns a different, probably valid value for each field of the body. */
export function otherValues({ body }: Sample, { key, choices = {} }: Candidate): readonly Leaf[] {
  const parts = freeParts(body, key).map(({ pattern, value }) => ({ pointer: pattern, value }));
  const others = [...plainFields(body), ...parts.slice(0, FIELDS_MAX)].map(({ pointer, value }) => ({
    pointer,
    value: pointer in choices ? choices[pointer]?.find((one) => one !== value) : otherValueOf(pointer, value),
  }));
  return others.filter(({ value }) => value !== undefined);
}

/** The body fields without placeholders. Amounts and numbers come first. */
export function plainFields(body: string): readonly Leaf[] {
  const leaves = isMap(parseJson(body)) ? leavesIn(body).filter(({ value }) => !String(value).includes("${")) : [];
  return ranked(leaves, (leaf) => -2 * Number(DECISIVE.test(leaf.pointer)) - Number(isNumber(leaf))).slice(
    0,
    FIELDS_MAX,
  );
}

/**
 * Finds the fields that change the outcome. A field that the service ignores need not be in its payload fingerprint, so
 * listing it would cause a false alarm.
 */
export async function outcomeOf(
  draft: Draft,
  sample: Sample,
  candidate: Candidate,
  database: WatchedDatabase | null,
  writes: UsualWrites,
): Promise<Line<Written> & { readonly findings: readonly string[] }> {
  if (candidate.own?.["outcome"] !== undefined) return { value: {}, seen: "given", findings: [] };
  const findings: string[] = [];
  const value: Record<string, unknown> = {};
  const left: string[] = [];
  const plain = await draft.clientFor(sample).send();
  const before = await valuesAfter(plain, database);
  let body = sample.body;
  for (const { pointer, value: other } of otherValues(sample, candidate)) {
    // Keep the changes to earlier fields while trying this one, because a run also changes all fields at once.
    const changed = withField(body, pointer, other);
    const { sent, lacks } = await writes.send(draft.clientFor({ ...sample, body: changed }));
    if (lacks !== undefined) {
      left.push(`${pointer} (${JSON.stringify(other)} wrote nothing to ${lacks})`);
      continue;
    }
    const times = (values: readonly string[]): number =>
      values.filter((one) => one === String(other).toLowerCase()).length;
    const matters =
      sent.isSuccess &&
      (DECISIVE.test(pointer) ||
        times(await valuesAfter(sent, database)) > times(before) ||
        (await draft.clientFor({ ...sample, body }).send({ operation: sent.operation })).isRefusal);
    // Keeps an amount that caused a server error, because a different amount is a valid request. A different id may
    // refer to nothing.
    const isKept = sent.isError && DECISIVE.test(pointer) && typeof other === "number";
    if (sent.isError)
      findings.push(`${JSON.stringify(other)} at ${pointer} got ${sent.shown}${isKept ? ", which a run reports" : ""}`);
    if (isKept) value[pointer] = other;
    else if (matters) [value[pointer], body] = [other, changed];
    else
      left.push(
        `${pointer} (${sent.isSuccess ? "no effect was seen" : `${JSON.stringify(other)} got ${sent.answer.status}`})`,
      );
  }
  return {
    value,
    findings,
    seen: `other values that the service accepted${left.length === 0 ? "" : `. Left out: ${left.join(", ")}`}`,
  };
}

/**
 * The values in an operation's response and rows. Excludes ids, because they count up and could equal a small number by
 * chance.
 */
async function valuesAfter(
  { answer, reference }: Exchange,
  database: WatchedDatabase | null,
): Promise<readonly string[]> {
  const cells = ((await database?.rowsWith([reference])) ?? []).flatMap((row) =>
    row.cells.filter(({ column }) => column !== "id"),
  );
  const shown = leavesIn(answer.body.text).filter(({ pointer }) => pointer !== "/id");
  return [...shown.map(({ value }) => value), ...cells.map(({ text }) => text)].map((one) => String(one).toLowerCase());
}

/**
 * Finds a payload that the service refuses: a negative number or a null field. Returns an empty map if it refused none.
 */
export async function invalidOf(draft: Draft, sample: Sample): Promise<Readonly<Record<string, Line>>> {
  for (const leaf of plainFields(sample.body)) {
    const wrong = typeof leaf.value === "number" ? -1 : isNumber(leaf) ? "-1" : null;
    const body = withValue(sample.body, leaf.pointer, wrong);
    const { isRefusal, answer, shown } = await draft.clientFor({ ...sample, body }).send();
    if (!isRefusal) continue;
    const [name = ""] = stepsOf(leaf.pointer);
    return {
      invalid: { value: { [name]: valueAt(parseJson(body), pointerTo(name)) }, seen: "the service refused it" },
      invalidStatus: { value: [answer.status], seen: shown },
    };
  }
  return {};
}

function isNumber({ value }: Leaf): boolean {
  return /^-?\d+(\.\d+)?$/.test(String(value));
}
