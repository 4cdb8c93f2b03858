/** The database reports a serialization failure (40001). The transaction has no effect and may be retried. */
import { databaseError } from "./database-error.ts";

export const serializationFailure = databaseError("serialization-failure", {
  sqlState: "40001",
  message: "could not serialize access due to concurrent update",
});
