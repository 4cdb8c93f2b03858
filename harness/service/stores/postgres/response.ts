/** Finds the end of PostgreSQL's response to one step, and summarises it. */
import type { StepResult } from "../../store-proxy/held-session.ts";
import { BodyReader, type Message } from "./messages.ts";

export interface Expectation {
  /** The response ends when this many statements are executed. Default: it ends with ReadyForQuery. */
  readonly executes?: number;
  /** The types of the messages that the server sends for the proxy's own `begin` or `commit`, in order. */
  readonly own?: readonly string[];
}

/** CommandComplete, PortalSuspended, and EmptyQueryResponse. */
const EXECUTED = ["C", "s", "I"];
const ERROR_FIELDS_MAX = 20;

export class PostgresResponse {
  readonly #own: string[];
  #executesLeft: number | null;
  #rows = 0;
  result: StepResult = { result: "", hasFailed: false };

  constructor({ executes, own = [] }: Expectation) {
    this.#executesLeft = executes ?? null;
    this.#own = [...own];
  }

  /** `isOwn` means that the message answers a statement of the proxy, so the client must not get it. */
  add(one: Message): { readonly isOwn: boolean; readonly isLast: boolean } {
    if (this.#own[0] === one.type) {
      this.#own.shift();
      return { isOwn: true, isLast: one.type === "Z" && this.#own.length === 0 };
    }
    this.#read(one);
    if (this.#executesLeft === null) return { isOwn: false, isLast: one.type === "Z" };
    if (EXECUTED.includes(one.type)) this.#executesLeft -= 1;
    return { isOwn: false, isLast: this.result.hasFailed || this.#executesLeft <= 0 };
  }

  #read(one: Message): void {
    if (one.type === "E") this.result = { result: errorText(one), hasFailed: true };
    else if (one.type === "C") this.result = { ...this.result, result: new BodyReader(one).text() };
    else if (one.type === "D") this.#rows += 1;
    // On PortalSuspended, use our own row count. The client fetched a limited number of rows, so the server sends no
    // total.
    else if (one.type === "s") this.result = { ...this.result, result: `SELECT ${this.#rows}` };
  }
}

function errorText(one: Message): string {
  const body = new BodyReader(one);
  const fields = new Map<string, string>();
  for (let name = body.byte(); name !== "\0" && fields.size < ERROR_FIELDS_MAX; name = body.byte()) {
    fields.set(name, body.text());
  }
  return `error ${fields.get("C") ?? ""}: ${fields.get("M") ?? ""}`;
}
