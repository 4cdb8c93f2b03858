/** Cleanups that must also run if the process exits in the middle of its work, as after Ctrl-C or a crash. */

const pending = new Set<() => void>();
process.on("exit", () => {
  for (const cleanup of pending) {
    try {
      cleanup();
    } catch {
      // Ignores the error, so that the other cleanups still run. The process has already reported why it exits.
    }
  }
});

/** Runs `cleanup` once: when the result is disposed of, or else at the exit. */
export function atEnd(cleanup: () => void): Disposable {
  pending.add(cleanup);
  return { [Symbol.dispose]: () => void (pending.delete(cleanup) && cleanup()) };
}
