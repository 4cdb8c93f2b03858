/**
 * An in-process test service with a login, accounts, background jobs, and JSON, form, or XML bodies. Each `Trait`
 * switches on one feature or bug.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

export type Trait =
  | "form"
  | "xml"
  | "jobs"
  | "constant-token"
  | "keys-of-tokens"
  | "amount-rounded"
  | "key-ends-with-job"
  | "unnamed-second-job"
  | "endless-jobs"
  | "failed-with-effect"
  | "done-without-effect"
  | "vanishing-jobs"
  | "unreadable-jobs";

type Fields = Readonly<Record<string, unknown>>;
type Response = readonly [status: number, body: Fields, headers?: Readonly<Record<string, string>>];

export const TOKEN_BEGINNING = "secret-token-";
/** A token expires after this many uses, so that the machine's speed does not matter. A login revokes the old token. */
const TOKEN_USES = 14;
const ACCOUNT = 7;
const JOB_MS = 30;
/** Job defects skip this many jobs, which belong to the plain requests before the first scenario. */
const SPARED_JOBS = 2;

export class PayoutService implements AsyncDisposable {
  readonly #traits: ReadonlySet<Trait>;
  readonly #server = createServer(async (request, response) => {
    const [status, body, headers] = this.#response(request, await text(request).catch(() => "{}"));
    const isXml = this.#traits.has("xml") && request.url !== "/ledger";
    const elements = Object.entries(body).map(([name, value]) => `<${name}>${value}</${name}>`);
    response.writeHead(status, headers).end(isXml ? `<answer>${elements.join("")}</answer>` : JSON.stringify(body));
  });
  readonly #keys = new Map<string, { readonly fingerprint: string; readonly id: number }>();
  readonly #states: string[] = [];
  readonly #ledger: Fields[] = [];
  #token = "";
  #usesLeft = 0;
  /** The origin that the service uses in its `location` headers. */
  publicOrigin = "";
  requests = 0;

  constructor(traits: readonly Trait[]) {
    this.#traits = new Set(traits);
  }

  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await once(this.#server.close(), "close");
  }

  #response({ url = "", headers }: IncomingMessage, body: string): Response {
    this.requests += 1;
    if (url === "/ledger") return [200, { rows: this.#ledger }];
    if (url === "/token") {
      this.#token = TOKEN_BEGINNING + (this.#traits.has("constant-token") ? "" : randomUUID());
      this.#usesLeft = TOKEN_USES;
      return [200, { token: this.#token }];
    }
    if (headers.authorization !== `Bearer ${this.#token}` || this.#usesLeft === 0) return [401, {}];
    this.#usesLeft -= 1;
    if (url.startsWith("/jobs/")) return this.#job(Number(url.slice("/jobs/".length)));
    const key = headers["idempotency-key"];
    if (key === undefined) return [400, {}];
    if (url === "/accounts") return [201, { id: ACCOUNT }];
    const scope = this.#traits.has("keys-of-tokens") ? this.#token : "";
    return this.#payout(`${scope} ${key}`, fieldsIn(body, headers["content-type"]));
  }

  #payout(key: string, { account, amount, reference }: Fields): Response {
    if (Number(account) !== ACCOUNT || !(Number(amount) > 0)) return [400, {}];
    const fingerprint = `${this.#traits.has("amount-rounded") ? Math.round(Number(amount)) : Number(amount)}`;
    const known = this.#keys.get(key);
    if (known !== undefined && known.fingerprint !== fingerprint) return [422, {}];
    const effect = { reference, amount };
    if (known !== undefined && this.#traits.has("unnamed-second-job")) this.#start(key, effect);
    const id = known?.id ?? this.#start(key, effect);
    this.#keys.set(key, { fingerprint, id });
    const headers = { location: `${this.publicOrigin}/jobs/${id}`, "x-token": this.#token };
    return [this.#traits.has("jobs") ? 202 : 201, { id, state: this.#states[id] }, headers];
  }

  #start(key: string, effect: Fields): number {
    const id = this.#states.push("queued") - 1;
    if (this.#traits.has("jobs")) setTimeout(() => this.#end(id, key, effect), JOB_MS);
    else this.#ledger.push(effect);
    return id;
  }

  #end(id: number, key: string, effect: Fields): void {
    if (this.#suffers(id, "endless-jobs", "vanishing-jobs", "unreadable-jobs")) return;
    const fails = id >= SPARED_JOBS && id % 2 === 1;
    if (fails ? this.#suffers(id, "failed-with-effect") : !this.#suffers(id, "done-without-effect"))
      this.#ledger.push(effect);
    this.#states[id] = fails ? "failed" : "done";
    if (this.#suffers(id, "key-ends-with-job")) this.#keys.delete(key);
  }

  #job(id: number): Response {
    if (this.#suffers(id, "vanishing-jobs")) return [404, {}];
    return this.#suffers(id, "unreadable-jobs") ? [500, { state: "failed" }] : [200, { state: this.#states[id] }];
  }

  #suffers(id: number, ...defects: readonly Trait[]): boolean {
    return id >= SPARED_JOBS && defects.some((defect) => this.#traits.has(defect));
  }
}

function fieldsIn(body: string, type = ""): Fields {
  if (type.endsWith("json")) return JSON.parse(body);
  if (type.endsWith("urlencoded")) return Object.fromEntries(new URLSearchParams(body));
  return Object.fromEntries([...body.matchAll(/<(\w+)>([^<]*)<\//g)].map(([, name, value]) => [name, value]));
}
