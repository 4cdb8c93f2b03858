import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../api/package.ts";

/** Constants that are not tolerances: output limits, an HTTP status, a size threshold, and ledger defaults. */
const NO_MARGIN = /NAMED|SHOWN|LISTED|WITNESSES|EXAMPLES|^FORBIDDEN$|^FEW_EFFECTS$|^PART$|^ONCE$/;
const CONSTANT = /\bconst ([A-Z][A-Z_\d]*)(?:: \w+)? = (?:-?\d|\{[^}]*: -?\d)/g;
/** A share or a tolerance without a name, such as `0.05` or `1e-9`. */
const FRACTION = /(?<![\w.])(?:\d+\.\d+|\d+e-\d+)\b/g;
const COMMENT_OR_TEXT = /\/\*[\s\S]*?\*\/|\/\/.*|"(?:[^"\\\n]|\\.)*"|`[^`]*`/g;

function marginsIn(source: string): string[] {
  const code = source.replaceAll(COMMENT_OR_TEXT, "");
  const names = [...code.matchAll(CONSTANT)].map(([, name = ""]) => name);
  return [...names.filter((name) => !NO_MARGIN.test(name)), ...(code.match(FRACTION) ?? [])];
}

test("a named number and a fraction are margins, and a limit on what is printed is not", () => {
  const source = "const LATE_MS = 200;\nconst NAMED_MAX = 8;\n// 0.5 s\nconst isNear = (one) => one < 1e-9;";
  expect(marginsIn(source)).toEqual(["LATE_MS", "1e-9"]);
});

test("the judge declares no margin: each is in model/run/tolerances.ts", () => {
  const judge = join(packageRoot, "harness/operations/judge");
  const files = readdirSync(judge, { recursive: true, encoding: "utf8" }).filter((file) =>
    /(?<!\.test)\.ts$/.test(file),
  );
  const found = files.flatMap((file) =>
    marginsIn(readFileSync(join(judge, file), "utf8")).map((margin) => `${file}: ${margin}`),
  );
  expect(files).not.toEqual([]);
  expect(found).toEqual([]);
});
