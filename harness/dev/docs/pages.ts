/** The reference pages, made from the code. `npm run docs` writes them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot } from "../../api/package.ts";
import { clientsPage } from "./clients.ts";
import { contractPage } from "./contract.ts";
import { optionsPage } from "./options.ts";
import { policyPage } from "./policy.ts";
import { targetFilePage } from "./target-file.ts";
import { TOLERANCES_SOURCE, tolerancesPage } from "./tolerances.ts";

export interface Page {
  /** The path, relative to the project's folder. */
  readonly path: string;
  readonly text: string;
}

export async function referencePages(): Promise<readonly Page[]> {
  return [
    page("docs/reference/options.md", "the help of harness/cli", await optionsPage()),
    page("docs/reference/target-file.md", "harness/model/target/target.ts", targetFilePage()),
    page("docs/reference/contracts.md", "harness/model/target/contract.ts and harness/model/contracts", contractPage()),
    page(
      "docs/reference/client-file.md",
      "harness/model/client/client.ts, clients/play, and clients/judge",
      clientsPage(),
    ),
    page("harness/journeys/judge/POLICY.md", "harness/journeys/judge/*policy.ts", policyPage()),
    page(
      "harness/operations/judge/TOLERANCES.md",
      `${TOLERANCES_SOURCE} and judge/evidence/excuses/excuses.ts`,
      tolerancesPage(),
    ),
  ];
}

function page(path: string, source: string, markdown: string): Page {
  const head = `<!-- \`npm run docs\` writes this page from ${source}. -->`;
  return { path, text: `${head}\n\n${markdown}\n` };
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  for (const { path, text } of await referencePages()) writeFileSync(join(packageRoot, path), text);
}
