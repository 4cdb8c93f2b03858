/** Chooses the response that a value of a request came from. Several may have a short id such as 1, so names decide. */
import { startsWithDate } from "../../model/text/dates.ts";
import { isLasting } from "../samples/lasting-resources.ts";
import { operationName, ranked, type Sample } from "../samples/sample.ts";
import { isAboutAccount, isLogin, isWrite, nameOf } from "./request/routes.ts";
import { type Slot, slotsOf } from "./slots.ts";

interface Origin {
  readonly step: { readonly request: Sample };
  readonly offer: { readonly name: string };
}

export const ID_WORD = /^(ids?|uuid|guid|pk|number|no|ref|reference|code|slug|token|key)$/;
/** Names of roles, which do not say what kind of object the value identifies. */
const ROLE = /^(from|to|source|target|destination|sender|recipient|receiver|payer|payee|owner|debit|credit|parent)$/;
const WRAPPER = /^(data|result|item|payload|response|body|content)$/;
/** The minimum length at which a value counts as unique. Shorter values may be equal by chance. */
export const UNIQUE_CHARACTERS_MIN = 8;

/** Chooses among the offers that have the slot's value. Of two that fit equally well, the first wins. */
export function bestOrigin<One extends Origin>(slot: Slot, equal: readonly One[]): One | undefined {
  const isUnique = looksUnique(slot.value);
  const fitting = equal.filter((one) => isUnique || (isId(one.offer.name) && fitOf(slot, one) !== null));
  // Prefers a login, because it can be sent again and a registration cannot.
  const sourceRank = (request: Sample): number => (isLogin(request) ? 0 : isWrite(request) ? 1 : 2);
  return ranked(fitting, (one) => (isUnique ? 0 : 3 * (fitOf(slot, one) ?? 0)) + sourceRank(one.step.request))[0];
}

/** Whether the response has the value only because its request sent it. A short number may be in both by chance. */
export function isEcho(value: string, request: Sample): boolean {
  return (looksUnique(value) || !/^\d+$/.test(value)) && slotsOf(request).some((one) => one.value === value);
}

export function looksUnique(value: string): boolean {
  return (
    value.length >= UNIQUE_CHARACTERS_MIN && /\d|^\S{20}/.test(value) && !/\s/.test(value) && !startsWithDate(value)
  );
}

export function isId(name: string): boolean {
  return ID_WORD.test(wordsOf(name).at(-1) ?? "");
}

/** How well the offered id fits the slot, where lower is better. Returns null if it does not fit. */
export function fitOf({ kind, name }: Slot, { step, offer }: Origin): number | null {
  const words = wordsOf(name);
  const nouns = words.filter((word) => !ID_WORD.test(word));
  const theirs = nounsOf(step, offer.name);
  const kindOf = (all: readonly string[]): string => all.findLast((word) => ID_WORD.test(word)) ?? "id";
  const isOtherKind =
    kindOf(words).replace(/ids|[gu]uid/, "id") !== kindOf(wordsOf(offer.name)).replace(/[gu]uid/, "id");
  const penalty = Number(isOtherKind);
  const isReference = kind === "path" || isId(name);
  if (theirs.includes(nouns.at(-1) ?? "")) return penalty;
  if (isReference && nouns.some((word) => theirs.includes(word))) return 2 + penalty;
  const isVague = nouns.every((word) => ROLE.test(word)) || (isReference && nouns.some((word) => ROLE.test(word)));
  if (isVague || (isReference && nouns.some(isLasting) && theirs.some(isLasting)))
    return (theirs.some(isLasting) ? 4 : 6) + penalty + Number(theirs.includes("user"));
  // An action path such as `/pay/7` does not say what kind of object the id belongs to, so an id from any write is a
  // weak match.
  const isAction = kind === "path" && !isId(name) && !name.endsWith("s");
  return isAction && isWrite(step.request) ? 8 + penalty : null;
}

/** The kind of object that a value identifies, from the value's name or else from the request. */
export function nounsOf({ request }: Origin["step"], name: string): readonly string[] {
  const own = wordsOf(name).filter((word) => !ID_WORD.test(word) && !WRAPPER.test(word));
  if (own.length > 0) return own;
  if (isAboutAccount(request) || nameOf(request) === "me") return ["user"];
  const path = request.path.replace(/\/(create|new|add|open)\/?(\?.*)?$/, "");
  return wordsOf(nameOf({ ...request, path })).filter((word) => word !== "create");
}

/** The words of a name, in the singular. */
export function wordsOf(name: string): readonly string[] {
  const words = operationName(`x ${name.replaceAll(/[/?]/g, " ")}`)
    .split("-")
    .slice(1);
  return words.map((word) => word.replace(/ies$/, "y").replace(/(?<=..[^su])s$/, "")).filter((word) => /\D/.test(word));
}
