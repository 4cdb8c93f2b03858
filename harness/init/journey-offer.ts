/**
 * Without arguments, `init` first asks for a test or a recording. The service's OpenAPI document is the fallback.
 */
import { existsSync } from "node:fs";
import { isTrafficFile } from "../journeys/recordings/files/traffic-file.ts";
import type { Arguments } from "./arguments.ts";
import type { Dialog } from "./dialog.ts";
import type { InitOptions } from "./options.ts";

/** The user's answer, converted to the equivalent arguments of `init`. */
interface Choice {
  readonly words: readonly string[];
  readonly options: InitOptions;
}

const HINT =
  "init takes the requests from the OpenAPI document of the service. To use real ones, add --record-command '<your test>', --record, or a HAR, Postman, or .http file";
const OFFER = `init works best with real requests. Type one of these:
  a command   your test, which sends its requests to $IDEMPROOF_URL, such as npm run test:api
  a path      a HAR file, a Postman collection, or an .http file
  record      you send the requests, such as with a browser
  openapi     init takes them from the OpenAPI document of the service`;

/** Whether no argument or option describes a request. */
export function isPlainInit({ namesRequest, traffic, partial }: Arguments, options: InitOptions): boolean {
  const { operations, body, header, keyHeader, keyField } = options;
  const isDescribed = (operations ?? body ?? header ?? keyHeader ?? keyField) !== undefined;
  return !namesRequest && !isDescribed && traffic === null && partial === null;
}

/** Returns null if `init` has to look for a document. */
export async function offerJourney(dialog: Dialog): Promise<Choice | null> {
  process.stderr.write(`${dialog.isAsking ? OFFER : HINT}\n`);
  return choiceIn(await dialog.text("Which requests?", "openapi"));
}

export function choiceIn(answer: string): Choice | null {
  // Treat "yes" and "no" like "openapi". The user never means them as shell commands.
  if (/^(openapi|y|yes|n|no|none)$/i.test(answer)) return null;
  if (/^(--)?record$/i.test(answer)) return { words: [], options: { record: true } };
  // Remove the quotes and escapes that a terminal adds when the user drags a file into it.
  const unquoted = answer.replace(/^(["'])([^"']*)\1$/, "$2");
  const path = unquoted.replaceAll("\\ ", " ");
  if ((!path.includes(" ") || existsSync(path)) && isTrafficFile(path)) return { words: [path], options: {} };
  return { words: [], options: { record: true, recordCommand: unquoted } };
}
