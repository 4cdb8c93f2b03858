/** One write of a fault-free request, as the store proxy saw it. Advice about transactions rests on these. */
export interface PlainWrite {
  /** The beginning of the statement, without values. */
  readonly text: string;
  /** Writes with the same number commit together. Numbers rise in the order of the commits, from 1. */
  readonly commit: number;
  /** The client's key, or a hash of it, is among its values. */
  readonly hasKey: boolean;
  /** It writes a table that the `effects` query reads. */
  readonly isEffect: boolean;
  /** Its name in the target file, with its own name if one server has several. Left out if the request uses only one. */
  readonly database?: string;
}
