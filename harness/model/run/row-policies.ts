/** The database role of the service, as far as it decides which row policies apply. */

/** The values of `tables.role` that name no role. */
export const OWNER = "owner";
export const NON_OWNER = "non-owner";
export const SUPERUSER = "superuser";

/** Row policies that may restrict the service in production, and did not restrict it in the run. */
export interface BypassedPolicies {
  /** The tables that have such policies, and that the service has used. */
  readonly tables: readonly string[];
  /** Why the policies did not apply. */
  readonly reason: string;
  /** The values of `tables.role` that would settle the question. */
  readonly roles: readonly string[];
}

/** What a run reports about the row security of the service. */
export interface AppliedRights {
  readonly facts: { readonly bypassedPolicies?: BypassedPolicies };
  /** Names each role that Idemproof has worked out itself, because the verdict depends on it. */
  readonly notes: readonly string[];
}
