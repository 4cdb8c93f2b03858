/**
 * Builds the reference page for client tests: the keys of a client file, scenarios, invariants, and the mock's faults.
 */

import { clientInvariants } from "../../client/judge/invariants/list.ts";
import { clientScenarios } from "../../client/play/scenarios.ts";
import { strict } from "../../contracts/strict.ts";
import { clientSchema } from "../../model/client/client.ts";
import { RESPONSE_FAULTS } from "../../model/client/response-fault.ts";
import { formOf } from "../../target-file/schema/form.ts";
import { KeyTables } from "./key-tables.ts";
import { code, table, text } from "./markdown.ts";

export function clientsPage(): string {
  const links = { contract: "the id of a profile, or [a contract](contracts.md)", operation: "a map like `key`" };
  return [
    "# Reference for clients",
    "[The guide to clients](../guides/clients.md) has an example. [Clients](clients.md) says how a client is judged.",
    "## The keys of a client file",
    new KeyTables(links).of(formOf(clientSchema)),
    "## Scenarios",
    table(
      ["scenario", "what happens", "what must hold"],
      clientScenarios(strict).map(({ id, title, requirement }) => [code(id), text(title), text(requirement)]),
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
