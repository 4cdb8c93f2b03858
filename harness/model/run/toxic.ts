/** A network fault in Toxiproxy, which calls it a toxic. It applies to every connection of the link. */
export type Toxic = {
  /** `upstream` is what the client sends. `downstream` is what it receives. */
  readonly direction: "upstream" | "downstream";
} & (
  | /** Delays the data by `ms`, plus or minus `jitterMs`. */
  { readonly toxic: "latency"; readonly ms: number; readonly jitterMs: number }
  | { readonly toxic: "bandwidth"; readonly kilobytesPerSecond: number }
  /** Cuts the bytes into pieces of `averageBytes`, plus or minus `sizeVariation`, with a pause after each. */
  | {
      readonly toxic: "slicer";
      readonly averageBytes: number;
      readonly sizeVariation: number;
      readonly delayMicros: number;
    }
  /** Delays the closing of the connection by `ms`. */
  | { readonly toxic: "slow-close"; readonly ms: number }
  /**
   * Blocks all data, and closes the connection after `ms`. If `ms` is 0, the connection stays open until the toxic is
   * removed.
   */
  | { readonly toxic: "timeout"; readonly ms: number }
  /** The connection is reset `ms` after the first byte. */
  | { readonly toxic: "reset-peer"; readonly ms: number }
  /** The connection closes after this many bytes. */
  | { readonly toxic: "limit-data"; readonly bytes: number }
);
