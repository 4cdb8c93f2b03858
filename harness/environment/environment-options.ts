import type { ServerOptions } from "./server-options.ts";
import type { StartedStore } from "./store.ts";

export interface EnvironmentOptions extends ServerOptions {
  /** The stores that a target file can name. */
  readonly stores: readonly StartedStore[];
}
