/**
 * llhttp, the parser of `node:http`, in the build that undici ships for its own use. undici does not promise to keep
 * that file, so package.json pins its version, and sender.test.ts fails if a new version does not fit.
 */
import { createRequire } from "node:module";

/** The functions used here. Parsers and data are addresses in llhttp's memory. */
export interface Llhttp {
  readonly memory: { readonly buffer: ArrayBuffer };
  malloc(bytes: number): number;
  llhttp_alloc(type: number): number;
  llhttp_free(parser: number): void;
  llhttp_execute(parser: number, data: number, bytes: number): number;
  llhttp_finish(parser: number): number;
  llhttp_resume(parser: number): void;
  llhttp_get_error_pos(parser: number): number;
  llhttp_get_error_reason(parser: number): number;
}

/** Called while `llhttp_execute` or `llhttp_finish` runs. `at` is an address; the result is one of the codes below. */
export interface LlhttpCallbacks {
  onHeaderName(at: number, bytes: number): number;
  onHeaderValue(at: number, bytes: number): number;
  onHeadersComplete(status: number, keepsConnection: boolean): number;
  onBody(at: number, bytes: number): number;
  onMessageComplete(): number;
}

/** The type of parser that reads responses. */
export const RESPONSE = 2;
export const OK = 0;
export const PAUSED = 21;
export const PAUSED_UPGRADE = 22;
/** Returned by a callback: stops the parser with an error. */
export const STOP = -1;
/** Returned by `onHeadersComplete`: no body follows, whatever the headers say. */
export const NO_BODY = 1;

/** Declares the `WebAssembly` global, because neither Node's types nor the `lib` of tsconfig.json include it. */
declare const WebAssembly: {
  readonly Module: new (code: Buffer) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown };
};

export function loadLlhttp(callbacks: LlhttpCallbacks): Llhttp {
  const code = createRequire(import.meta.url)("undici/lib/llhttp/llhttp-wasm.js") as Buffer;
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(code), {
    env: {
      wasm_on_url: () => OK,
      wasm_on_status: () => OK,
      wasm_on_message_begin: () => OK,
      wasm_on_header_field: (_: number, at: number, bytes: number) => callbacks.onHeaderName(at, bytes),
      wasm_on_header_value: (_: number, at: number, bytes: number) => callbacks.onHeaderValue(at, bytes),
      wasm_on_headers_complete: (_: number, status: number, __: number, keepsConnection: number) =>
        callbacks.onHeadersComplete(status, keepsConnection === 1),
      wasm_on_body: (_: number, at: number, bytes: number) => callbacks.onBody(at, bytes),
      wasm_on_message_complete: () => callbacks.onMessageComplete(),
    },
  });
  return exports as Llhttp;
}
