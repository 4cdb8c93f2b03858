/** The constants and types that the main thread shares with its watchdog thread. */

export const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/**
 * The time allowed for a graceful shutdown after a signal. The rest of the ten-second limit is for the reaper, which
 * ends leftover processes.
 */
export const WIND_DOWN_MS = 7_500;

/** `npx` passes on the Ctrl-C that the terminal has already sent to this process. Signals this close count as one. */
export const SAME_SIGNAL_MS = 500;

/** The `process` event that the watchdog emits to end a busy main thread. */
export const OVERDUE = "idemproof:overdue";

/** `winds-down` means that the command needs time to shut down after a signal. */
export type ToWatchdog = "winds-down" | "signal";
