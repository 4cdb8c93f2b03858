/**
 * Makes the names of tables and routes in a message readable. The stored names, such as `DATA at smtp`, cannot change,
 * because histories and known failures contain them.
 */
import { routeAt } from "./outbound.ts";

/** Matches the name of a statement without a table. Histories store only its first two words, such as `create or`. */
const CUT_STATEMENT = /\b(write to|read of|commit of) `(?!select|update|call)([a-z]+) [^`\s]+`/g;

/** `DATA` is the SMTP command that delivers a mail. */
export function isMail(place: string): boolean {
  return routeAt(place).route === "DATA";
}

/** Returns the wording for a place that the service writes to, such as `orders` (a table) or `mails via smtp`. */
export function placeInWords(place: string): string {
  return isMail(place) ? plainPlaces(`calls to DATA at ${routeAt(place).dependency}`) : place;
}

export function plainPlaces(message: string): string {
  return message
    .replace(/\bcall(s?) to DATA at /g, "mail$1 via ")
    .replace(
      CUT_STATEMENT,
      (_, step: string, verb: string) =>
        `${step === "commit of" ? "commit of the " : ""}${verb.toUpperCase()} statement`,
    );
}
