/**
 * Finds the calls in the source code that reached a database or a provider while the test was recorded. For each call,
 * it notes whether the call wrote, and on which object it was made.
 */

import { grouped } from "../../../core/grouped.ts";
import { LineStarts } from "../../../core/line-starts.ts";
import { onceFor } from "../../../core/once-for.ts";
import type { SentStep } from "../../../model/target/selection.ts";
import { onceForFile, type ProjectCode } from "../project-code.ts";
import type { Evidence } from "../reach/evidence.ts";
import { isCode } from "../syntax/languages.ts";
import type { CallSite } from "../syntax/syntax-node.ts";

/**
 * Method names that suggest a write, such as `save`. A name alone is weak evidence. So such a call counts as a write
 * only if the same object accessed a database or an external API while the test was recorded.
 */
const WRITING_METHOD =
  /^(a?(save|create|update|delete)|insert|upsert|destroy|remove|persist|add|set|incr|increment|decr|decrement|send|post|put|patch|publish|enqueue|flush|commit|(bulk|(get|find)_?or)_?\w+)([A-Z_]|$)/;
/**
 * Method names that are too common to identify a call: `seen.add(…)` on a set is not like `session.add(…)`. Two calls of
 * such a method count as similar only if their objects also have the same name.
 */
export const COMMON_METHOD =
  /^(add|set|get|delete|update|insert|remove|push|pop|append|clear|send|post|put|patch|run|write|end|json)$/;
const OF_ANY_OBJECT = /^(this|self|cls|await|new|super|)$/;

export interface SeenCall {
  readonly site: CallSite;
  /** The effect of the call's first write. Undefined if the call only read, or only wrote a log. */
  readonly effect: string | undefined;
  readonly hasRead: boolean;
}

export const seenCallsOf = onceFor(({ code, sent, runs }: Evidence): readonly SeenCall[] => {
  const linesOf = onceForFile((file) => new LineStarts(code.textOf(file)));
  const byLine = grouped(sent, ({ source: [first] }) => `${first?.line} ${first?.file}`);
  return [...byLine.values()].flatMap((steps) => {
    const [inner] = steps[0].source;
    if (inner === undefined || !isCode(inner.file) || !runs.loadedFiles.has(inner.file)) return [];
    const lines = linesOf(inner.file);
    const onLine = code
      .nodesOf(inner.file)
      .flatMap(({ sites }) => sites)
      .filter(
        ({ line, calleeTo, isAssignment }) =>
          !isAssignment && line <= inner.line && inner.line <= lines.lineOf(calleeTo),
      );
    return sendersAmong(onLine, code).map((site) => seenCallOf(site, steps));
  });
});

function seenCallOf(site: CallSite, steps: readonly SentStep[]): SeenCall {
  return { site, effect: steps.find(({ effect }) => effect)?.effect, hasRead: steps.some(({ effect }) => !effect) };
}

/**
 * A stack trace gives only the source line that sent an SQL statement, and that line may have several calls. Picks the
 * calls that probably sent the SQL. In `res.json(await Order.create(body))`, that is `Order.create`.
 */
function sendersAmong(sites: readonly CallSite[], code: ProjectCode): readonly CallSite[] {
  const innermost = (all: readonly CallSite[]) => all.filter((one) => !all.some((other) => isInArguments(other, one)));
  const isAwaited = ({ node, from }: CallSite) => /\bawait\s+$/.test(code.textOf(node.file).slice(from - 12, from));
  const awaited = innermost(sites.filter(isAwaited));
  const named = innermost(sites.filter(hasWritingName));
  const outermost = sites.filter((one) => !sites.some((other) => isInArguments(one, other)));
  const chain = [awaited, named, outermost].find((all) => all.length > 0) ?? [];
  // In a chain such as `knex("orders").where(…).update(…)`, prefer the method whose name suggests a write.
  const deciding = chain.filter(hasWritingName);
  return deciding.length > 0
    ? deciding
    : chain.filter((one) => !chain.some(({ from, to }) => from === one.from && to > one.to));
}

function isInArguments(inner: CallSite, outer: CallSite): boolean {
  return outer.calleeTo <= inner.from && inner.to <= outer.to;
}

export function methodOf({ chain }: CallSite): string {
  return chain.at(-1) ?? "";
}

export function hasWritingName(site: CallSite): boolean {
  return WRITING_METHOD.test(methodOf(site));
}

/** Returns the names before the method: `prisma` and `order` in `prisma.order.create`, `knex` in `knex("a").update`. */
export function receiversOf(site: CallSite): readonly string[] {
  const first = site.node.sites.filter(({ from, to }) => from === site.from && to < site.to).at(-1);
  return [...(first?.chain ?? []), ...site.chain.slice(0, -1)].filter((name) => !OF_ANY_OBJECT.test(name));
}
