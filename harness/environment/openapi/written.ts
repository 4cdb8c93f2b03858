/** A map in a document. */
export type Written = Readonly<Record<string, unknown>>;
