/** A statement exceeds the time limit of the database (57014). Its transaction has no effect. */
import { databaseError } from "./database-error.ts";

export const statementTimeout = databaseError("statement-timeout", {
  sqlState: "57014",
  message: "canceling statement due to statement timeout",
});
