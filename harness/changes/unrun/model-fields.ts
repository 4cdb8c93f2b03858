/**
 * Decides whether an assignment such as `order.paid = true` sets a field of an ORM model. A new assignment of that kind
 * is a new database write, even if the `order.save()` after it existed before.
 */
import { bindingsOf, SELF } from "../reach/bindings.ts";
import type { Evidence } from "../reach/evidence.ts";
import { tablesDefinedBy } from "../reach/roles.ts";
import { tablesOfModel } from "../reach/tables.ts";
import { type CallSite, type Piece, piecesAround } from "../syntax/piece.ts";

export function effectOfAssignment({ chain, piece }: CallSite, evidence: Evidence): string | undefined {
  const { references, tables, isLog } = evidence;
  const [receiver = "", field = ""] = chain.slice(-2);
  const sources = chain.length === 2 ? bindingsOf([receiver], piece, evidence).map((one) => one.piece) : [];
  const isReceiver = (model: Piece, own: readonly string[]): boolean =>
    (SELF.test(receiver) && piecesAround(piece).includes(model)) ||
    tablesOfModel(receiver.replace(/.*_|^[a-z]+(?=[A-Z])/, ""), own).length > 0 ||
    sources.some(({ uses }) => uses.some(([name = ""]) => model.names.includes(name)));
  const written = references
    .mentionsOf(field, piece.file)
    .filter(({ kind, names }) => kind === "member" && names[0] === field)
    .flatMap((member) => piecesAround(member).find(({ kind }) => kind === "definition") ?? [])
    .flatMap((model) => {
      const own = tablesDefinedBy(model, tables);
      return isReceiver(model, own) ? own.filter((table) => !isLog(table)) : [];
    });
  return written[0] && `writes ${written[0]}`;
}
