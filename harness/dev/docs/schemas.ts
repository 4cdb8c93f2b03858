/** Makes the published JSON Schemas from the schemas that Idemproof itself uses. `npm run schemas` writes them. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { z } from "zod";
import { packageRoot } from "../../api/package.ts";
import { benchSchema } from "../../load/bench/report/bench-report.ts";
import { loadSchema } from "../../load/report/load-report.ts";
import { clientSchema } from "../../model/client/client.ts";
import { reportSchema } from "../../report/report.ts";
import { runSummarySchema } from "../../report/run-summary-schema.ts";
import { targetFileSchema } from "../../target-file/schema/target-file-schema.ts";
import { withDottedKeysInSchema } from "./dotted-schema.ts";
import { asTyped } from "./typed-schema.ts";

export interface PublishedSchema {
  /** The path, relative to the project's folder. */
  readonly path: string;
  readonly text: string;
}

export function publishedSchemas(): readonly PublishedSchema[] {
  return [
    published("target", targetFileSchema, "input", "A target of Idemproof: an API under test"),
    published("client", clientSchema, "input", "A client of Idemproof: a program that calls an API"),
    published("report", reportSchema, "output", "A report of Idemproof"),
    published("summary", runSummarySchema, "output", "The findings and questions of a run of Idemproof"),
    published("bench", benchSchema, "output", "A bench of Idemproof"),
    published("load", loadSchema, "output", "A load of Idemproof"),
  ];
}

/** Uses JSON Schema draft 7, which editors support. `input` describes a file before defaults are filled in. */
function published(name: string, schema: z.ZodType, io: "input" | "output", title: string): PublishedSchema {
  const { $schema, title: _, ...rest } = z.toJSONSchema(schema, { io, target: "draft-7" });
  const whole = { $schema, title, ...rest };
  const typed = io === "input" ? asTyped(whole) : whole;
  const document = name === "target" ? withDottedKeysInSchema(typed) : typed;
  return { path: `harness/${name}.schema.json`, text: `${JSON.stringify(document, null, 2)}\n` };
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  for (const { path, text } of publishedSchemas()) writeFileSync(join(packageRoot, path), text);
}
