/**
 * The checks with which a reproduction script detects harm. Their source is copied into the script, so they may use
 * only their arguments.
 */
import type { Check, Reply, Round } from "./runtime.ts";

export const severalResults: Check = ({ replies }, { fields }) => {
  const successes = replies.filter(({ ok }) => ok);
  for (const field of fields)
    for (const { request } of successes) {
      const values = new Set(successes.flatMap((one) => (one.request === request && one.fields.get(field)) || []));
      if (values.size > 1) return `one request got several results: ${field} is ${[...values].join(" and ")}`;
    }
  return successes.some((one) => fields.some((field) => one.fields.has(field))) ? false : undefined;
};

export const foreignResult: Check = ({ replies }, { fields }) => {
  const [first, other] = [replies[0], replies.findLast(({ request }) => request !== 0)];
  if (!first?.ok || (other && other.status >= 500)) return undefined;
  const isReplay = other?.ok === true && fields.every((field) => first.fields.get(field) === other.fields.get(field));
  return isReplay && `a different request got ${other.status} with the result of the first one`;
};

export const changedRetry: Check = ({ replies }) => {
  const retry = replies.at(-1);
  const first = replies.find(({ request }) => request === retry?.request);
  if (!first || !retry || replies.some(({ isShed }) => isShed)) return undefined;
  const words = ({ ok, status, text }: Reply) => ok || `${status} ${text.replace(/[\w-]*\d[\w-]*/g, "")}`;
  return (
    words(first) !== words(retry) && `a request got ${first.status}, and its retry another result (${retry.status})`
  );
};

export const wrongStatus: Check = ({ replies }, { wrong }) =>
  !replies.some(({ isShed, status }) => isShed && status !== wrong?.status) &&
  replies.some(({ step, status }) => step === wrong?.step && status === wrong.status) &&
  `a request got ${wrong?.status}, as in the report`;

export const missingHeader: Check = ({ replies }, { wrong }) => {
  const { step, status, header = "" } = wrong ?? {};
  if (step && replies.length === 1 && replies[0]?.ok) return false;
  const own = replies.filter((one) => one.step === step && one.status === status);
  // One success in the first step may lack the header, because it is the original response and not a replay.
  const excused = step === 0 && own[0]?.ok ? 1 : 0;
  if (own.length <= excused || replies.some((one) => one.isShed && one.status !== status)) return undefined;
  return (
    own.filter(({ headers }) => !headers.has(header)).length > excused &&
    `a response with ${status} lacks the header ${header}`
  );
};

/** With `wrong.text`, the refusal must also have that wording, because a correct service may use its status too. */
export const refusedDuplicate: Check = ({ replies }, { wrong, envelope = [] }) => {
  const words = (text: string) => text.replace(envelope.length > 0 ? /[\w-]{8,}(?<=\d.{0,7})/g : /[\w-]*\d[\w-]*/g, "");
  const isAsReported = ({ ok, status, text }: Reply) =>
    !ok && status === wrong?.status && words(text) === words(wrong.text ?? text);
  if (!replies.some(({ ok }) => ok)) return undefined;
  return replies.some(isAsReported) && `a request succeeded, and its duplicate got a final refusal (${wrong?.status})`;
};

export const twoWinners: Check = async ({ replies }, _plan, play) => {
  const winners = replies.filter(({ ok }) => ok).map(({ request }) => [request]);
  if (winners.length < 2) return false;
  const areRivals = new Set(winners.flat()).size > 1;
  for (const order of [winners, winners.toReversed()]) {
    const inTurn = await play(order).then(
      (round) => round.replies,
      (error) => (areRivals && error.usedUpAfter === 1 ? undefined : Promise.reject(error)),
    );
    // The first round has used up a stock, so only the run's own control can show how far that stock reaches.
    if (!inTurn) return `${winners.length} requests succeeded at once, although the test's seed data allows fewer`;
    if (inTurn.some(({ isShed }) => isShed)) return undefined;
    // Rivals that all succeed in turn have not reached their limit.
    if (inTurn.every(({ ok }) => ok)) return areRivals ? undefined : false;
  }
  return `${winners.length} requests succeeded at once, although the service refuses one when they come in turn`;
};

/** `fields` holds the harmed columns. It serves a test without a read, if two racing responses show such a column. */
export const lostUpdate: Check = async (round, { fields, steps }, play) => {
  const order = steps.flat().map((request) => [request]);
  const [forth, back] = [await play(order), await play(order.toReversed())];
  if (![round, forth, back].every(({ replies }) => replies.every(({ ok }) => ok))) return undefined;
  const bare = (name: string) => name.replace(/.*\/|_/g, "").toLowerCase();
  for (const column of fields) {
    const seen = round.replies.map(({ request, fields: own }) => {
      const [field = "", value] = [...own].find(([name]) => bare(name) === bare(column)) ?? [];
      const [asFirst, asSecond] = [0, 1].map((at) =>
        [forth.replies[at], back.replies[at]].find((one) => one?.request === request)?.fields.get(field),
      );
      // Times and ids differ in each play, so they equal neither value.
      return { value, position: asFirst === asSecond ? -1 : [asFirst, asSecond].indexOf(value) };
    });
    if (seen.some(({ position }) => position < 0)) continue;
    const values = seen.map(({ value }) => value).join(" and ");
    return seen.every(({ position }) => position === 0) && `${column} became ${values}: each request missed the other`;
  }
  return undefined;
};

export const listedTwice: Check = ({ after: [list], values }) => {
  const own = [...(list?.fields ?? [])].filter(([, value]) => value.includes(values.get("marker") ?? ""));
  const { size } = new Set(own.flatMap(([field]) => /^.*?\/\d+(?=\/)/.exec(field) ?? []));
  return size === 0 ? undefined : size > 1 && `the list has ${size} objects for one key`;
};

export const otherRead: Check = async (round, plan, play, memory) => {
  const UNCHANGED = "changed by 0";
  // Compares the GET responses and the queries before and after a round. Returns the change in each number and item
  // count, and the final status values.
  const changesOf = ({ before, after, counted }: Round) => {
    const [sums, states] = [new Map(counted), new Map<string, string>()];
    for (const [at, { fields }] of [...before, ...after].entries())
      for (const [field, value] of fields) {
        const name = `${field.replace(/\/\d+\b/g, "/*")} of GET ${plan.reads[at % after.length]?.path}`;
        const add = (key: string, by: number) => sums.set(key, (sums.get(key) ?? 0) + (at < before.length ? -by : by));
        const isNoise = /^[^/]|(\b|_)(id|at|ms)$|Id$|At$|time|date|version|attempt/.test(field);
        if (!isNoise && Math.abs(Number(value)) < 1e9) add(name, Number(value));
        if (/^\/(.*\/)?\d+\b/.test(field)) add(`the count of ${name}`, 1);
        else if (/stat(us|e)$/i.test(field) && at >= before.length) states.set(name, `is ${value}`);
      }
    for (const [name, sum] of sums) states.set(name, `changed by ${Number(sum.toFixed(6))}`);
    return states;
  };
  const isUnclear = ({ before, replies, after }: Round) =>
    !after.every(({ ok }) => ok) ||
    before.some(({ status }) => status >= 500) ||
    [...before, ...replies].some(({ isShed }) => isShed);
  const hasError = ({ replies }: Round) => replies.some(({ status }) => status >= 500);
  if (isUnclear(round)) return undefined;
  const actual = changesOf(round);
  const got = (name: string) => actual.get(name) ?? UNCHANGED;
  // Whether the field belongs to a list or a running total. Only those reveal a duplicate effect, unlike the fields of
  // one new object.
  const addsUp = (name: string) =>
    name.includes("/*") || round.before.some(({ fields }) => fields.has(name.split(" ")[0] ?? ""));
  // Uses only values on which all control runs agree. Ignores numbers of a response that they did not change, because
  // those may still change occasionally, as a page count does.
  const comparedWith = ([first = new Map(), ...others]: readonly Map<string, string>[]) => {
    const steady = [...first].filter(
      ([name, value]) =>
        others.every((one) => one.get(name) === value) && (value !== UNCHANGED || round.counted.has(name)),
    );
    const [name, expected] = steady.find(([one, value]) => got(one) !== value) ?? [];
    const showsWork = steady.some(
      ([one, value]) => round.counted.has(one) || (addsUp(one) && value.startsWith("changed")),
    );
    return name ? `${name} ${got(name)}. In a control run it ${expected}` : showsWork ? false : undefined;
  };
  // A control run sends the accepted requests in turn. After a race it may also send the refused ones.
  const requestsOf = (replies: Round["replies"]) =>
    replies
      .map(({ request }) => (plan.isOneOperation ? 0 : request))
      .filter((one, at, all) => !plan.once.includes(one) || all.indexOf(one) === at);
  const [accepted, sent] = [requestsOf(round.replies.filter(({ ok }) => ok)), requestsOf(round.replies)];
  const orders = plan.steps.length > 1 ? [accepted] : [accepted, accepted.toReversed(), sent, sent.toReversed()];
  const results: (string | false | undefined)[] = [];
  for (const order of new Map(orders.map((one) => [`${one}`, one])).values()) {
    const controls = memory.get(`${order}`) ?? [];
    // Earlier control runs can clear a round. Only a later one can confirm its harm, because a list may have filled its page.
    if (controls.length > 1 && comparedWith(controls) === false) return false;
    do {
      const inTurn = await play(order.map((one) => [one]));
      if (isUnclear(inTurn) || hasError(inTurn)) return undefined;
      controls.push(changesOf(inTurn));
    } while (controls.length < 2);
    memory.set(`${order}`, controls);
    results.push(comparedWith(controls));
    if (results.includes(false)) return false;
  }
  // A request with a server error may have taken effect.
  return results.includes(undefined) || hasError(round) ? undefined : results[0];
};
