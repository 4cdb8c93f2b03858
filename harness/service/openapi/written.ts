/** An object in a parsed OpenAPI document. */
export type Written = Readonly<Record<string, unknown>>;
