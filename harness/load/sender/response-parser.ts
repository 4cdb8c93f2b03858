/** Reads the responses that arrive over one connection, as strictly as `node:http` and with the same parser. */
import { maxHeaderSize } from "node:http";
import { ResponseReader } from "../../http/burst/response-reader.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { loadLlhttp, NO_BODY, OK, PAUSED, PAUSED_UPGRADE, RESPONSE, STOP } from "./llhttp.ts";

/** Size of the buffer that connections read into. */
export const READ_BYTES = 64 * 1024;

/** `unfinished`: more bytes must come. `switched`: the target switched to another protocol. */
export type Progress = "unfinished" | "complete" | "switched" | "oversized" | "malformed";

/** Whitespace at its end is not part of a header's value (RFC 9112 section 5.1). */
const BLANK_AT_END = /[ \t]$/;
/** If one of these headers is repeated, only its first value is kept. This matches `node:http`, which `run` uses. */
const SINGLE_HEADERS: ReadonlySet<string> = new Set([
  "age",
  "content-length",
  "content-type",
  "etag",
  "expires",
  "last-modified",
  "location",
  "retry-after",
  "server",
]);

const HEAD_END = "\r\n\r\n";

const llhttp = loadLlhttp({
  onHeaderName: (at, bytes) => (repeated === null ? active.onHeaderName(textAt(at, bytes)) : OK),
  onHeaderValue: (at, bytes) => (repeated === null ? active.onHeaderValue(textAt(at, bytes)) : OK),
  onHeadersComplete: (status, keepsConnection) => active.onHeadersComplete(status, keepsConnection),
  onBody: (at, bytes) => active.onBody(chunk.subarray(at - input, at - input + bytes)),
  onMessageComplete: () => active.onMessageComplete(),
});
/** The address of the input buffer in llhttp's WebAssembly memory. */
const input = llhttp.malloc(READ_BYTES);
let memory = new Uint8Array(llhttp.memory.buffer);
/**
 * The parser and the bytes that llhttp is currently processing. Module-level variables are safe, because llhttp is
 * synchronous.
 */
let active: ResponseParser;
let chunk: Buffer;
/** `chunk` as text, made when the first header needs it. */
let chunkText: string | null = null;

/** Where the last piece of a header ended in `chunk`. */
let textUntil = 0;
/**
 * The last header block that arrived in one piece. Most responses repeat it byte for byte, and then share its parsed
 * headers.
 */
let lastHead: { readonly bytes: Buffer; readonly headers: Record<string, string> } | null = null;
/** The headers of `lastHead`, while llhttp reads an identical header block. */
let repeated: Record<string, string> | null = null;
/** The header block that llhttp is reading began at the start of `chunk`. */
let isAtStart = false;

function repeatedIn(buffer: Buffer, bytes: number): typeof repeated {
  if (lastHead === null || lastHead.bytes.length > bytes) return null;
  return lastHead.bytes.compare(buffer, 0, lastHead.bytes.length) === 0 ? lastHead.headers : null;
}

function rememberHead(headers: Record<string, string>): void {
  if (chunkText?.startsWith(HEAD_END, textUntil))
    lastHead = { bytes: Buffer.from(chunk.subarray(0, textUntil + HEAD_END.length)), headers };
}

function textAt(at: number, bytes: number): string {
  textUntil = at - input + bytes;
  chunkText ??= chunk.toString("latin1");
  return chunkText.slice(at - input, at - input + bytes);
}

/** Caches lower-case header names. V8 looks up a property faster with a string that it has used as a key before. */
const lowerCases = new Map<string, string>();
const NAMES_MAX = 256;

function lowerCaseOf(name: string): string {
  let lower = lowerCases.get(name);
  if (lower === undefined) {
    lower = name.toLowerCase();
    if (lowerCases.size < NAMES_MAX) lowerCases.set(name, lower);
  }
  return lower;
}

export class ResponseParser implements Disposable {
  readonly #parser = llhttp.llhttp_alloc(RESPONSE);
  #isForHead = false;
  #hasRead = false;
  #status = 0;
  #headers: Record<string, string> = {};
  #body = new ResponseReader();
  #isComplete = false;
  #isOversized = false;
  #keepsConnection = false;
  /** The current header. Its name and its value may each arrive in several pieces. */
  #name = "";
  #value = "";
  #isInValue = false;
  #headerBytes = 0;

  /** Must be called before each request, with that request's method. */
  start(method: string): void {
    this.#isForHead = method === "HEAD";
    this.#hasRead = false;
    this.#status = 0;
    this.#headers = {};
    this.#body = new ResponseReader();
    this.#isComplete = false;
    this.#headerBytes = 0;
  }

  /** Whether the headers of the final (not 1xx) response have arrived. */
  get hasBegun(): boolean {
    return this.#status >= 200;
  }

  /** Whether the connection can be reused: the server keeps it open, and no bytes followed the response. */
  get keepsConnection(): boolean {
    return this.#keepsConnection;
  }

  get answer(): Outcome {
    return this.#body.outcome(this.#status, this.#headers);
  }

  /** Why the response is malformed. */
  get problem(): string {
    if (this.#headerBytes > maxHeaderSize) return "Parse Error: Header overflow";
    const bytes = new Uint8Array(llhttp.memory.buffer);
    const at = llhttp.llhttp_get_error_reason(this.#parser);
    return `Parse Error: ${Buffer.from(bytes.subarray(at, bytes.indexOf(0, at))).toString()}`;
  }

  /** Reads the first `bytes` of the buffer, which the caller may reuse afterwards. */
  read(buffer: Buffer, bytes: number): Progress {
    active = this;
    chunk = buffer.subarray(0, bytes);
    chunkText = null;
    isAtStart = !this.#hasRead;
    repeated = isAtStart ? repeatedIn(buffer, bytes) : null;
    this.#hasRead = true;
    // When llhttp's memory grows, the old view of it becomes empty.
    if (memory.length === 0) memory = new Uint8Array(llhttp.memory.buffer);
    memory.set(chunk, input);
    const result = llhttp.llhttp_execute(this.#parser, input, bytes);
    if (result === PAUSED) {
      if (llhttp.llhttp_get_error_pos(this.#parser) < input + bytes) this.#keepsConnection = false;
      llhttp.llhttp_resume(this.#parser);
      return "complete";
    }
    if (result === OK) return "unfinished";
    if (result === PAUSED_UPGRADE) return "switched";
    return this.#isOversized ? "oversized" : "malformed";
  }

  /** Call it when the server has ended the connection. Returns true if that completed the response. */
  end(): boolean {
    active = this;
    llhttp.llhttp_finish(this.#parser);
    return this.#isComplete;
  }

  onHeaderName(text: string): number {
    // A field after the body is a trailer. It counts towards the size limit, but is not stored.
    if (this.hasBegun) return this.#countHeader(text);
    if (this.#isInValue) this.#addHeader();
    this.#name += text;
    return this.#countHeader(text);
  }

  onHeaderValue(text: string): number {
    if (this.hasBegun) return this.#countHeader(text);
    this.#isInValue = true;
    this.#value += text;
    return this.#countHeader(text);
  }

  onHeadersComplete(status: number, keepsConnection: boolean): number {
    if (this.#isInValue) this.#addHeader();
    this.#headerBytes = 0;
    this.#status = status;
    this.#keepsConnection = keepsConnection;
    // The headers of an interim response do not belong to the final one.
    if (status < 200) this.#headers = {};
    else if (repeated !== null) this.#headers = repeated;
    else if (isAtStart) rememberHead(this.#headers);
    isAtStart = false;
    repeated = null;
    return this.#isForHead ? NO_BODY : OK;
  }

  onBody(bytes: Buffer): number {
    this.#isOversized = !this.#body.add(Buffer.from(bytes));
    return this.#isOversized ? STOP : OK;
  }

  onMessageComplete(): number {
    this.#isComplete = this.hasBegun;
    return this.#isComplete ? PAUSED : OK;
  }

  #addHeader(): void {
    const name = lowerCaseOf(this.#name);
    const value = BLANK_AT_END.test(this.#value) ? this.#value.trimEnd() : this.#value;
    const before = Object.hasOwn(this.#headers, name) ? this.#headers[name] : undefined;
    if (before === undefined) this.#headers[name] = value;
    else if (!SINGLE_HEADERS.has(name)) this.#headers[name] = `${before}, ${value}`;
    this.#name = "";
    this.#value = "";
    this.#isInValue = false;
  }

  #countHeader({ length }: string): number {
    this.#headerBytes += length;
    return this.#headerBytes > maxHeaderSize ? STOP : OK;
  }

  [Symbol.dispose](): void {
    llhttp.llhttp_free(this.#parser);
  }
}
