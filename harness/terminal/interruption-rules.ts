/** What the main thread and its watchdog agree on. */

export const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** After a signal, all remaining steps share this time. The reaper gets the rest of the ten seconds. */
export const WIND_DOWN_MS = 7_500;

/** `npx` passes on the Ctrl-C that the terminal has already sent to this process. Signals this close count as one. */
export const SAME_SIGNAL_MS = 500;

/** The event of `process` with which the watchdog ends a main thread that is computing. */
export const OVERDUE = "idemproof:overdue";

/** `winds-down`: the command wants time after a signal. */
export type ToWatchdog = "winds-down" | "signal";
