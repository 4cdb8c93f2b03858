/** The code of every script. script-text.ts copies the text of these functions, so they may use only their arguments and globals. */
import type {
  ResponsePlace,
  responseFields,
  ScriptRequest,
  ScriptRequests,
  ScriptSignature,
} from "../../model/run/script-plan.ts";

export interface ScriptPlan extends ScriptRequests {
  /** The steps of `--clean`, which sends the requests as a clean play did. Absent if the first step is already wrong. */
  readonly cleanSteps?: ScriptRequests["steps"];
  readonly rounds: number;
  readonly requestsMax: number;
  /** The pause before each step and each read. */
  readonly pauseMs: number;
  /** How many replicas the failure needs. */
  readonly urls: number;
  /** The indexes of the requests that must take effect only once, even if they succeed several times. */
  readonly once: readonly number[];
  /** True if all requests are variants of the first one, such as a retry with a new token. */
  readonly isOneOperation?: true;
  /** The fields of a response that the checks compare. */
  readonly fields: readonly string[];
  /** The response that broke a promise. `header` is the one that it lacked, and `text` its body. */
  readonly wrong?: {
    readonly step?: number;
    readonly status: number;
    readonly header?: string;
    readonly text?: string;
  };
  /** SQL queries for one number each, if only the database shows the harm. */
  readonly queries?: readonly string[];
  /** A read that opens connections before a race, so that even the first round can overlap. */
  readonly warmUp?: ScriptRequest;
  /** The number of extra requests that add load to each step. Each is a copy of the first request with a new key. */
  readonly others?: number;
  /** The parts of the plan that `--burst` replaces, to send as many concurrent duplicates as the run did. */
  readonly burst?: Pick<ScriptPlan, "steps" | "rounds" | "requestsMax">;
}

export interface Reply {
  readonly status: number;
  readonly ok: boolean;
  /** True if a rate limit or a gateway may have kept the request from the service. */
  readonly isShed: boolean;
  readonly text: string;
  readonly headers: Headers;
  readonly fields: ReadonlyMap<string, string>;
}

export interface Round {
  readonly values: ReadonlyMap<string, string>;
  readonly replies: readonly (Reply & { readonly request: number; readonly step: number })[];
  readonly before: readonly Reply[];
  readonly after: readonly Reply[];
  /** How much the result of each query has changed. */
  readonly counted: ReadonlyMap<string, number>;
}

/**
 * If the service refuses what it accepted in earlier plays, the error has their number as `usedUpAfter`.
 * With `isSpread`, the requests of a race start at random moments within the duration of the last race.
 */
type Play = (steps: ScriptPlan["steps"], isSpread?: boolean) => Promise<Round>;

/** Returns the harm in words, false if there is none, or undefined if this round cannot tell. */
export type Check = (
  round: Round,
  plan: ScriptPlan,
  play: Play,
  memory: Map<string, Map<string, string>[]>,
) => Promise<string | false | undefined> | string | false | undefined;

interface Tools {
  readonly fieldsOf: typeof responseFields;
  sign(signature: ScriptSignature, text: string): string;
  /** Returns the results of the plan's queries. */
  count(): readonly number[];
}

export function player(plan: ScriptPlan, urls: readonly string[], { fieldsOf, sign, count }: Tools): Play {
  let [sent, played, raceMs, variesNames] = [0, 0, 0, true];
  const pause = (ms = plan.pauseMs) => new Promise((resolve) => setTimeout(resolve, ms));
  const random = (letters: string) => letters.charAt(Math.random() * letters.length);
  const varied = (text: string) =>
    text.replace(/[a-z\d]{1,12}(?=[^a-z\d]*(@.*)?$)/i, (end) =>
      end.replace(/./g, (one) => random(one < "A" ? "12345678" : one < "a" ? "ABCDEF" : "abcdef")),
    );

  async function send(request: ScriptRequest, values: Map<string, string>): Promise<Reply> {
    if (++sent > plan.requestsMax) throw new Error(`stopped at the limit of ${plan.requestsMax} requests`);
    const fill = (text: string, encode: (value: string) => string = String) =>
      text.replace(/\{\{(\w*)\}\}/g, (_, name) => (name ? encode(values.get(name) ?? "") : "{{"));
    const { method, path, headers, signatures = [], takes = {} } = request;
    const isForm = headers["content-type"]?.includes("urlencoded");
    const body = fill(request.body ?? "", isForm ? encodeURIComponent : (one) => JSON.stringify(one).slice(1, -1));
    values.set("now", String(Math.floor(Date.now() / 1000)));
    for (const [at, one] of signatures.entries()) values.set(`signature${at}`, sign(one, fill(one.prefix) + body));
    const url = `${urls[sent % urls.length]?.replace(/\/$/, "")}/${fill(path, encodeURIComponent).slice(1)}`;
    values.set("origin", new URL(url).origin);
    const filled = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, fill(value)]));
    const signal = AbortSignal.timeout(30_000);
    const response = await fetch(url, { method, headers: filled, body: body || null, redirect: "manual", signal });
    const [{ status }, text] = [response, await response.text()];
    const fields = fieldsOf(text, ...["set-cookie", "location"].map((name) => response.headers.get(name) ?? ""));
    const [ok, isShed] = [status < 400 && !refusesInside(fields), [429, 502, 503, 504].includes(status)];
    const reply = { status, ok, isShed, text, fields, headers: response.headers };
    for (const [name, place] of Object.entries(takes)) values.set(name, valueIn(reply, place));
    return reply;
  }

  function refusesInside(fields: Reply["fields"]): boolean {
    const saysNo = (plan.envelope ?? []).some(({ pointer, successes }) => {
      const value = fields.get(pointer) ?? ([...fields.keys()].some((one) => one.startsWith(`${pointer}/`)) ? "{" : "");
      const mirrorsSuccess = /^20[014]$/.test(value) && successes.some((one) => /^20\d$/.test(one));
      return !["", "null", ...successes].includes(value) && !mirrorsSuccess;
    });
    return saysNo || fields.has("/errors/0/message") || (fields.has("/jsonrpc") && fields.has("/error/code"));
  }

  function valueIn({ text, fields, headers }: Reply, { field, header, isDecoded }: ResponsePlace): string {
    if (field.startsWith("/")) return fields.get(field) ?? "";
    const [, value = ""] = new RegExp(field, "s").exec(header ? (headers.get(header) ?? "") : text) ?? [];
    if (!isDecoded) return value;
    if (header) return decodeURIComponent(value);
    const named: Record<string, string> = { amp: "&", quot: '"', lt: "<", gt: ">" };
    return value.replace(/&#(\w+);|&(\w+);/g, (all, code, name) =>
      code ? String.fromCharCode(Number(`0${code}`)) : (named[name] ?? all),
    );
  }

  return async function play(steps, isSpread = false): Promise<Round> {
    const values = new Map(plan.secrets.map((name) => [name, process.env[name] ?? ""]));
    for (const [name, value] of Object.entries(plan.keys)) values.set(name, varied(value));
    for (const [name, value] of Object.entries(plan.names))
      values.set(name, variesNames ? varied(value.replace(/(?=@|$)/, "aaaaaaaa")) : value);
    const orAsRecorded = (problem: string) => {
      if (played > 0) throw Object.assign(new Error(problem), { usedUpAfter: played });
      if (!variesNames || Object.keys(plan.names).length === 0) throw new Error(problem);
      variesNames = false;
      return play(steps);
    };
    for (const request of plan.setup) {
      const first = await send(request, values);
      // The request may depend on the background work of an earlier one.
      const { ok, status } = first.ok ? first : await pause().then(() => send(request, values));
      if (!ok)
        return orAsRecorded(`${request.method} ${request.path} got ${status}${status < 400 ? " with a refusal" : ""}`);
    }
    const { warmUp, queries = [] } = plan;
    const read = () => Promise.all(plan.reads.map((one) => send(one, values)));
    await pause();
    const [before, counts, replies] = [await read(), count(), [] as Round["replies"][number][]];
    for (const [step, requests] of steps.entries()) {
      if (step > 0) await pause();
      const isRace = requests.length > 1;
      if (isRace && warmUp && played === 0) await Promise.all([...urls, ...requests].map(() => send(warmUp, values)));
      const others = Array.from({ length: steps === plan.steps ? (plan.others ?? 0) : 0 }, () => {
        const keys = Object.entries(plan.keys).map(([name, value]) => [name, varied(value)] as const);
        // Ignore errors of these extra requests, because a busy service may drop some, and no check reads their
        // responses.
        return send(plan.requests[0] as ScriptRequest, new Map([...values, ...keys])).catch(() => undefined);
      });
      const from = performance.now();
      const all = requests.map(async (request) => {
        if (isRace && isSpread) await pause(Math.random() * raceMs);
        replies.push({ request, step, ...(await send(plan.requests[request] as ScriptRequest, values)) });
      });
      await Promise.all([...all, ...others]);
      if (isRace && !isSpread) raceMs = performance.now() - from;
    }
    if (
      !replies.some(({ ok, isShed, status }) => ok || isShed || (status === plan.wrong?.status && "step" in plan.wrong))
    )
      return orAsRecorded(`every request was refused (${replies.map(({ status }) => status)})`);
    played += 1;
    if (before.length + queries.length > 0) await pause();
    const [after, now] = [await read(), count()];
    const counted = new Map(queries.map((query, at) => [query, (now[at] ?? 0) - (counts[at] ?? 0)]));
    return { values, replies, before, after, counted };
  };
}

interface Choices {
  readonly steps: ScriptPlan["steps"];
  readonly rounds: number;
  say(line: string): void;
}

export async function reproduce(
  plan: ScriptPlan,
  play: Play,
  checks: readonly Check[],
  { steps, rounds, say }: Choices,
) {
  const memory = new Map<string, Map<string, string>[]>();
  const isRace = steps.some(({ length }) => length > 1);
  let [decided, reason] = [0, "no round could tell."];
  try {
    for (let number = 1; number <= rounds; number += 1) {
      // Some races need one request to be a little ahead.
      const round = await play(steps, number % 3 === 0);
      say(`round ${number}: ${round.replies.map(({ status }) => status).join(", ")}`);
      const shed = round.replies.find(({ isShed }) => isShed);
      if (shed) reason = `requests were refused with ${shed.status}. Use a URL without a rate limit.`;
      let isDecided = false;
      for (const check of checks) {
        const harm = await check(round, plan, play, memory);
        if (harm) return { code: 1, line: `FAIL: ${harm}` };
        isDecided ||= harm === false && !shed;
      }
      decided += Number(isDecided);
    }
  } catch (error) {
    const { usedUpAfter, message } = error as Error & { usedUpAfter?: number };
    if (!usedUpAfter) throw error;
    reason = `${message}. The rounds may have used up a stock or a limit. For more, restore the seed data.`;
    if (decided > 0) say(`The script ends early: ${reason}`);
  }
  if (decided === 0) return { code: 3, line: `UNDECIDED: ${reason}` };
  const result = decided === 1 ? "the one round that could tell showed no harm" : `${decided} rounds showed no harm`;
  const ofRace = isRace ? " A race can miss, or need one URL for each replica." : "";
  const ofBurst =
    isRace && plan.burst && steps !== plan.burst.steps
      ? " The run sent more requests at once: add --burst to do that too."
      : "";
  return { code: 0, line: `PASS: ${result}.${ofRace}${ofBurst}` };
}
