/** Validates the contract name in `contract.extends` and the invariant ids in `contract.levels`. */

import { suggestion } from "../../core/nearest-name.ts";
import { contracts } from "../../model/contracts/list.ts";
import { INVARIANT_IDS } from "../../model/run/invariant.ts";
import { type Json, mapIn, valueIn } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";

export function contractRules(file: Json): readonly Mistake[] {
  return [...profile(file), ...levels(file)];
}

function profile(file: Json): readonly Mistake[] {
  const path = ["contract", "extends"];
  const given = valueIn(file, path);
  const known = contracts.map(({ id }) => id);
  if (typeof given !== "string" || known.includes(given)) return [];
  // For a publisher's name, suggest that publisher's versions rather than a name with similar spelling.
  const versions = known.filter((id) => id.startsWith(`${given.toLowerCase()}-`));
  return [
    {
      path,
      problem: `found ${found(given)}, expected one of ${known.join(", ")}${suggestion(given, versions.length > 0 ? versions : known)}`,
    },
  ];
}

function levels(file: Json): readonly Mistake[] {
  const known: readonly string[] = INVARIANT_IDS;
  const unknown = Object.keys(mapIn(file, ["contract", "levels"])).filter((id) => !known.includes(id));
  return unknown.map((id) => {
    const hint = suggestion(id, known) || `: one of ${known.join(", ")}`;
    const problem = `found ${found(id)}, expected the id of an invariant${hint}`;
    return { path: ["contract", "levels", id], isName: true, problem };
  });
}
