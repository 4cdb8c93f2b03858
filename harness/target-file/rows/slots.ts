/** Finds the "slots" of a target file: the strings that contain a `${row.name}` placeholder. */
import { columnNamesIn, type Slot } from "../../model/target/rows.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { mapIn, textsIn, valueIn } from "../file-value.ts";
import type { Mistake } from "../mistake.ts";

const REQUEST = /^(?:operations\n.*\n(?:setup\n.*\n)?request|deliveries\n.*)\n(path|webhook|headers|body|form)(?:\n|$)/;
const CALLER_HEADER = /^callers\n.*\nheaders\n/;

/** `file` is the target file before validation. */
export function slotsIn(file: unknown): { readonly slots: readonly Slot[]; readonly mistakes: readonly Mistake[] } {
  const texts = textsIn(file, []).filter(({ text }) => columnNamesIn(text).length > 0);
  const found = texts.map((text) => slotOf(file, text));
  return { slots: found.filter((one) => "place" in one), mistakes: found.filter((one) => "problem" in one) };
}

/**
 * Keeps the placeholders that belong to one part of the target file. Updates the paths of those in deliveries, which
 * have been converted to operations.
 */
export function slotsOfPart(slots: readonly Slot[], { operations, deliveries, callers }: TargetFile): readonly Slot[] {
  return slots.flatMap((slot): Slot | [] => {
    const [section, name = "", key = "", ...rest] = slot.path;
    if (section === "callers") return valueIn(callers, slot.path.slice(1)) === undefined ? [] : slot;
    if ((section === "deliveries") !== (deliveries !== undefined) || !(name in operations)) return [];
    if (section !== "deliveries") return slot;
    const request = ["operations", name, "request"];
    if (key !== "webhook") return { ...slot, path: [...request, key, ...rest] };
    return { ...slot, path: [...request, "path"], text: slot.text.slice("POST ".length) };
  });
}

function slotOf(file: unknown, { path, text }: Omit<Slot, "place">): Slot | Mistake {
  const steps = path.map((step) => String(step).replaceAll("\n", " ")).join("\n");
  const found = `found \${row.${columnNamesIn(text)[0]}}`;
  if (CALLER_HEADER.test(steps)) {
    if (Object.keys(mapIn(file, ["callers"])).length === 1) return { path, text, place: "header" };
    const advice =
      "`run` would give them the same row. Keep one caller, or name the caller of each row in a column `caller`";
    return { path, problem: `${found} in one of several callers, expected it only in a single one: ${advice}` };
  }
  const [whole, key] = REQUEST.exec(steps) ?? [];
  if (whole === undefined) {
    const expected =
      "only in the path, headers, or body of an operation, its setup, or a delivery, and in a caller's headers";
    return { path, problem: `${found}, expected it ${expected}` };
  }
  if (key === "path" || key === "webhook") return { path, text, place: "path" };
  if (key === "headers") return { path, text, place: "header" };
  if (!whole.endsWith("\n")) return { path, text, place: "body" };
  const request = path.slice(0, whole.split("\n").length - 2);
  return { path, text, place: valueIn(file, [...request, "form"]) === undefined ? "value" : "field" };
}
