/**
 * Decides whether a call that never ran would write to a store, or call a provider.
 *
 * 1. SQL in the call decides first, because a helper such as `query` sends both reads and writes.
 * 2. A call of a project function has the effects of the calls in that function.
 * 3. A call of a library method has the effect that a similar call had during the recording.
 * 4. An assignment counts as a write if it sets a field of an ORM model.
 */

import { onceFor } from "../../../core/once-for.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isLogger } from "../reach/roles.ts";
import { tablesOfModel } from "../reach/tables.ts";
import { type CallSite, functionsIn, nodesIn, type SyntaxNode } from "../syntax/syntax-node.ts";
import { bindingsOf, functionsCalled } from "./bindings.ts";
import { effectOfAssignment } from "./model-fields.ts";
import { COMMON_METHOD, hasWritingName, methodOf, receiversOf, type SeenCall, seenCallsOf } from "./seen-calls.ts";
import { sqlIn } from "./sql-texts.ts";

/**
 * Matches arguments that turn a generic call into a write: `execute(update(…))` or `fetch(url, { method: "POST" })`.
 */
const WRITING_ARGUMENTS = /^\s*\(\s*(\w+\.)*\w*(insert|update|delete)\(|["'](POST|PUT|PATCH|DELETE)["']/i;

/** The limit on functions to follow from one call, nearest first. Otherwise the search could cover a whole service. */
const FUNCTIONS_MAX = 30;

export class CallEffects {
  readonly #evidence: Evidence;
  readonly #functionsCalledBy = onceFor((site: CallSite) =>
    site.isAssignment ? [] : functionsCalled(site, this.#evidence),
  );
  readonly #ownEffectOf = onceFor((site: CallSite) => this.#findEffect(site));

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
  }

  get #seen(): readonly SeenCall[] {
    return seenCallsOf(this.#evidence);
  }

  /** Describes the effect of a call, such as `writes wallets`. Undefined if it only reads, logs, or sends nothing. */
  of(site: CallSite): string | undefined {
    for (const one of this.#sitesBelow(site)) {
      const effect = this.#ownEffectOf(one);
      if (effect) return effect;
    }
    return undefined;
  }

  /** The functions of the project that a call may run, directly or not. */
  functionsBelow(site: CallSite): ReadonlySet<SyntaxNode> {
    return new Set([...this.#sitesBelow(site)].flatMap((one) => this.#functionsCalledBy(one)).flatMap(functionsIn));
  }

  *#sitesBelow(site: CallSite): Iterable<CallSite> {
    const [found, entered] = [new Set([site]), new Set<SyntaxNode>()];
    for (const one of found) {
      yield one;
      for (const called of this.#functionsCalledBy(one)) {
        if (entered.has(called) || entered.size >= FUNCTIONS_MAX) continue;
        entered.add(called);
        for (const inner of nodesIn(called).flatMap(({ sites }) => sites)) if (!isLogger(inner.chain)) found.add(inner);
      }
    }
  }

  #findEffect(site: CallSite): string | undefined {
    const { isLog, tables } = this.#evidence;
    if (site.isAssignment) return effectOfAssignment(site, this.#evidence);
    const written = this.#sqlOf(site)?.filter((table) => !isLog(table));
    if (written) return written.length > 0 ? `writes ${written.join(", ")}` : undefined;
    if (this.#functionsCalledBy(site).length > 0) return undefined;
    const seen = this.#seen.find((one) => one.site === site);
    if (seen) return seen.hasRead && !hasWritingName(site) ? undefined : seen.effect;
    const models = this.#textOf(site).match(/\w+/g) ?? [];
    const named = models.filter((word) => /^[A-Z]/.test(word) || receiversOf(site).includes(word));
    const meant = named.flatMap((word) => tablesOfModel(word, tables));
    return meant.length > 0 && meant.every(isLog) ? undefined : this.#likeSeen(site);
  }

  #likeSeen(site: CallSite): string | undefined {
    const [method, receivers] = [methodOf(site), receiversOf(site)];
    const sharesReceiver = ({ site: other }: SeenCall) => receiversOf(other).some((one) => receivers.includes(one));
    const isAlike = (one: SeenCall): boolean =>
      methodOf(one.site) === method &&
      (sharesReceiver(one) || !COMMON_METHOD.test(method) || site.chain.join() === one.site.chain.join());
    const alike = this.#seen.filter(isAlike);
    // Assume that this call has the same effect as a similar call that ran during the test. Do not compare it with a
    // call such as `query("update …")`, because that call's effect came from its SQL, and this call may pass other SQL.
    const writing = alike.find((one) => one.effect && this.#sqlOf(one.site) === undefined);
    const onlyWrites = hasWritingName(site) || !alike.some(({ hasRead }) => hasRead);
    if (writing && onlyWrites) return writing.effect?.startsWith("writes") ? "may write" : writing.effect;
    const argumentsText = this.#textOf(site).slice(site.calleeTo - site.from);
    const isWrite = hasWritingName(site)
      ? this.#seen.some(sharesReceiver)
      : alike.length > 0 && WRITING_ARGUMENTS.test(argumentsText);
    return isWrite ? "may write" : undefined;
  }

  /**
   * Lists the tables that a call's SQL writes. The SQL may be in the call, or in a constant or a prepared statement
   * that the call uses. Returns undefined if no SQL is found.
   */
  #sqlOf(site: CallSite): readonly string[] | undefined {
    const own = this.#textOf(site);
    const [, first = ""] =
      /^\s*\(\s*(?:[\w$]+\s*[,(]\s*)?([\w$]+)\s*[,)]/.exec(own.slice(site.calleeTo - site.from)) ?? [];
    const [, only = ""] = /^\s*\(\s*([\w$]+)\s*[,)]/.exec(own.slice(site.calleeTo - site.from)) ?? [];
    const definitions = [site.chain[0] ?? "", first, only]
      .filter(Boolean)
      .flatMap((name) => bindingsOf([name], site.node, this.#evidence))
      .flatMap(({ node }) => (holdsSql(node, this.#textOf(node)) ? this.#textOf(node) : []));
    return sqlIn([own, ...definitions].join("\n"));
  }

  #textOf(part: CallSite | SyntaxNode): string {
    return this.#evidence.code.textOf(("node" in part ? part.node : part).file).slice(part.from, part.to);
  }
}

/**
 * Whether a variable holds an SQL statement. In `const row = await one(db, "update …")`, the variable holds only the
 * statement's result, so it does not count.
 */
function holdsSql({ kind, defines, calls, awaits }: SyntaxNode, text: string): boolean {
  const isStatement = calls.every((chain) => /^(prepare|text|sql|SQL|dedent)$/.test(chain.at(-1) ?? ""));
  return kind === "definition" && !defines && !awaits && isStatement && sqlIn(text) !== undefined;
}
