/**
 * Chooses the requests to send before a request of a suite. The hooks do not know where a test begins, so the links
 * between the requests stand for it.
 */
import type { RequestLinks } from "../../../../model/run/suite-requests.ts";
import type { LoggedRequest } from "../harvest.ts";
import { READS } from "../ways.ts";

/** A test may prepare a state that no id shows, such as a full cart. These numbers of earlier writes are tried for it. */
const EARLIER_WRITES = [0, 1, 2, 3, 5, 8];
/** A chain of links can lead back through a whole suite. */
const SOURCES_MAX = 40;

/** Lists of indexes into `log`, the most likely one first. Each list has its requests in the order to send them. */
export function preludesOf(
  index: number,
  log: readonly LoggedRequest[],
  links: RequestLinks,
): readonly (readonly number[])[] {
  const writes = log
    .flatMap(({ method }, at) => (at < index && !READS.test(method) ? at : []))
    .slice(-Math.max(...EARLIER_WRITES));
  const sources = withSources([index], links);
  // A deposit uses the same account as the withdrawal after it.
  const related = writes.filter((one) => links.sourcesOf(one).some((source) => sources.includes(source)));
  const windows = EARLIER_WRITES.map((count) => (count === 0 ? [] : writes.slice(-count)));
  const lists = [related, ...windows].map((more) =>
    withSources([index, ...more], links).filter((one) => one !== index),
  );
  // A link may be a coincidence, so the last try sends the request alone.
  return [...lists, []];
}

/** Keeps the order of the log, except that a request comes after all of its sources. */
function withSources(indexes: readonly number[], links: RequestLinks): readonly number[] {
  const all = new Set(indexes);
  for (const one of all) for (const source of all.size < SOURCES_MAX ? links.sourcesOf(one) : []) all.add(source);
  const ordered: number[] = [];
  const add = (index: number): void => {
    if (!all.delete(index)) return;
    for (const source of links.sourcesOf(index)) add(source);
    ordered.push(index);
  };
  for (const one of [...all].sort((first, second) => first - second)) add(one);
  return ordered;
}
