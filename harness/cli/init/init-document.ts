/** Chooses the operations of an OpenAPI document for `init`, and says why the others are not chosen. */
import { counted } from "../../core/counted.ts";
import { Failure } from "../../core/fail.ts";
import { oneLine } from "../../detect/client.ts";
import { callerHeaders, withBody, withoutKey } from "../../detect/given-request.ts";
import { type KeyPlace, placeInWords, USUAL_PLACE } from "../../detect/key-place.ts";
import { candidateOf } from "../../detect/openapi/candidate.ts";
import { mapOf, readDocument } from "../../detect/openapi/document.ts";
import { hintAtKeys, lineOf, type Write, writesOf } from "../../detect/openapi/operations.ts";
import { type Credentials, credentialsOf } from "../../detect/openapi/security.ts";
import { needlessByMethod } from "../../detect/proposal/key-need.ts";
import { type Candidate, ranked, type Sample, type Written } from "../../detect/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import { suggestion } from "../../target-file/nearest-name.ts";
import type { Dialog } from "./init-dialog.ts";
import type { InitOptions } from "./init-options.ts";
import type { InitSource, Wishes } from "./init-wishes.ts";

/** Each operation that is tried costs about 70 requests, and makes a run longer. */
const TRIED_MAX = 8;
const LISTED_MAX = 8;

interface Offer {
  readonly write: Write;
  readonly key: KeyPlace;
  readonly isGuess: boolean;
  /** The user's own path, with values for its parameters. */
  readonly path?: string;
}

export async function fromDocument(
  file: string,
  wishes: Wishes,
  { start, url }: InitOptions,
  dialog: Dialog,
): Promise<InitSource> {
  const { root, unread } = await readDocument(file);
  // Every request begins with the path of `--url`.
  const hasBase = url?.some((one) => /\/\/[^/]+\/[^?#]/.test(one));
  const writes = writesOf(root).map((write) => (hasBase ? { ...write, path: write.ownPath } : write));
  const isTried = start !== undefined || url !== undefined;
  const hint = hintAtKeys(root, writes);
  const notes = [
    ...listed("references that were not followed", unread),
    ...listed(
      "these need no key, because PUT and DELETE are idempotent",
      writes.filter(({ key, method }) => key === null && needlessByMethod(method)).map(lineOf),
    ),
  ];
  // A service that init starts has a database of its own, so a wrong guess does no harm.
  const mayGuess = start !== undefined || wishes.key !== null || (isTried && hint !== null);
  const isNamed = wishes.requests.length > 0;
  const offers = isNamed
    ? wishes.requests.map((request) => named(request, writes, wishes.key))
    : offered(writes, wishes.key, mayGuess);
  const chosen = isNamed
    ? offers
    : await choose(offers, wishes.body !== null ? 1 : isTried ? TRIED_MAX : offers.length, dialog);
  const [first] = chosen;
  if (first === undefined)
    throw new Failure("usage", [`${file}: ${whyNone(writes, offers, hint)}`, ...notes].map(oneLine).join("\n  "));
  const places = new Set(chosen.map(({ key }) => placeInWords(key)));
  if (places.size > 1)
    throw new Failure(
      "usage",
      oneLine(`found keys in ${[...places].join(" and ")}, expected one place for one file: write a file for each`),
    );
  const candidates: Candidate[] = [];
  for (const offer of chosen) {
    const candidate = candidateFor(offer, writes, wishes);
    candidates.push(wishes.body === null && chosen.length <= TRIED_MAX ? await dialog.body(candidate) : candidate);
  }
  const others = offers.filter((offer) => !chosen.includes(offer)).map(({ write }) => lineOf(write));
  return {
    candidates,
    caller: callerOf(credentialsOf(root, first.write), callerHeaders(wishes.headers, first.key), isTried),
    origin: null,
    notes: [...notes, ...listed("not in this file (choose with --request)", others)],
  };
}

function listed(title: string, items: readonly string[]): readonly string[] {
  const more = items.length > LISTED_MAX ? `, and ${items.length - LISTED_MAX} more` : "";
  return items.length === 0 ? [] : [`${title}: ${items.slice(0, LISTED_MAX).join(", ")}${more}`];
}

/** The operation that `--request` names: as the document writes it, with values, or with less or more before its path. */
function named({ method, path }: Wishes["requests"][number], writes: readonly Write[], key: KeyPlace | null): Offer {
  const stepsOf = (text: string): readonly string[] => text.replace(/\?.*/, "").split("/").filter(Boolean).reverse();
  const given = stepsOf(path);
  const fitting = writes.filter(
    (one) =>
      one.method === method &&
      stepsOf(one.ownPath).every(
        (step, index) => step === given[index] || (step.includes("{") && index < given.length),
      ),
  );
  const [write] = ranked(fitting, ({ ownPath }) => ownPath.split("{").length - 10 * stepsOf(ownPath).length);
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
  return { write, key: key ?? write.key ?? USUAL_PLACE, isGuess: false, ...(isOwn && { path }) };
}

function offered(writes: readonly Write[], given: KeyPlace | null, mayGuess: boolean): readonly Offer[] {
  const declared = writes.flatMap((write) =>
    write.key === null ? [] : [{ write, key: given ?? write.key, isGuess: write.isInProse }],
  );
  if (declared.length > 0 || !mayGuess) return declared;
  return writes
    .filter(({ method }) => method === "POST")
    .map((write) => ({ write, key: given ?? USUAL_PLACE, isGuess: true }));
}

/** Prints all, and proposes those with the commonest place of the key: a file has one contract. */
async function choose(offers: readonly Offer[], most: number, dialog: Dialog): Promise<readonly Offer[]> {
  const isUpload = ({ write }: Offer): boolean => write.type?.startsWith("multipart/") ?? false;
  if (offers.length > 0) process.stderr.write("operations that take a key:\n");
  for (const [index, offer] of offers.entries()) {
    const { write, key, isGuess } = offer;
    const remark = isUpload(offer)
      ? ", an upload"
      : write.isInProse
        ? ", named only in its description"
        : isGuess
          ? ", a guess"
          : "";
    process.stderr.write(
      `${String(index + 1).padStart(4)}  ${oneLine(`${lineOf(write)} (${placeInWords(key)}${remark})`)}\n`,
    );
  }
  const possible = offers.filter((offer) => !isUpload(offer));
  const groups = possible.map(({ key }) => possible.filter((one) => placeInWords(one.key) === placeInWords(key)));
  const [largest] = ranked(groups, (group) => -group.length);
  return largest === undefined ? [] : dialog.choose(offers, largest.slice(0, most));
}

function whyNone(writes: readonly Write[], offers: readonly Offer[], hint: string | null): string {
  const [first] = writes;
  if (first === undefined)
    return "found no POST, PUT, PATCH, or DELETE below `paths`. Operations that only read need no key";
  if (offers.length > 0)
    return "only uploads take a key, and init cannot make their bodies: write the target file by hand";
  const found = `found ${counted(writes.length, "operation that writes", "operations that write")}, and no idempotency key in a header, a field of a body, or a description`;
  const but =
    hint === null ? "Some APIs name their key only in their guides" : `The API may take a key all the same: ${hint}`;
  return `${found}. ${but}. Name it with --key-header Idempotency-Key or --key-field /name, and an operation with --request '${lineOf(first)}'`;
}

function candidateFor({ write, key, isGuess, path }: Offer, writes: readonly Write[], { body }: Wishes): Candidate {
  const candidate = candidateOf(write, key, writes);
  const changed = ({ setup, ...sample }: Sample): Sample => {
    const placed = { ...sample, path: path ?? sample.path };
    const own = body === null ? placed : withoutKey(withBody(placed, body), candidate.key);
    const isNeeded =
      setup !== undefined && Object.keys(setup).some((name) => `${own.path}${own.body}`.includes(`\${${name}}`));
    return { ...own, ...(isNeeded && { setup }) };
  };
  const [first, ...others] = candidate.samples;
  return { ...candidate, isGuess, samples: [changed(first), ...(body === null ? others.map(changed) : [])] };
}

/** The user's headers replace the credentials of the document. A service is tried without those that are not set. */
function callerOf({ caller, variables }: Credentials, headers: Headers, isTried: boolean): Written {
  const asked = [...Object.keys(mapOf(caller["headers"])), "authorization"];
  if (asked.some((name) => name in headers)) return { headers };
  const missing = variables.filter((name) => !process.env[name]);
  if (missing.length > 0)
    process.stderr.write(`the document asks for credentials: set ${missing.join(", ")}, or give --header\n`);
  return isTried && missing.length > 0
    ? { headers }
    : { ...caller, headers: { ...mapOf(caller["headers"]), ...headers } };
}
