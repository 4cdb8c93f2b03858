/** A barrier: it stops code at `pass` until the test calls `open`. So a test can act in the middle of a step. */
export class Gate {
  readonly #reached = deferred();
  readonly #opened = deferred();

  /** Settles when the first call of `pass` is waiting. */
  get reached(): Promise<void> {
    return this.#reached.promise;
  }

  async pass(): Promise<void> {
    this.#reached.resolve();
    await this.#opened.promise;
  }

  open(): void {
    this.#opened.resolve();
  }
}

function deferred(): { readonly promise: Promise<void>; resolve(): void } {
  let resolve = (): void => undefined;
  const promise = new Promise<void>((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}
