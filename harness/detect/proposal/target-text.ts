/** Writes a proposal as a target file, with a comment for each line that was seen and not given. */
import { stringify } from "yaml";
import { oneLine } from "../client.ts";
import { isMap, type Written, writtenRequest } from "../sample.ts";
import type { Given, Line, Proposal, ProposedOperation } from "./proposal.ts";

const HEAD = "Written by `idemproof init`. Comments show what was seen. Correct what is wrong.";
/** A longer map gets a line for each of its keys. */
const VALUE_CHARACTERS_MAX = 100;

export function targetText({ name, place, caller }: Given, proposal: Proposal): string {
  const { operations, effects, records, notes } = proposal;
  const setup = Object.assign({}, ...operations.map(({ sample }) => sample.setup));
  const names = uniqueNames(operations);
  return [
    ...[HEAD, ...notes].map(comment),
    ...entries({ name, ...place }),
    `callers: ${comment("${env:NAME} keeps a secret out of this file")}`,
    ...indented(entries({ caller: { ...caller, ...(Object.keys(setup).length > 0 && { setup }) } })),
    ...below(
      "operations",
      operations.flatMap((operation, index) => below(names[index] ?? "", operationLines(operation))),
    ),
    ...below("contract", contractLines(proposal)),
    ...commented("effects", effects),
    ...commented("records", records),
    "",
  ].join("\n");
}

function uniqueNames(operations: readonly ProposedOperation[]): readonly string[] {
  const names = new Set<string>();
  for (const { name } of operations) {
    let unique = name;
    for (let number = 2; names.has(unique); number += 1) unique = `${name}-${number}`;
    names.add(unique);
  }
  return [...names];
}

function operationLines({ sample, lines }: ProposedOperation): readonly string[] {
  return [
    ...below("request", entries(writtenRequest(sample))),
    ...Object.entries(lines).flatMap(([name, line]) => commented(name, line)),
  ];
}

function contractLines({ key, contract }: Proposal): readonly string[] {
  const lines = [`extends: strict ${comment("the lines below replace its promises")}`];
  for (const line of [{ ...key, promise: "key.placement" }, ...contract]) {
    const [group = "", name] = line.promise.split(".");
    if (name !== undefined && !lines.includes(`${group}:`)) lines.push(`${group}:`);
    lines.push(...(name === undefined ? commented(group, line) : indented(commented(name, line))));
  }
  return lines;
}

function commented(name: string, { value, seen, isOff }: Line): readonly string[] {
  if (isOff) return [`# ${name}: ${inline(value)} ${comment(seen)}`];
  const [first, ...rest] = entries({ [name]: value });
  return [`${first} ${comment(seen)}`, ...rest];
}

function entries(map: Written): readonly string[] {
  return Object.entries(map).flatMap(([name, value]) => {
    const text = inline(value);
    return isMap(value) && text.length > VALUE_CHARACTERS_MAX
      ? below(name, entries(value))
      : [`${inline(name)}: ${text}`];
  });
}

function below(name: string, lines: readonly string[]): readonly string[] {
  return [`${inline(name)}:`, ...indented(lines)];
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}

/** A value on one line, where a comment can follow it. JSON is YAML too, and can escape every character. */
function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (isMap(value)) {
    const pairs = Object.entries(value).map(([name, one]) => `${inline(name)}: ${inline(one)}`);
    return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
  }
  if (typeof value === "string" && /^[a-z/][\w ./-]*$/i.test(value))
    return stringify(value, { lineWidth: 0 }).trimEnd();
  return JSON.stringify(value).replaceAll(
    /[\u007f-\u00a0\u2028\u2029\ufeff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function comment(text: string): string {
  return `# ${oneLine(text)}`;
}
