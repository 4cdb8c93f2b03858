/**
 * The compact form of an attempt in a load test. The requests differ only in their identifiers, so the history stores
 * one template per kind of request. A `plain` event replaces an `invoked` and a `completed` event without loss.
 */
import type { Body, Headers, Micros } from "../target/operation.ts";

/**
 * The placeholders of a template. JSON escapes these characters, so no serialised attempt contains them. Each character
 * code is an index into `PlainEvent.names`.
 */
export const GAPS = {
  id: "\u0000",
  operation: "\u0001",
  reference: "\u0002",
  key: "\u0003",
  number: "\u0004",
} as const;

export interface TemplateEvent {
  readonly type: "template";
  readonly at: Micros;
  readonly template: number;
  /** The attempt as JSON, with `GAPS` in place of its identifiers. */
  readonly attempt: string;
  /** The headers of the first response. */
  readonly headers: Headers;
}

/** The compact event for an operation whose first attempt succeeded. */
export interface PlainEvent {
  readonly type: "plain";
  /** When the attempt ended. `from` is when it was sent. */
  readonly at: Micros;
  readonly from: Micros;
  readonly template: number;
  readonly names: readonly [id: string, operation: string, reference: string, key: string, number?: string];
  readonly status: number;
  /** The response headers. Default: those of the template. */
  readonly headers?: Headers;
  readonly body: Body;
}
