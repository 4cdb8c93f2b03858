/** Where Idemproof gets a server: it starts its own, it starts a container, or it uses one that already runs. */
export type Backend =
  | { readonly kind: "embedded" }
  | { readonly kind: "container" }
  /** The URL may hold a password, so it is never printed whole. */
  | { readonly kind: "url"; readonly url: string };

export interface Backends {
  readonly database: Backend;
  /** Default: the URL in IDEMPROOF_TOXIPROXY_URL, or embedded. */
  readonly toxiproxy?: Backend;
  /** Start the target even if no sandbox protects the servers and files that its project refers to. */
  readonly skipAddressCheck?: boolean;
}

export const EMBEDDED: Backend = { kind: "embedded" };

/** Returns a list with the backend's URL, or an empty list if the backend has no URL. */
export function urlOf(backend: Backend): readonly string[] {
  return backend.kind === "url" ? [backend.url] : [];
}

export function serversIn({ database, toxiproxy }: Partial<Backends>): readonly Backend[] {
  return [database, toxiproxy].filter((one) => one !== undefined);
}
