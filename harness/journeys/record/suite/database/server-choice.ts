/** Chooses the PostgreSQL server for a suite. The included one is safer, because the suite may drop anything there. */
import { Failure } from "../../../../core/fail.ts";
import { type Backend, EMBEDDED } from "../../../../service/backend.ts";
import { SuiteFailure } from "../suite-failure.ts";
import { SuiteDatabase } from "./suite-database.ts";

/** Uses the `given` server only if the included one does not work, as for a service that needs pgvector. */
export async function withSuiteDatabase<Result>(
  given: Backend,
  work: (database: SuiteDatabase) => Promise<Result>,
): Promise<Result> {
  const on = async (backend: Backend): Promise<Result> => {
    using database = new SuiteDatabase(backend);
    return await work(database);
  };
  return on(EMBEDDED).catch((error: unknown) => {
    const mayBeServer =
      error instanceof SuiteFailure ? /\bextension\b/.test(error.log ?? "") : error instanceof Failure;
    if (given.kind === "embedded" || !mayBeServer) throw error;
    return on(given);
  });
}
