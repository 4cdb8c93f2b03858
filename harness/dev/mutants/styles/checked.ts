/**
 * The rewritten mutants from which CI draws. Each has had the right verdict, and its name fixes its words and the seed of
 * its run. Add a mutant when you have repaired its verdict. If one goes wrong, repair the engine, and keep the entry.
 */
export const CHECKED: readonly string[] = [
  "inbox/none@3+names",
  "inbox/condition-757a@1+names",
  "inbox/lock-58c6@3+names+language",
  "job/swallow-5017@3+names+language+numbers",
  "job/swallow-5017@211+names+numbers",
  "job/none@3+names+envelope+numbers+interleaved",
  "keys-go/key-51cf@3+envelope",
  "keys-python/swallow-2794@3+names+language+envelope",
  "lease/none@1+names+language+numbers",
  "market/none@211+names+language+in-turn",
  "market/own-lock-order@2+more-routes+other-sql",
  "outbox/none@1+names+language+numbers",
  "outbox/transaction-4d03@3+names+numbers",
  "redis/none@3+names+language+in-turn",
  "wallet/none@3+envelope+numbers+interleaved+alone",
  "wallet/none@1+more-routes+smaller-amounts+larger-limits+other-sql",
  "wallet/lock-1bc4@5+smaller-amounts+larger-limits+other-sql",
];
