import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../core/fail.ts";
import type { Reply } from "../../../http/actions/offers.ts";
import { freshSignature, type Variables } from "../../../http/actions/signing/guessed-signs.ts";
import { type Cookies, cookieHeaderOf, cookiesIn, cookiesSentIn } from "../../../http/cookies.ts";
import { requestOf } from "../../../http/setup-request.ts";
import { TIMEOUT_MS } from "../../../http/traffic.ts";
import type { SavedStep, Upload } from "../../../model/target/journeys.ts";
import type { Values } from "../../../model/target/payload-format.ts";
import type { SetupRequest } from "../../../model/target/setup.ts";
import { withEnvironment } from "../../../target-file/environment-values.ts";
import { headersOf } from "../recorded.ts";
import { MOVES, type Move, movedDate, withDates } from "./dates.ts";

/**
 * The waits between retries. A replay is faster than a person, so a request may arrive before a job that it needs has
 * finished.
 */
const WAITS_MS = [250, 750, 2_000];
const TOO_EARLY = [404, 409, 423, 425, 429];

export class StepSender {
  /** The service's environment variables. */
  readonly variables: Variables;
  readonly #url: URL;
  readonly #signal: AbortSignal | undefined;
  readonly #cookies = new Map<number, Cookies>();

  /** The shifted value of each date in a successful write. Later steps must use the same value. */
  readonly #dates = new Map<string, string>();
  #move: Move = "days";

  constructor(url: URL, variables: Variables = process.env, signal?: AbortSignal) {
    this.variables = variables;
    this.#url = url;
    this.#signal = signal;
  }

  /** Sends the step, and retries while it may have come too early. Status 0 means that there was no response. */
  async send(step: SavedStep, values: Values, isDone: (reply: Reply) => boolean, mayWait = true): Promise<Reply> {
    let reply = await this.#sendDated(step, values, isDone);
    for (const ms of mayWait ? WAITS_MS : []) {
      if (isDone(reply) || !(step.request.method === "GET" || TOO_EARLY.includes(reply.status))) break;
      await sleep(ms, undefined, { signal: this.#signal });
      reply = await this.#sendDated(step, values, isDone);
    }
    return reply;
  }

  /** Tries each way to shift the step's dates until the service accepts one. */
  async #sendDated(step: SavedStep, values: Values, isDone: (reply: Reply) => boolean): Promise<Reply> {
    if (step.recordedAt === undefined) return this.#sendOnce(step, values);
    const times = { recordedMs: Date.parse(step.recordedAt), nowMs: Date.now() };
    const refusals = new Map<string, Reply>();
    for (const move of [this.#move, ...MOVES]) {
      const dates = new Map<string, string>();
      const request = withDates(step.request, (date, zone) => {
        const moved = this.#dates.get(date) ?? movedDate(date, zone, { ...times, move });
        dates.set(date, moved);
        return moved;
      });
      if (refusals.has(JSON.stringify(request))) continue;
      const reply = await this.#sendOnce({ ...step, request }, values);
      if (!isDone(reply)) {
        refusals.set(JSON.stringify(request), reply);
        continue;
      }
      this.#move = move;
      if (request.method !== "GET") for (const date of dates) this.#dates.set(...date);
      return reply;
    }
    return [...refusals.values()][0] as Reply;
  }

  async #sendOnce({ request: written, uploads, sign, client = 1 }: SavedStep, values: Values): Promise<Reply> {
    const { origin } = this.#url;
    const jar = this.#cookies.get(client) ?? new Map();
    // Adds `origin` and `referer`, which CSRF checks compare with the host.
    const ofBrowser = written.form !== undefined || jar.size > 0 ? { origin, referer: `${origin}/` } : {};
    const filled = withEnvironment(written, process.env).value as SetupRequest;
    const { method, path, body, headers: own } = requestOf(filled, ofBrowser, { key: randomUUID(), ...values });
    const cookie = cookieHeaderOf(cookiesSentIn(own), jar);
    try {
      const headers = new Headers({
        ...own,
        ...(sign && freshSignature(sign, own, body, this.variables)),
        ...(cookie !== "" && { cookie }),
      });
      if (uploads) headers.delete("content-type");
      const response = await fetch(origin + path, {
        method,
        headers,
        body: uploads ? multipartOf(body, uploads) : method === "GET" || body === "" ? null : body,
        redirect: "manual",
        signal: AbortSignal.any([AbortSignal.timeout(TIMEOUT_MS.most), ...(this.#signal ? [this.#signal] : [])]),
      });
      const reply = { status: response.status, headers: headersOf([...response.headers]), body: await response.text() };
      this.#cookies.set(client, new Map([...jar, ...cookiesIn(reply.headers)]));
      return reply;
    } catch (error) {
      this.#signal?.throwIfAborted();
      return { status: 0, headers: {}, body: `(no response: ${messageOf((error as Error).cause ?? error)})` };
    }
  }
}

function multipartOf(fields: string, uploads: readonly Upload[]): FormData {
  const form = new FormData();
  for (const [name, value] of new URLSearchParams(fields)) form.append(name, value);
  for (const { field, name, type, base64 } of uploads)
    form.append(field, new Blob([Buffer.from(base64, "base64")], { type }), name);
  return form;
}
