/**
 * Builds the reference page for client tests: the keys of a client file, scenarios, invariants, and the mock's faults.
 */

import { clientInvariants } from "../../clients/judge/invariants/list.ts";
import { clientScenarios } from "../../clients/play/scenarios.ts";
import { clientSchema } from "../../model/client/client.ts";
import { RESPONSE_FAULTS } from "../../model/client/response-fault.ts";
import { strict } from "../../model/contracts/strict.ts";
import { formOf } from "../../target-file/schema/form.ts";
import { KeyTables } from "./key-tables.ts";
import { code, example, table, text } from "./markdown.ts";

export function clientsPage(): string {
  const links = {
    contract: "an id from `idemproof list contracts`, or [a contract](contracts.md)",
    operation: "a map like `key`",
  };
  return [
    "# Reference for clients",
    example("npx idemproof list client-invariants", "  key-is-sent                 must: …"),
    "[The guide](../guides/clients.md) tests a client with flags. For more settings, run `npx idemproof client client.yaml`.",
    "## The keys of a client file",
    new KeyTables(links).of(formOf(clientSchema)),
    "## Scenarios",
    table(
      ["scenario", "what happens"],
      clientScenarios(strict).map(({ id, title }) => [code(id), text(title)]),
    ),
    ...Object.entries(clientInvariants).flatMap(([mode, invariants]) => [
      `## Invariants of ${code(mode)}`,
      table(
        ["invariant", "what must hold"],
        invariants.map(({ id, statement }) => [code(id), text(statement)]),
      ),
    ]),
    "## Faults of `serve`",
    table(
      ["fault", "what happens"],
      Object.entries(RESPONSE_FAULTS).map(([name, words]) => [code(name), text(words)]),
    ),
  ].join("\n\n");
}
