/**
 * The outcomes of one scenario, each kept once, as the bytes of its JSON. A response keeps only the headers that an
 * invariant may read; the others, such as `date`, differ each time.
 */
import type { Body, Outcome, Responded } from "../../model/target/operation.ts";
import { ByteStore } from "./byte-store.ts";
import type { LineCursor } from "./line-cursor.ts";
import type { ResponseBytes } from "./response-bytes.ts";
import { SharedTexts } from "./shared-texts.ts";

const CLOSING_BRACE = 0x7d;
/**
 * For deduplication, a new response is compared with at most this many earlier responses to the same request. More
 * distinct ones are rare.
 */
const RESPONSES_COMPARED_MAX = 4;

export class Outcomes {
  readonly #bytes = new ByteStore();
  /** The end offset of each outcome, which is also the start of the next. */
  readonly #ends: number[] = [];
  /** The indexes of the stored responses to each distinct request (kind). */
  readonly #byKind = new Map<number, number[]>();
  /**
   * The index of the latest response with each status. It deduplicates generic responses, such as conflicts, across
   * operations.
   */
  readonly #byStatus = new Map<number, number>();
  /** Outcomes without a response, by their JSON. */
  readonly #withoutResponse = new Map<string, number>();
  readonly #response: ResponseBytes;

  /** `response`: a buffer for one response. Several scenarios may share it. */
  constructor(response: ResponseBytes) {
    this.#response = response;
  }

  /**
   * Returns the index of the outcome, and adds the outcome if it is new. `headers` names the response headers to keep.
   * Null keeps all.
   */
  indexOf(kind: number, outcome: Outcome, headers: readonly string[] | null): number {
    if (outcome.kind !== "responded") return this.#indexWithoutResponse(JSON.stringify(outcome));
    this.#response.take(withHeaders(outcome, headers));
    const known = this.#knownResponse(kind);
    return known >= 0 ? known : this.#addResponse(kind);
  }

  /**
   * Like `indexOf`, but reads the outcome from the cursor to the end of the line. Returns -1 if the line must be parsed
   * as JSON: it is not in the journal's exact format, or it has a new outcome without a response.
   */
  indexOnLine(kind: number, cursor: LineCursor, headers: readonly string[]): number {
    const { bytes, at, until } = cursor;
    // A complete line must end with the event's closing brace.
    if (bytes[until - 1] !== CLOSING_BRACE) return -1;
    if (!this.#response.takeFromLine(cursor, headers)) {
      return this.#withoutResponse.get(bytes.toString("utf8", at, until - 1)) ?? -1;
    }
    const known = this.#knownResponse(kind);
    if (known >= 0) return known;
    return isBody(this.#response.parsedBody()) ? this.#addResponse(kind) : -1;
  }

  /** All outcomes as objects, by index. */
  all(): readonly Outcome[] {
    const texts = new SharedTexts();
    return this.#ends.map((until, index) => {
      const outcome = JSON.parse(this.#bytes.text(this.#beginOf(index), until));
      // Intern the body, because invariants compare it with the bodies of its replays many times.
      if (isBody(outcome.body)) outcome.body.text = texts.share(outcome.body.text);
      return outcome as Outcome;
    });
  }

  /** Frees the deduplication indexes. Outcomes that are added later are stored again. */
  close(): void {
    this.#byKind.clear();
    this.#byStatus.clear();
    this.#withoutResponse.clear();
    this.#bytes.trim();
  }

  /** The index of the stored response that equals `#response`, or -1 if there is none. */
  #knownResponse(kind: number): number {
    const responses = this.#byKind.get(kind) ?? NONE;
    for (const index of responses) if (this.#isResponse(index)) return index;
    const last = this.#byStatus.get(this.#response.status);
    if (last === undefined || !this.#isResponse(last)) return -1;
    this.#remember(kind, last);
    return last;
  }

  #isResponse(index: number): boolean {
    return this.#response.isIn(this.#bytes, this.#beginOf(index), this.#ends[index] ?? 0);
  }

  #addResponse(kind: number): number {
    this.#response.addTo(this.#bytes);
    const index = this.#end();
    this.#byStatus.set(this.#response.status, index);
    this.#remember(kind, index);
    return index;
  }

  #remember(kind: number, index: number): void {
    const responses = this.#byKind.get(kind);
    if (responses === undefined) this.#byKind.set(kind, [index]);
    else if (responses.length < RESPONSES_COMPARED_MAX) responses.push(index);
  }

  #indexWithoutResponse(json: string): number {
    const known = this.#withoutResponse.get(json);
    if (known !== undefined) return known;
    this.#bytes.add(json);
    const index = this.#end();
    this.#withoutResponse.set(json, index);
    return index;
  }

  /** Ends the outcome whose bytes were added last, and returns its index. */
  #end(): number {
    this.#ends.push(this.#bytes.end);
    return this.#ends.length - 1;
  }

  #beginOf(index: number): number {
    return this.#ends[index - 1] ?? 0;
  }
}

const NONE: readonly number[] = [];

function withHeaders(response: Responded, names: readonly string[] | null): Responded {
  // Returns the result of a command (`exitCode`) unchanged, because it has no headers to filter.
  if (names === null || response.exitCode !== undefined) return response;
  const { kind, status, headers, body, learned } = response;
  const kept: Record<string, string> = {};
  for (const name of names) {
    const value = headers[name];
    if (value !== undefined) kept[name] = value;
  }
  return {
    kind,
    status,
    headers: kept,
    body,
    ...(learned && { learned }),
    ...(response.isThrottled && { isThrottled: true }),
  };
}

function isBody(body: unknown): body is Body {
  if (typeof body !== "object" || body === null) return false;
  return "text" in body && typeof body.text === "string" && "bytes" in body && typeof body.bytes === "number";
}
