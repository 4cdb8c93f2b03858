/** The database ends the transaction to resolve a deadlock (40P01). The transaction has no effect. */
import { databaseError } from "./database-error.ts";

export const deadlock = databaseError("deadlock", { sqlState: "40P01", message: "deadlock detected" });
