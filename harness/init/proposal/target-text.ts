/** Writes a proposal as a target file. Each line that `init` observed, and the user did not give, gets a comment. */
import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { shortHash } from "../../core/short-hash.ts";
import type { KeyPlace } from "../../http/samples/key-place.ts";
import { ranked, type Written, writtenRequest } from "../../http/samples/sample.ts";
import { UNSEEN } from "../../operations/detect/promises/observation.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { leftOutNote } from "./left-out.ts";
import { completedText } from "./partial-text.ts";
import { placeLines } from "./place-lines.ts";
import { callersOf, type Given, isOn, type KeylessOperation, type LeftOut, type Proposal } from "./proposal.ts";
import { tableComments, tableLines } from "./table-lines.ts";
import { below, comment, commented, entries, indented } from "./yaml-lines.ts";

const HEAD = "Written by `idemproof init`. Comments show what was seen. Correct what is wrong.";
const FOOT = "What else `idemproof init` saw:";
/** Matches the header or footer comment that an earlier `init` wrote, up to the next empty line. */
const EARLIER = /^# (Written by|Draft( \w+)? of|What else) `idemproof init`.*\n(#.*\n)*\n?/gm;
const DRAFT = /^# Draft (\w+) of `idemproof init`.*\n/;

export type Operation = Pick<KeylessOperation, "name" | "sample" | "command" | "whyOff"> &
  Partial<Pick<KeylessOperation, "lines">>;

/**
 * Returns the text of the target file. `own` is the text of the user's partial file, into which the proposal is merged.
 */
export function targetText(given: Given, proposal: Proposal, own = ""): string {
  const { operations, keyless, findings, notes } = proposal;
  const hasKeys = operations.length > 0;
  const groundTruth = (["effects", "records"] as const).filter((name) => hasKeys && given.own?.[name] === undefined);
  const linesOf = (isOff: boolean): readonly string[] =>
    groundTruth.flatMap((name) => {
      const line = proposal[name];
      return line !== undefined && (line.isOff ?? false) === isOff ? commented(name, line) : [];
    });
  const body = [
    ...requestLines(given, [...operations, ...ranked(keyless, (one) => Number(!isOn(one)))]),
    ...(proposal.deliveries?.length ? below("deliveries", proposal.deliveries) : []),
    ...untestedLines(proposal.untested),
    ...(hasKeys ? below("contract", contractLines(given, proposal)) : []),
    ...linesOf(false),
    ...(proposal.totals ? commented("totals", proposal.totals) : []),
    ...tableLines(given, proposal.tables),
  ];
  const foot = [...linesOf(true), ...tableComments(proposal.tables), ...leftOutLines(proposal.leftOut)];
  const inFoot = proposal.leftOut.map(leftOutNote);
  const head = [HEAD, ...findings.map(({ text }) => `FOUND ${text}`), ...notes.filter((one) => !inFoot.includes(one))];
  return `${lined(head.map(comment))}\n${completed(own, body)}${footText(foot)}`;
}

/**
 * Writes only what the user gave, because a later `init` treats every line as the user's. `key` is null if its location
 * is unknown.
 */
export function draftText(
  given: Given,
  operations: readonly Operation[],
  key: KeyPlace | null,
  notes: readonly string[],
  own = "",
  leftOut: readonly LeftOut[] = [],
): string {
  const contract =
    key === null ? [] : below("contract", entries({ extends: profileOf(given), key: { placement: key } }));
  const text = `${lined(notes.map(comment))}\n${completed(own, [...requestLines(given, operations, !given.journeys), ...contract])}${footText(leftOutLines(leftOut))}`;
  // Omit the checksum if the file has lines from the user, so that it is never overwritten as an unedited draft.
  return `# Draft${own === "" ? ` ${shortHash(text)}` : ""} of \`idemproof init\`. Give this file to \`idemproof init\` to complete it.\n${text}`;
}

/** A target file for webhooks. `deliveries` has the YAML lines of the deliveries. */
export function deliveriesText(
  given: Given,
  deliveries: readonly string[],
  notes: readonly string[],
  own = "",
  leftOut: readonly LeftOut[] = [],
  untested: readonly string[] = [],
): string {
  const body = [
    ...requestLines(given, []),
    ...below("deliveries", deliveries),
    ...untestedLines(untested),
    ...tableLines(given, {}),
  ];
  return `${lined([HEAD, ...notes].map(comment))}\n${completed(own, body)}${footText(leftOutLines(leftOut))}`;
}

/** Returns a target file whose only operations are the commands in the user's partial file `own`. */
export function commandsText(given: Given, notes: readonly string[], own = ""): string {
  return `${lined([HEAD, ...notes].map(comment))}\n${completed(own, [...requestLines(given, []), ...tableLines(given, {})])}`;
}

/**
 * Returns a target file with journeys. `on` names the database to watch if a run cannot find it. The user's text `own`
 * is returned unchanged if it is already complete.
 */
export function journeysText(
  given: Given,
  notes: readonly string[],
  { on, untested }: { readonly on: string | undefined; readonly untested: readonly string[] },
  own = "",
): string {
  const isWhole = own !== "" && !isDraft(own) && valueIn(given.own, ["start", "ready"]) !== undefined;
  const routes = new Set([valueIn(given.own, ["untested"]) ?? [], untested].flat().map(String));
  const body = [
    ...requestLines(given, []),
    ...untestedLines([...routes]),
    ...(isWhole ? [] : tableLines(given, on === undefined ? {} : { on })),
  ];
  if (!isWhole) return `${lined([HEAD, ...notes].map(comment))}\n${completed(own, body)}`;
  const text = completedText(own, lined(body));
  return isDeepStrictEqual(parse(text, { merge: true }), parse(own, { merge: true })) ? own : text;
}

export function isDraft(text: string): boolean {
  return /^# Draft( \w+)? of `idemproof init`/m.test(text);
}

/** Whether the draft still matches its checksum, and so contains no work of the user. */
export function isUneditedDraft(text: string): boolean {
  return DRAFT.exec(text)?.[1] === shortHash(text.replace(DRAFT, ""));
}

function footText(lines: readonly string[]): string {
  return lines.length === 0 ? "" : `\n${lined([comment(FOOT), ...lines])}`;
}

function untestedLines(routes: readonly string[] = []): readonly string[] {
  return routes.length === 0 ? [] : commented("untested", { value: routes, seen: "every report names these routes" });
}

function leftOutLines(all: readonly LeftOut[]): readonly string[] {
  return all.flatMap(({ line, why, draft }) => {
    const [key, lines] =
      draft === undefined
        ? ["", []]
        : "delivery" in draft
          ? ["deliveries", draft.delivery]
          : ["operations", namedLines(draft.name, draft)];
    return [comment(leftOutNote({ line, why })), ...(key === "" ? [] : below(key, lines)).map((one) => `#   ${one}`)];
  });
}

function lined(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}

function completed(own: string, lines: readonly string[]): string {
  return own === "" ? lined(lines) : completedText(own.replaceAll("\r\n", "\n").replaceAll(EARLIER, ""), lined(lines));
}

function requestLines(given: Given, operations: readonly Operation[], keepsCaller = false): readonly string[] {
  const names = uniqueNames(operations);
  const setup: Written = Object.assign({}, ...operations.map(({ sample }) => sample.setup));
  const callers = callersOf(given, setup);
  const all = operations.flatMap((operation, index) => namedLines(names[index] ?? "", operation));
  return [
    ...entries({ name: given.name }),
    ...placeLines(given),
    ...(Object.keys(given.journeys ?? {}).length > 0 ? below("journeys", entries(given.journeys ?? {})) : []),
    // A draft keeps an empty `callers`, because adding credentials is the usual fix.
    ...(keepsCaller || !isDeepStrictEqual(callers, { caller: {} }) ? below("callers", entries(callers)) : []),
    ...(all.length === 0
      ? []
      : operations.some((one) => one.whyOff === undefined) || keepsCaller
        ? below("operations", all)
        : all),
  ];
}

function uniqueNames(operations: readonly Operation[]): readonly string[] {
  const names = new Set<string>();
  for (const { name } of operations) {
    let unique = name;
    for (let number = 2; names.has(unique); number += 1) unique = `${name}-${number}`;
    names.add(unique);
  }
  return [...names];
}

function namedLines(name: string, operation: Operation): readonly string[] {
  const lines = below(name, operationLines(operation));
  return operation.whyOff === undefined ? lines : lines.map((line) => `# ${line}`);
}

function operationLines({ sample, command, lines }: Operation): readonly string[] {
  const said = Object.entries(lines ?? {}).filter(([, line]) => !line.isOmitted);
  return [
    ...(sample.ownSetup === undefined ? [] : below("setup", entries(sample.ownSetup))),
    ...(command === undefined ? below("request", entries(writtenRequest(sample))) : entries({ command })),
    ...said.flatMap(([name, line]) => commented(name, line)),
  ];
}

function profileOf({ own }: Given): unknown {
  return valueIn(own, ["contract", "extends"]) ?? "neutral";
}

/** If the user chose a contract profile, keeps its promises and does not replace them with observations. */
function contractLines(given: Given, { key, contract }: Proposal): readonly string[] {
  const profile = profileOf(given);
  const unseen = key.isOff ? commented("key", { ...key, value: { placement: key.value } }) : null;
  if (profile !== "neutral")
    return [...entries({ extends: profile }), ...(unseen ?? below("key", commented("placement", key)))];
  const lines = [`extends: neutral ${comment("no harm, and the promises below")}`, ...(unseen ?? [])];
  const seen = contract.filter(
    ({ promise, value, actual }) => actual !== undefined || !isDeepStrictEqual(value, UNSEEN[promise]),
  );
  for (const line of [...(unseen ? [] : [{ ...key, promise: "key.placement" }]), ...seen]) {
    const [group = "", name] = line.promise.split(".");
    // Write only a comment if no replay was observed. The `neutral` contract reports that case without this setting.
    if (line.promise === "replay.body" && line.value === UNSEEN["replay.body"]) {
      lines.push(comment(line.seen));
      continue;
    }
    if (name !== undefined && !lines.includes(`${group}:`)) lines.push(`${group}:`);
    lines.push(...(name === undefined ? commented(group, line) : indented(commented(name, line))));
  }
  return lines;
}
