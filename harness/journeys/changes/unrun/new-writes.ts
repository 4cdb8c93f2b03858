/**
 * `run --since`: finds the added blocks that may write, and that no play ran.
 *
 * Take the new line `if (body.giftWrap) await book(tx, -200)`, and a test that never sends `giftWrap`.
 *
 * 1. added-calls.ts lists the calls in edited code. The hooks of the service report each one when it first runs.
 * 2. After the recording, call-effects.ts finds that `book` writes `wallets`.
 * 3. The hooks go on watching that call during the trials, because an error may reach a block that no baseline does.
 * 4. It never runs, so it becomes a question. block-names.ts gives it the name by which the owner can accept it.
 */
import { grouped } from "../../../core/grouped.ts";
import type { CallRuns, NewWrites, UnreachedRoute } from "../../../model/target/selection.ts";
import { accepts, type UnrunWrite } from "../../../model/target/unrun-write.ts";
import type { Evidence } from "../reach/evidence.ts";
import { type CallSite, nodesAround, type SyntaxNode, scopeOf } from "../syntax/syntax-node.ts";
import type { AddedCalls } from "./added-calls.ts";
import { branchesOf, conditionNameOf, conditionOf, functionNameOf } from "./block-names.ts";
import { CallEffects } from "./call-effects.ts";
import type { WatchedFiles } from "./watched-files.ts";
import { nearestRequestOf, routesTo } from "./ways-in.ts";

interface Write {
  readonly site: CallSite;
  readonly effect: string;
}

export function newWritesOf(added: AddedCalls, evidence: Evidence, given: WatchedFiles, recorded: CallRuns): NewWrites {
  const { runs } = evidence;
  const ids = new Map(added.edited.map((site, id) => [site, id]));
  const isIn = (all: ReadonlySet<number>, site: CallSite): boolean => all.has(ids.get(site) ?? -1);
  const effects = new CallEffects(evidence);
  const writes = added
    .without((site) => isIn(recorded.ran, site), given.supportFiles)
    .filter((site) => given.files.has(site.node.file) || given.scripts.has(site.node.file))
    .filter(({ node }) => !runsOnlyAtStart(node, evidence))
    .flatMap((site): Write | [] => {
      const effect = effects.of(site);
      return effect ? { site, effect } : [];
    });
  const leftAfter: NewWrites["leftAfter"] = ({ ran, watched }, unreached) => {
    const entered = new Set(added.edited.filter((site) => isIn(ran, site)).map(({ node }) => scopeOf(node)));
    const hasRun = (scope: SyntaxNode): boolean => entered.has(scope) || runs.hasRun(scope);
    const left = writes.filter(({ site }) => !isIn(ran, site));
    // We cannot tell whether a script's writes run. A file that declares an unreached route is not a script: a
    // framework may load it only at that route's first request.
    const isAside = ({ node: { file } }: CallSite): boolean =>
      given.scripts.has(file) && unreached.every(({ code }) => code?.file !== file);
    const unknown = new Set(
      left.filter(({ site }) => isAside(site) || (!isIn(watched, site) && hasRun(scopeOf(site.node)))),
    );
    const unrun = outermost(
      left.filter((one) => !unknown.has(one)),
      effects,
      hasRun,
    );
    const blocks = grouped(
      unrun.map((one) => blockOf(one, evidence, unreached)),
      ({ name }) => name,
    );
    return {
      unrunWrites: [...blocks.values()].map(([first]) => first),
      unwatched: [...new Set([...given.unwatched, ...[...unknown].map(({ site }) => site.node.file)])],
    };
  };
  return { ids: writes.map(({ site }) => ids.get(site) ?? -1), leftAfter };
}

/** Whether only start-up runs this code. Loops do not count, because a worker's loop goes on after the start. */
function runsOnlyAtStart(node: SyntaxNode, { runs }: Evidence): boolean {
  const isInLoop = nodesAround(node).some(({ branches }) => branches.some((one) => /for|while/.test(one.keyword)));
  return runs.isOfStart(scopeOf(node)) && runs.requestsOf(scopeOf(node)).length === 0 && !isInLoop;
}

/**
 * Avoids reporting the same untested write twice. If a new call `book()` never ran, and neither did the function
 * `book`, this keeps the call and drops the writes inside `book`.
 */
function outermost(
  all: readonly Write[],
  effects: CallEffects,
  hasRun: (scope: SyntaxNode) => boolean,
): readonly Write[] {
  const below = new Map(all.map((one) => [one, effects.functionsBelow(one.site)]));
  const edges = [...below].flatMap(([caller, functions]) => [...functions].map((called) => ({ caller, called })));
  const callers = grouped(edges, ({ called }) => called);
  return all.filter((one) => {
    const scope = scopeOf(one.site.node);
    const isCalledBack = ({ caller }: { caller: Write }) => below.get(one)?.has(scopeOf(caller.site.node));
    return hasRun(scope) || (callers.get(scope) ?? []).every(isCalledBack);
  });
}

function blockOf({ site, effect }: Write, evidence: Evidence, unreached: readonly UnreachedRoute[]): UnrunWrite {
  const { node, line, from, calleeTo, chain } = site;
  const text = evidence.code.textOf(node.file);
  const [within, branches] = [functionNameOf(node), branchesOf(site)];
  const branch = branches.at(-1);
  const hasRun = (one: SyntaxNode): boolean => one.kind === "function" && evidence.runs.hasRun(one);
  const isEntered = nodesAround(node).some((one) => hasRun(one) && functionNameOf(one) === within);
  const calls = chain[0] === "" ? (chain.at(-1) ?? "") : text.slice(from, calleeTo).replace(/\s+/g, "");
  // If the whole function never ran, name the untested block after the function alone, without a condition. All writes
  // in the function then share one name, and the user gets one question about them.
  const part = isEntered || within === undefined ? (branch ? conditionNameOf(branch, text) : calls) : undefined;
  const name = [node.file, within, part].filter(Boolean).join(" > ");
  const nearestRequest = nearestRequestOf(node, evidence);
  const routes = routesTo(node, unreached, evidence);
  const isLeftUntested = (route: string): boolean =>
    unreached.some((one) => one.route === route && (one.isMarked || one.isNewlyListed));
  const isAccepted = accepts(evidence.run.accepted, name) || (routes.length > 0 && routes.every(isLeftUntested));
  return {
    name,
    file: node.file,
    line,
    calls,
    ...(site.isAssignment && { isAssignment: true }),
    effect,
    ...(within && { within }),
    ...(branch && part && { condition: branches.map((one) => conditionOf(one, text)).join(" … ") }),
    ...(nearestRequest && { nearestRequest }),
    ...(routes.length > 0 && { routes }),
    ...(isAccepted && { isAccepted: true }),
  };
}
