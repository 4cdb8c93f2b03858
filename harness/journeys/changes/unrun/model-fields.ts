/**
 * Decides whether an assignment such as `order.paid = true` sets a field of an ORM model. A new assignment of that kind
 * is a new database write, even if the `order.save()` after it existed before.
 */
import { onceFor } from "../../../core/once-for.ts";
import type { Evidence } from "../reach/evidence.ts";
import { tablesDefinedBy } from "../reach/roles.ts";
import { tablesOfModel } from "../reach/tables.ts";
import { isCode } from "../syntax/languages.ts";
import { type CallSite, nodesAround, nodesRunWith, type SyntaxNode, scopeOf } from "../syntax/syntax-node.ts";
import { SELF } from "./bindings.ts";

/** Matches the text of a file that may define a model. Only such files are parsed. */
const OF_MODEL = /[cC]olumn\(|\bmodels\.\w+Field\(|\.define\(|table ?= ?True/;
const SAVES = /^(a?save|commit|flush|persist\w*)$/;

export function effectOfAssignment({ chain, node }: CallSite, evidence: Evidence): string | undefined {
  const { code, tables, isLog } = evidence;
  const [receiver = "", field = ""] = chain.slice(-2);
  const beside = nodesRunWith(scopeOf(node));
  const has = ({ uses, names }: SyntaxNode, name = ""): boolean =>
    names.includes(name) || uses.some(([one]) => one === name);
  // A plain object may be named like a table too. So the name counts only if the function also saves something.
  const isSaved = beside.some(({ calls }) => calls.some((one) => SAVES.test(one.at(-1) ?? "")));
  const isReceiver = (model: SyntaxNode, own: readonly string[]): boolean =>
    SELF.test(receiver)
      ? nodesAround(node).includes(model)
      : beside.some((one) => has(one, receiver) && has(one, model.names[0])) ||
        (isSaved && tablesOfModel(receiver.replace(/.*_|^[a-z]+(?=[A-Z])/, ""), own).length > 0);
  const written = modelFilesOf(evidence)
    .filter((file) => code.textOf(file).includes(field))
    .flatMap((file) => code.nodesOf(file))
    .filter(({ kind, names }) => kind === "member" && names[0] === field)
    .flatMap((member) => nodesAround(member).find(({ kind }) => kind === "definition") ?? [])
    .flatMap((model) => {
      const own = tablesDefinedBy(model, tables);
      return own.length > 0 && isReceiver(model, own) ? own.filter((table) => !isLog(table)) : [];
    });
  return written[0] && `writes ${written[0]}`;
}

const modelFilesOf = onceFor(({ code, serviceFiles }: Evidence) =>
  [...serviceFiles].filter((file) => isCode(file) && OF_MODEL.test(code.textOf(file))),
);
