/** A session that survives a server crash, by reconnecting on its next use. */
import type { PostgresSession } from "./session.ts";

export interface RenewedSession extends AsyncDisposable {
  current(): Promise<PostgresSession>;
}

export async function renewedSession(open: () => Promise<PostgresSession>): Promise<RenewedSession> {
  let session: Promise<PostgresSession> | undefined;
  let isClosed = false;
  const forget = (): void => {
    if (!isClosed) session = undefined;
  };
  const current = (): Promise<PostgresSession> => {
    if (session === undefined) {
      session = open();
      // The error is not handled here, because the caller gets it from the returned promise.
      session.then((opened) => opened.once("end", forget), forget);
    }
    return session;
  };
  await current();
  return {
    current,
    async [Symbol.asyncDispose]() {
      isClosed = true;
      await (await session)?.[Symbol.asyncDispose]();
    },
  };
}
