import type { ServerOptions } from "./server-options.ts";
import type { LabStore } from "./store.ts";

export interface LabOptions extends ServerOptions {
  /** The stores that a target file can name. */
  readonly stores: readonly LabStore[];
}
