/** Sends a burst with undici, using `Promise.all` over a pool of open, warm connections. */
import { Pool } from "undici";
import type { HttpRequest } from "../../model/target/operation.ts";

export class UndiciBurst implements AsyncDisposable {
  readonly #pool: Pool;
  readonly #duplicates: number;

  constructor(base: URL, duplicates: number) {
    this.#pool = new Pool(base, { connections: duplicates, pipelining: 1 });
    this.#duplicates = duplicates;
  }

  /** Uses every connection of the pool once. */
  async warm(): Promise<void> {
    await this.#send({ method: "GET", path: "/", headers: {}, body: "" });
  }

  /** Returns the number of 2xx responses. */
  async fire(request: HttpRequest): Promise<number> {
    const statuses = await this.#send(request);
    return statuses.filter((status) => status >= 200 && status < 300).length;
  }

  async #send({ method, path, headers, body }: HttpRequest): Promise<readonly number[]> {
    const options = { method, path, headers: { ...headers }, ...(body === "" ? {} : { body }) };
    return Promise.all(
      Array.from({ length: this.#duplicates }, async () => {
        const response = await this.#pool.request(options);
        await response.body.dump();
        return response.statusCode;
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.close();
  }
}
