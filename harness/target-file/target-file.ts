/**
 * Reads target.yaml. It reports all mistakes at once, each with its line and column, what was found, and what was
 * expected.
 */

import { dirname, resolve } from "node:path";
import { Failure } from "../core/fail.ts";
import { isMap } from "../core/json.ts";
import { contracts } from "../model/contracts/list.ts";
import { type Contract, extendContract } from "../model/target/contract.ts";
import { DEFAULT_PROFILE } from "../model/target/harm-only.ts";
import { secretsOfRow, withRow } from "../model/target/rows.ts";
import { isLongEnough, keepSecret } from "../model/target/secrets.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import { requestsIn, withoutTestedRoutes } from "../model/target/untested.ts";
import { withAnyRequests, withCommandsAsRequests, withScheduledCommands } from "./commands.ts";
import { keepTargetSecrets } from "./env-secrets.ts";
import { withEnvironment } from "./environment-values.ts";
import { withForms } from "./forms.ts";
import { journeyRules, withPlayers } from "./journeys.ts";
import { refuseLaterFormat } from "./later-format.ts";
import { lineOf, type Mistake } from "./mistake.ts";
import { PARTS, type Part, partOf, partsIn } from "./parts.ts";
import { emptySnapshotWarnings, withSnapshots } from "./route-snapshot.ts";
import { rowsOf } from "./rows/read-rows.ts";
import { slotsOfPart } from "./rows/slots.ts";
import { foldedRules } from "./rules/owner-rule-rules.ts";
import { withPendingStatuses } from "./rules/pending-rules.ts";
import { lookAlikeWarnings } from "./rules/placeholder-look-alikes.ts";
import { unknownInBodies } from "./rules/placeholder-rules.ts";
import { brokenRules } from "./rules/target-rules.ts";
import { asMeant } from "./schema/as-meant.ts";
import { withDottedKeys } from "./schema/dotted-keys.ts";
import { type Form, formOf } from "./schema/form.ts";
import { schemaMistakes } from "./schema/schema-mistakes.ts";
import { targetFileSchema } from "./schema/target-file-schema.ts";
import { withTemplates } from "./start-templates.ts";
import { type FileKind, fileAt, textIn } from "./text/file-text.ts";
import { otherKindOf } from "./text/foreign-text.ts";
import { type PlacedProblem, YamlSource } from "./text/yaml-source.ts";
import { unusedKeyWarnings } from "./unused-keys.ts";
import { withCommentedGuesses } from "./upgrade/commented-guesses.ts";

/** The most mistakes to list. The earliest in the file are kept, because they should be fixed first. */
const MISTAKES_LISTED_MAX = 50;
/** The positions of these keys are kept, because only a run can find mistakes in their queries. */
const QUERIES = ["effects", "totals", "records"];

/**
 * Throws a `usage` failure that lists every mistake. For a folder, it reads the target.yaml in it. `#deliveries` or `#related`
 * after the path chooses that part of the file.
 */
export async function readTarget(path: string): Promise<DescribedTarget> {
  const part = PARTS.find((one) => path.endsWith(`#${one}`)) ?? null;
  const file = await fileAt(part === null ? path : path.slice(0, -part.length - 1));
  const text = await textIn(file);
  const source = new YamlSource(text);
  const problems = [...source.problems];
  if (source.value === undefined) throw failureOf(file, problems);
  refuseLaterFormat(file, source.value);
  const target = check(withCommentedGuesses(source, text), dirname(resolve(file)), part);
  for (const mistake of [...foldedRules(source), ...("mistakes" in target ? target.mistakes : [])]) {
    // Skip a name with a non-breaking space, because that space was already reported.
    if (String(mistake.path.at(-1)).includes("\u00a0")) continue;
    problems.push(source.placed(mistake));
  }
  if (problems.length > 0 || "mistakes" in target) throw failureOf(file, problems);
  const paths = [
    ...QUERIES.map((key) => [key]),
    ...Object.keys(target.file.rules ?? {}).map((name) => ["rules", name]),
  ];
  const places = paths.map((path) => [path.join("."), `${file}:${source.positionOf(path, true).line}`]);
  return { ...target, places: Object.fromEntries(places) };
}

/** Validates a target that is given as an object instead of a file, as with `--url` or the TypeScript API. */
export function parseTarget(
  input: unknown,
  directory: string,
  failureFor: (mistakes: readonly { readonly message: string }[]) => Failure,
  part: Part | null = null,
): DescribedTarget {
  const target = check(input, directory, part);
  if ("mistakes" in target) throw failureFor(target.mistakes.map((mistake) => ({ message: lineOf(mistake) })));
  return target;
}

/** The first mistake that an edit adds. Old ones are ignored, as this check reads no variables or other files. */
export function newMistakeIn(before: unknown, after: unknown): string | undefined {
  const [old = [], now = []] = [before, after].map((input) => {
    const value = asMeant(withDottedKeys(withLongContract(input)), targetForm());
    const issues = targetFileSchema.safeParse(value).error?.issues ?? [];
    return [...schemaMistakes(issues, targetForm(), value), ...brokenRules(value)].map(lineOf);
  });
  return now.find((one) => !old.includes(one));
}

function check(
  input: unknown,
  directory: string,
  part: Part | null = null,
): DescribedTarget | { readonly mistakes: readonly Mistake[] } {
  const other = otherKindOf(input);
  if (other !== null) return { mistakes: [{ path: [], problem: other }] };
  const templated = withTemplates(input, directory);
  if (templated.mistakes.length > 0) return { mistakes: templated.mistakes };
  const filled = withEnvironment(withDottedKeys(withLongContract(templated.value)), process.env);
  const { secrets, mistakes: missing } = filled;
  keepSecret(secrets);
  // Stop here, because the schema would report each unfilled placeholder again, for example as an invalid URL.
  if (missing.length > 0) return { mistakes: missing };
  const isExact = targetFileSchema.safeParse(withAnyRequests(filled.value)).success;
  const unfilled = withScheduledCommands(withForms(isExact ? filled.value : asMeant(filled.value, targetForm())));
  const { rows, mistakes: ofData } = rowsOf(unfilled, directory);
  if (ofData.length > 0) return { mistakes: withoutRepetitions(ofData) };
  if (rows !== null) keepSecret(secretsOfRow(rows, 0).filter(isLongEnough));
  const value = rows === null ? unfilled : withRow(unfilled, rows, 0);
  const parsed = targetFileSchema.safeParse(withAnyRequests(value));
  const mistakes = [
    ...(parsed.success ? [] : schemaMistakes(parsed.error.issues, targetForm(), value)),
    ...brokenRules(value),
    ...journeyRules(value, directory),
  ];
  if (!parsed.success || mistakes.length > 0) return { mistakes: withoutRepetitions(mistakes) };
  const saved = withSnapshots(parsed.data, directory);
  if (saved.mistakes.length > 0) return { mistakes: saved.mistakes };
  const whole = withoutTestedRoutes(withCommandsAsRequests(withPendingStatuses(withPlayers(saved.file, directory))));
  const { file, setsUpAsClient, ...ofPart } = partOf(whole, value, part);
  keepTargetSecrets(file, directory);
  const written = input as DescribedTarget["written"];
  const warnings = [
    ...unknownInBodies(value),
    ...lookAlikeWarnings(input),
    ...emptySnapshotWarnings(parsed.data, directory),
    ...unusedKeyWarnings(value, partsIn(whole, value)),
  ];
  return {
    file,
    written,
    directory,
    contract: contractIn(file),
    ...(file.journeys && isMap(value) && "contract" in value && { namesContract: true }),
    ...(file.journeys && { otherRequests: requestsIn(whole) }),
    ...ofPart,
    ...(setsUpAsClient && { setupContract: contractIn(parsed.data) }),
    ...(rows && {
      rows: {
        ...rows,
        slots: slotsOfPart(rows.slots, file),
        callers: Object.keys(file.callers).length > 1 ? rows.callers : null,
      },
    }),
    ...(warnings.length > 0 && { warnings }),
  };
}

function contractIn(file: DescribedTarget["file"]): Contract {
  const profile = contracts.find(({ id }) => id === (file.contract.extends ?? DEFAULT_PROFILE));
  if (profile === undefined) throw new Error(`there is no contract ${file.contract.extends}`);
  const contract = extendContract(forProcessor(profile, file), file.contract);
  // A journey's volatile fields hold for the checks of the contract too.
  const volatile = [
    ...(contract.replay.volatile ?? []),
    ...Object.values(file.journeys ?? {}).flatMap((one) => one.volatile ?? []),
  ];
  return volatile.length === 0 ? contract : { ...contract, replay: { ...contract.replay, volatile } };
}

/**
 * Makes `no-blind-reexecution` mandatory if the payment processor ignores keys. Each call then charges again, so the
 * target must look up the charge before it retries.
 */
function forProcessor(profile: Contract, { processor }: DescribedTarget["file"]): Contract {
  if (processor?.honoursKeys !== false) return profile;
  return { ...profile, levels: { ...profile.levels, "no-blind-reexecution": "must" } };
}

/** `contract: strict` is short for `contract: { extends: strict }`. */
export function withLongContract(input: unknown): unknown {
  if (!isMap(input) || typeof input["contract"] !== "string") return input;
  return { ...input, contract: { extends: input["contract"] } };
}

let form: Form | undefined;

/** Builds the form at the first mistake, because most files have none. */
function targetForm(): Form {
  form ??= formOf(targetFileSchema);
  return form;
}

/** Removes duplicates, because a rule and the schema may find the same mistake. */
function withoutRepetitions(mistakes: readonly Mistake[]): readonly Mistake[] {
  const firstOf = new Map<string, Mistake>();
  for (const mistake of mistakes) {
    const line = lineOf(mistake);
    if (!firstOf.has(line)) firstOf.set(line, mistake);
  }
  return [...firstOf.values()];
}

/**
 * Builds one error that lists the problems by position. A value that YAML aliases repeat is reported once, at its
 * definition.
 */
export function failureOf(file: string, problems: readonly PlacedProblem[], kind: FileKind = "target"): Failure {
  const lines = new Map<string, string>();
  const sorted = [...problems].sort((one, other) => one.line - other.line || one.column - other.column);
  for (const { line, column, problem, mistake } of sorted) {
    const place = `${line}:${column}`;
    const withoutPath = `${place} ${mistake?.problem ?? problem}`;
    if (!lines.has(withoutPath)) lines.set(withoutPath, `  ${file}:${place}: ${problem}`);
  }
  const listed = [...lines.values()].slice(0, MISTAKES_LISTED_MAX);
  if (lines.size > listed.length) listed.push(`  and ${lines.size - listed.length} more`);
  const amount = lines.size === 1 ? "1 mistake" : `${lines.size} mistakes`;
  return new Failure("usage", `${file}: ${amount} in the ${kind} file\n${listed.join("\n")}`);
}
