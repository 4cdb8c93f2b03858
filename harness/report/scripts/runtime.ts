/** The code of every script. script-text.ts copies the text of these functions, so they may use only their arguments and globals. */
import type {
  ResponsePlace,
  responseFields,
  ScriptRequest,
  ScriptRequests,
  ScriptSignature,
} from "../../model/run/script-plan.ts";

export interface ScriptPlan extends ScriptRequests {
  readonly rounds: number;
  readonly requestsMax: number;
  /** The pause after each step. */
  readonly pauseMs: number;
  /** How many replicas the failure needs. */
  readonly urls: number;
  /** The indexes of the requests that must take effect only once, even if they succeed several times. */
  readonly once: readonly number[];
  /** True if all requests are variants of the first one, such as a retry with a new token. */
  readonly isOneOperation?: true;
  /** The fields of a response that the checks compare. */
  readonly fields: readonly string[];
  /** The response that broke a promise: its step, its status, and the header that it lacked. */
  readonly wrong?: { readonly step: number; readonly status: number; readonly header?: string };
  /** Instructions that the script prints for checking the harm in the database. */
  readonly query: readonly string[];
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
}

/** If the service refuses what it accepted in earlier plays, the error has their number as `usedUpAfter`. */
type Play = (steps: ScriptPlan["steps"]) => Promise<Round>;

/** Returns the harm in words, false if there is none, or undefined if this round cannot tell. */
export type Check = (
  round: Round,
  plan: ScriptPlan,
  play: Play,
  memory: Map<string, Map<string, string>>,
) => Promise<string | false | undefined> | string | false | undefined;

type Sign = (signature: ScriptSignature, text: string) => string;

export function player(plan: ScriptPlan, urls: readonly string[], fieldsOf: typeof responseFields, sign: Sign): Play {
  let [sent, played, variesNames] = [0, 0, true];
  const pause = () => new Promise((resolve) => setTimeout(resolve, plan.pauseMs));
  const random = (letters: string) => letters.charAt(Math.random() * letters.length);
  const varied = (text: string) =>
    text.replace(/[a-z\d]{1,12}(?=[^a-z\d]*(@.*)?$)/i, (end) =>
      end.replace(/./g, (one) => random(one < "A" ? "12345678" : one < "a" ? "ABCDEF" : "abcdef")),
    );

  async function send(request: ScriptRequest, values: Map<string, string>): Promise<Reply> {
    if (++sent > plan.requestsMax) throw new Error(`stopped at the limit of ${plan.requestsMax} requests`);
    const fill = (text: string, encode: (value: string) => string = String) =>
      text.replace(/\{\{(\w*)\}\}/g, (_, name) => (name ? encode(values.get(name) ?? "") : "{{"));
    const { method, path, headers, hmac, signatures = [], saves = {}, takes = {} } = request;
    const isForm = headers["content-type"]?.includes("urlencoded");
    const body = fill(request.body ?? "", isForm ? encodeURIComponent : (one) => JSON.stringify(one).slice(1, -1));
    values.set("now", String(Math.floor(Date.now() / 1000)));
    for (const [at, one] of signatures.entries()) values.set(`signature${at}`, sign(one, fill(one.prefix) + body));
    if (hmac) values.set("signature", sign(hmac, fill(hmac.prefix) + body));
    const url = `${urls[sent % urls.length]?.replace(/\/$/, "")}/${fill(path, encodeURIComponent).slice(1)}`;
    const filled = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, fill(value)]));
    const signal = AbortSignal.timeout(30_000);
    const response = await fetch(url, { method, headers: filled, body: body || null, redirect: "manual", signal });
    const [{ status }, text] = [response, await response.text()];
    const fields = fieldsOf(text, ...["set-cookie", "location"].map((name) => response.headers.get(name) ?? ""));
    for (const [name, field] of Object.entries(saves)) values.set(name, fields.get(field) ?? "");
    const [ok, isShed] = [status < 400 && !fields.has("/errors/0/message"), [429, 502, 503, 504].includes(status)];
    const reply = { status, ok, isShed, text, fields, headers: response.headers };
    for (const [name, place] of Object.entries(takes)) values.set(name, valueIn(reply, place));
    return reply;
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

  return async function play(steps): Promise<Round> {
    const values = new Map(plan.secrets.map((name) => [name, process.env[name] ?? ""]));
    for (const [name, value] of Object.entries(plan.keys)) values.set(name, varied(value));
    for (const [name, value] of Object.entries(plan.names))
      values.set(name, variesNames ? varied(value.replace(/(?=@|$)/, "aaaaaaaa")) : value);
    const orAsRecorded = (problem: string, isInSetup = false) => {
      if (played > 0) throw Object.assign(new Error(problem), { usedUpAfter: played, isInSetup });
      if (!variesNames || Object.keys(plan.names).length === 0) throw new Error(problem);
      variesNames = false;
      return play(steps);
    };
    for (const request of plan.setup) {
      const { ok, status } = await send(request, values);
      if (!ok) return orAsRecorded(`${request.method} ${request.path} got ${status}`, true);
    }
    const read = () => pause().then(() => Promise.all(plan.reads.map((one) => send(one, values))));
    const [before, replies] = [await read(), [] as Round["replies"][number][]];
    for (const [step, requests] of steps.entries()) {
      const all = requests.map(async (request) => {
        replies.push({ request, step, ...(await send(plan.requests[request] as ScriptRequest, values)) });
      });
      await Promise.all(all).then(pause);
    }
    if (!replies.some(({ ok, isShed, status }) => ok || isShed || status === plan.wrong?.status))
      return orAsRecorded(`every request was refused (${replies.map(({ status }) => status)})`);
    played += 1;
    return { values, replies, before, after: await read() };
  };
}

export async function reproduce(plan: ScriptPlan, play: Play, checks: readonly Check[], say: (line: string) => void) {
  const memory = new Map<string, Map<string, string>>();
  let [code, reason] = [3, "no response can show this harm."];
  for (let number = 1; number <= plan.rounds; number += 1) {
    const round = await play(plan.steps);
    say(`round ${number}: ${round.replies.map(({ status }) => status).join(", ")}`);
    const shed = round.replies.find(({ isShed }) => isShed);
    if (shed) reason = `requests were refused with ${shed.status}. Use a URL without a rate limit.`;
    for (const check of checks) {
      const harm = await check(round, plan, play, memory);
      if (harm === false && !shed) code = 0;
      if (harm) return { code: 1, lines: [`FAIL: ${harm}`] };
    }
  }
  const result = code === 0 ? "PASS: no round showed the harm." : `UNDECIDED: ${reason}`;
  return { code, lines: [result, ...plan.query] };
}
