/**
 * The short form of an attempt in a load. Its requests differ only in their names, so a history has each kind of request
 * once. A `plain` event then stands for an `invoked` and a `completed` event, and loses nothing of them.
 */
import type { Body, Headers, Micros } from "../target/operation.ts";

/** JSON escapes these characters, so no attempt holds them. The code of each is its place in `PlainEvent.names`. */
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
  /** In JSON, with `GAPS` in place of its names. */
  readonly attempt: string;
  /** Of the first response. */
  readonly headers: Headers;
}

/** The first attempt of an operation, which got a success. */
export interface PlainEvent {
  readonly type: "plain";
  /** When it ended, and when it was sent. */
  readonly at: Micros;
  readonly from: Micros;
  readonly template: number;
  readonly names: readonly [id: string, operation: string, reference: string, key: string, number?: string];
  readonly status: number;
  /** Left out: those of the template. */
  readonly headers?: Headers;
  readonly body: Body;
}
