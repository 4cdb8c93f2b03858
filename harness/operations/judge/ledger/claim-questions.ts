/** Asks the user whether blocked keys are ever released, if the run found no evidence either way. */
import { counted } from "../../../core/counted.ts";
import type { Question } from "../../../model/run/footprint.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { isServerError, name } from "../../../model/run/responses.ts";
import { outlooksIn } from "../evidence/keys/blocked-keys.ts";
import { claimText } from "../evidence/keys/claim-words.ts";

export function claimQuestions({ scenarios, run }: RunHistory): readonly Question[] {
  const all = scenarios.flatMap((history) => [...outlooksIn(history).values()]);
  // The tables in which backdating a record freed its key, which proves that their records have a lease.
  const leased = scenarios.flatMap((history) =>
    [...(history.blockedKeys?.values() ?? [])].flatMap(({ operation, claim, agedMs }) =>
      agedMs === undefined || outlooksIn(history).has(operation) ? [] : (claim?.table ?? []),
    ),
  );
  const open = all.filter(
    ({ fate, claim, agedMs }) => fate === "open" && (agedMs !== undefined || !leased.includes(claim?.table ?? "")),
  );
  const [example] = open;
  // Asks nothing if the user has answered, or if another key is already proved to be blocked.
  if (example === undefined || run?.hasNoLease || all.some(({ fate }) => fate === "blocked")) return [];
  const unseen = example.claim?.expiry === undefined ? "" : ", but the code may free it earlier";
  return [
    {
      name: "blocked keys",
      harms: open.some(({ last }) => isServerError(last)) ? ["stuck", "fails-for-good"] : ["stuck"],
      message: `${counted(open.length, "key")} got no final response, such as at ${name(example.last)}: ${claimText(example)}${unseen}. Does anything free the key of a request that was lost?`,
      choices: [
        { when: "if nothing does", line: "contract.leaseMs: never" },
        { when: "if it is free after a time (30 s is an example)", line: "contract.leaseMs: 30s" },
      ],
    },
  ];
}
