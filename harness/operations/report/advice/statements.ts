/**
 * Looks up the service's recorded statements, so that advice can quote them and does not suggest what the service
 * already does.
 */

import type { PlainWrite } from "../../../model/run/plain-write.ts";
import { endpointOf } from "../../../model/run/responses.ts";
import type { TracedStatement } from "../../../model/run/trace.ts";
import { shortStatement } from "../../../model/text/short-statement.ts";
import { removesData, takesLock } from "../../../model/text/sql.ts";
import { orderOf } from "../../../report/reported-interleaving.ts";
import type { Incident } from "./incident.ts";
import { talliesOf } from "./tallies.ts";

/** Selects which of the statements that contain the idempotency key a repair quotes. */
export type KeyStatement = "first-use" | "first-write" | "last-write";

const WRITE = /^(?:insert(?: ignore)? into|replace into|update|delete from)\s+([\w.$]+)/;
/** Functions that only take a lock or return an id. The proxy classifies function calls as writes. */
const STORES_NOTHING = /^select (pg_(?!logical_emit)|get_lock|release_lock)/;
const QUOTED_CHARACTERS = 160;

const FACTS: Readonly<Record<KeyStatement, string>> = {
  "first-use": "The first statement with the key is",
  "first-write": "The first write with the key is",
  "last-write": "The last write to the key’s record is",
};

/**
 * Returns the writes of a fault-free request. If the target file has no `effects` query, the database's change stream
 * decides which write is the effect.
 */
export function writesOf({ history, last }: Incident): readonly PlainWrite[] {
  const tallies = talliesOf(history, last);
  const main = history.effects.known ? [] : tallies.flatMap(({ isMain, site }) => (isMain ? site.split(".") : []));
  const isMain = (write: PlainWrite): boolean =>
    main.includes(tableOf(write)?.split(".").at(-1) ?? "") ||
    (isMessage(write) && main.some((site) => site.startsWith("message:")));
  return (endpointOf(history, last).writes ?? [])
    .filter(({ text }) => !STORES_NOTHING.test(text))
    .map((one) => (isMain(one) ? { ...one, isEffect: true } : one));
}

/** Whether the statement writes only to the change stream. */
export function isMessage({ text }: PlainWrite): boolean {
  return text.startsWith("select pg_logical_emit_message");
}

/**
 * Returns the table that a statement writes, or null for a Redis command or a statement that can write several tables.
 */
export function tableOf({ text }: { readonly text: string }): string | null {
  return WRITE.exec(text)?.[1] ?? null;
}

export function headOf({ text }: PlainWrite): string {
  return WRITE.exec(text)?.[0] ?? text;
}

export function quoted(text: string): string {
  return `\`${shortStatement(text, QUOTED_CHARACTERS)}\``;
}

/** The statements of a fault-free request, plus those recorded in an interleaving or a trial. */
export function statementsOf({ history, violation, last }: Incident): readonly string[] {
  const { writes = [] } = endpointOf(history, last);
  const traced = history.trace?.steps.flatMap((step) => (step.type === "statement" && !step.isBackground ? step : []));
  return [...(traced ?? []), ...(orderOf(history, violation)?.steps ?? []), ...writes].map(({ text }) => text);
}

export function lockOf(incident: Incident): string | undefined {
  return statementsOf(incident).find(takesLock);
}

export function statementFacts(incident: Incident, which: KeyStatement | undefined): readonly string[] {
  const text = which && keyStatementOf(incident, which);
  return which && text ? [`${FACTS[which]} ${quoted(text)}.`] : [];
}

function keyStatementOf(incident: Incident, which: KeyStatement): string | undefined {
  if (which === "first-use") {
    const steps = incident.history.trace?.steps.filter((step) => step.type === "statement") ?? [];
    return steps.find(({ hasKey, text }) => hasKey && !STORES_NOTHING.test(text))?.text;
  }
  const writes = writesOf(incident).filter(({ hasKey, text }) => hasKey && !removesData(text));
  // Takes the first table with the key as the key's record. A log or the effect may contain the key too.
  const own = writes.filter((one) => tableOf(one) === tableOf(writes[0] ?? one));
  const start = own.at(which === "first-write" ? 0 : -1)?.text;
  // Looks up the full text, because only the start of a fault-free write is stored.
  return start && (statementsOf(incident).find((text) => text.startsWith(start)) ?? start);
}

/** The statement that wrote a table too often, if a trial ran it more than once. */
export function repeatedWriteOf({ history, last }: Incident): string | undefined {
  const tallies = talliesOf(history, last);
  const sites = tallies.flatMap(({ site, isProof, least }) => (isProof && least > 1 ? site : []));
  // Whether the statement writes `site`: a table whose rows are counted, or a column with an optional JSON path.
  const writesTo = ({ text, writes }: TracedStatement, site: string): boolean => {
    const names = site.replace(/\/.*/, "").split(".");
    const name = names.at(-1) ?? "";
    return writes.includes(name)
      ? /\binsert\b/.test(text)
      : writes.some((one) => names.includes(one)) && text.includes(name);
  };
  const texts = (history.trace?.steps ?? []).flatMap((step) =>
    step.type === "statement" && sites.some((site) => writesTo(step, site)) ? step.text : [],
  );
  return texts.find((text, index) => texts.indexOf(text) < index);
}

/** Whether the writes of a fault-free request are known, and none contains the client's key. */
export function writesNoKey(incident: Incident): boolean {
  const writes = writesOf(incident);
  return writes.length > 0 && !writes.some(({ hasKey }) => hasKey);
}
