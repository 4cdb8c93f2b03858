/** Classifies an OpenAPI operation by the words in its path, id, and summary. */
import { isLoginPath } from "../../http/samples/route-words.ts";
import type { Written } from "../../http/samples/sample.ts";
import type { Stage } from "../requests/plan.ts";

interface Described {
  readonly method: string;
  readonly ownPath: string;
  readonly operation: Written;
}

const DESTROYS =
  /^(delete|remove|purge|drop|destroy|wipe|truncate|reset|clear|erase|revoke|terminate|shutdown|flush|prune|archive|deactivate|disable|suspend|cancel|void|close|kill|abort|stop|restart|restore|rollback|rotate|redact|anonymi[sz]e|expire|evict|clean|cleanup|uninstall|unsubscribe|detach|overwrite|ban)s?$|^(deletion|removal|cancell?ation|termination|revocation)s?$/;
const UNDOES = /^(refund|reverse|reversal|return|reject|decline|release|dispute|chargeback|fail)s?$/;
const FUNDS = /^(deposit|credit|topup|top|fund|restock|replenish)s?$/;
const SIGN_UP = /(regist\w+|sign-?up|users?|accounts?|customers?)\/?$/i;
const ENDS_A_SESSION = /log[-_]?out|sign[-_]?out|passw/i;
const READS = /^(search|filter|query|count|list|lookup|find|paginate|history|preview|validate|read|get|fetch)$/;
const MOVES_MONEY = /payment|order|charge|transfer|refund|payout|transaction|capture|checkout|invoice|cart|booking/i;
const SERVES_THE_API =
  /^(login|logout|auth|oauth|tokens?|sessions?|password|admin|settings|config|webhooks?|bulk|batch)$/;
/**
 * The writing methods, most important to test first. PUT and DELETE come last, because they are idempotent without a
 * key.
 */
export const METHODS = ["POST", "PATCH", "PUT", "DELETE"];

/** When to send the operation. `hasPassword` tells a sign-up from the creation of another object. */
export function stageOf(write: Described, hasPassword: boolean): Stage {
  const { method, ownPath } = write;
  const words = wordsIn(fixedPart(write).split("/").findLast(Boolean) ?? "");
  if (method === "POST" && hasPassword && SIGN_UP.test(ownPath)) return "sign-up";
  if (method === "POST" && hasPassword && isLoginPath(ownPath)) return "login";
  if (ENDS_A_SESSION.test(ownPath)) return "logout";
  if (method === "DELETE") return "deletion";
  if (isDestructive(write) || words.some((word) => UNDOES.test(word))) return "undoing";
  if (method !== "POST") return "change";
  return words.some((word) => FUNDS.test(word)) ? "funding" : "creation";
}

/** Whether the operation deletes or ends something. */
export function isDestructive(write: Described): boolean {
  const { summary, operationId } = write.operation;
  const words = wordsIn(`${fixedPart(write)} ${operationId ?? ""} ${summary ?? ""}`);
  return write.method === "DELETE" || words.some((word) => DESTROYS.test(word));
}

/** Whether the operation is a search sent as a POST. A field `idempotency_key` in a search is only a filter. */
export function onlyReads(write: Described): boolean {
  const last = fixedPart(write).split(/[/:]/).filter(Boolean).at(-1) ?? "";
  const [verb = ""] = wordsIn(String(write.operation["operationId"] ?? write.operation["summary"] ?? ""));
  const isCreation = /^(create|add|new|post)$/.test(verb) || 201 in Object(write.operation["responses"]);
  const isUpsert = /or.?create/i.test(`${last} ${write.operation["operationId"]}`);
  return !isCreation && !isUpsert && [verb, wordsIn(last)[0] ?? ""].some((word) => READS.test(word));
}

/** Returns a sort key for an operation. A lower number means that it is more important to test. */
export function rankOf(write: Described): number {
  const { method, ownPath } = write;
  const isAside = wordsIn(fixedPart(write)).some((word) => SERVES_THE_API.test(word));
  return (
    16 * METHODS.indexOf(method) +
    8 * Number(isAside) +
    4 * Number(!MOVES_MONEY.test(ownPath)) +
    Math.min(3, ownPath.split("{").length - 1)
  );
}

function fixedPart({ ownPath }: Described): string {
  return ownPath.replaceAll(/\{[^}]*\}/g, "");
}

function wordsIn(text: string): readonly string[] {
  return (
    text
      .replaceAll(/([a-z0-9])([A-Z])/g, "$1 $2")
      .toLowerCase()
      .match(/[a-z]+/g) ?? []
  );
}
