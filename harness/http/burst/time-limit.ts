/**
 * Waits for `work`, or resolves to null after `ms`. A timeout does not cancel the work. The timer is cleared when the
 * work ends.
 */
export function withTimeLimit<Value>(work: Promise<Value>, ms: number): Promise<Value | null> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, ms, null);
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}
