/** Settles like the work, or resolves to null after `ms`. The work goes on, but no timer outlasts the wait. */
export function withTimeLimit<Value>(work: Promise<Value>, ms: number): Promise<Value | null> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, ms, null);
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}
