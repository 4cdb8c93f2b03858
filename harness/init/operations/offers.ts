/** Selects the OpenAPI operations that `init` offers to test, and looks up the operations that the user names. */

import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { shellWord } from "../../core/shell-word.ts";
import { type KeyPlace, PATH_PLACE, placeInWords, USUAL_PLACE } from "../../http/samples/key-place.ts";
import { endsWithRoute, looksScheduled, segmentsOf } from "../../http/samples/route-words.ts";
import { ranked } from "../../http/samples/sample.ts";
import { oneLine } from "../../http/shown-response.ts";
import type { Dialog } from "../dialog.ts";
import { isAboutAccounts } from "../openapi/accounts.ts";
import { isDestructive } from "../openapi/meaning.ts";
import { lineOf, type Write } from "../openapi/operations.ts";
import type { InitChoices } from "./choices.ts";

export interface Offer {
  readonly write: Write;
  readonly key: KeyPlace;
  readonly isGuess: boolean;
  /** The path as the user gave it, with its parameters filled in. */
  readonly path?: string;
}

/**
 * Finds the operation that `--request` names. The path may be written as in the document, with parameter values, or
 * with a different prefix.
 */
export function named(
  { method, path }: InitChoices["requests"][number],
  writes: readonly Write[],
  key: KeyPlace | null,
): Offer {
  const fitting = writes.filter((one) => one.method === method && endsWithRoute(path, one.ownPath));
  const [write] = ranked(fitting, ({ ownPath }) => ownPath.split("{").length - 10 * segmentsOf(ownPath).length);
  if (write === undefined) {
    const line = `${method} ${path}`;
    throw new Failure(
      "usage",
      oneLine(
        `--request: found ${line}, expected an operation of the document that writes${suggestion(line, writes.map(lineOf))}`,
      ),
    );
  }
  const isOwn = !/(?<!\$)\{/.test(path) && path !== write.path;
  const place = path.includes("${key}") ? PATH_PLACE : (write.key ?? USUAL_PLACE);
  return { write, key: key ?? place, isGuess: false, ...(isOwn && { path }) };
}

/**
 * With `needsItems`, offers PUT operations if there is no POST, because a PUT can be the `setup` of a scheduled
 * program.
 */
export function offered(
  writes: readonly Write[],
  given: KeyPlace | null,
  mayGuess: boolean,
  needsItems = false,
): readonly Offer[] {
  const declared = writes.flatMap((write) =>
    write.key === null ? [] : [{ write, key: given ?? write.key, isGuess: write.isInProse }],
  );
  if (declared.some(({ write }) => !isDestructive(write)) || !mayGuess) return declared;
  const isPost = (write: Write): boolean => write.method === "POST" && !isAboutAccounts(write);
  const takesPuts = needsItems && !writes.some(isPost);
  return writes
    .filter((write) => isPost(write) || write.key !== null || (takesPuts && write.method === "PUT"))
    .map((write) => ({ write, key: given ?? write.key ?? USUAL_PLACE, isGuess: true }));
}

/** Adds routes that look like scheduled runs. A document may have them beside its operations with keys. */
export function withScheduled(offers: readonly Offer[], writes: readonly Write[]): readonly Offer[] {
  const key = offers[0]?.key ?? USUAL_PLACE;
  const more = writes
    .filter((write) => write.method === "POST" && write.type === null && looksScheduled(write.path))
    .filter((write) => !offers.some((offer) => offer.write === write));
  return [...offers, ...more.map((write) => ({ write, key, isGuess: true }))];
}

/**
 * Prints all offers, and proposes those with the most common key location, because a target file has only one contract.
 */
export async function choose(offers: readonly Offer[], most: number, dialog: Dialog): Promise<readonly Offer[]> {
  const isUpload = ({ write }: Offer): boolean => write.type?.startsWith("multipart/") ?? false;
  const isKnown = offers.every(({ isGuess, write }) => !isGuess || write.isInProse);
  if (offers.length > 0) process.stderr.write(isKnown ? "operations that take a key:\n" : "operations to try:\n");
  for (const [index, offer] of offers.entries()) {
    const { write, key, isGuess } = offer;
    const remarks = [
      (!isGuess || write.isInProse) && placeInWords(key),
      isUpload(offer)
        ? "an upload"
        : isDestructive(write)
          ? "destructive: sent only if you choose it"
          : write.isInProse && "named only in its description",
    ].filter(Boolean);
    const text = remarks.length === 0 ? lineOf(write) : `${lineOf(write)} (${remarks.join(", ")})`;
    process.stderr.write(`${String(index + 1).padStart(4)}  ${oneLine(text)}\n`);
  }
  const possible = offers.filter((offer) => !isUpload(offer) && !isDestructive(offer.write));
  const groups = possible.map(({ key }) => possible.filter((one) => placeInWords(one.key) === placeInWords(key)));
  const [largest] = ranked(groups, (group) => -group.length);
  return largest === undefined ? [] : dialog.choose(offers, largest.slice(0, most));
}

export function whyNone(writes: readonly Write[], offers: readonly Offer[], hint: string | null): string {
  const first = writes.find((write) => !isDestructive(write)) ?? writes[0];
  if (first === undefined)
    return "found no POST, PUT, PATCH, or DELETE below `paths`. Operations that only read need no key";
  const destructive = offers.find(({ write }) => isDestructive(write));
  if (destructive !== undefined)
    return `only destructive operations take a key, and init sends none unless you name it: add --request ${shellWord(lineOf(destructive.write))}`;
  if (offers.length > 0)
    return "only uploads take a key, and init cannot make their bodies: write the target file by hand";
  const found = `found ${counted(writes.length, "operation that writes", "operations that write")}, and no idempotency key in a header, a field of a body, or a description`;
  const but =
    hint === null ? "Some APIs name their key only in their guides" : `The API may take a key all the same: ${hint}`;
  return `${found}. ${but}. Name it with --key-header Idempotency-Key or --key-field /name, and an operation with --request ${shellWord(lineOf(first))}`;
}
