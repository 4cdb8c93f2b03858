/**
 * Before `init` runs any of a project's commands, this shows the plan, asks for permission, and checks that the
 * developer's own stores are safe.
 */
import { Failure } from "../../core/fail.ts";
import type { Sample } from "../../http/samples/sample.ts";
import { keepSecret, passwordIn } from "../../model/target/secrets.ts";
import { sandboxProblem } from "../../service/sandbox/availability.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { PartialFile } from "../partial.ts";
import { namesSecret, upperName } from "../project/settings/env-values.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Invocation } from "../session.ts";
import { checkAddresses } from "./address-check.ts";
import { planText } from "./plan.ts";
import type { Service } from "./service.ts";

const NOT_ALLOWED = "nothing was started, because the answer was not y. Run init again, and answer y";
/** Shorter values are not redacted. They also occur by chance in other text, where the redaction would reveal them. */
const HIDDEN_CHARACTERS_MIN = 6;
/** A longer URL path may be a credential, as in a chat webhook. */
const PATH_CHARACTERS_MAX = 20;
const JSON_VALUE = /"((?:[^"\\]|\\.)*)"\s*[,\]}]/g;
const HOST = /^(localhost|[a-z\d-]+(\.[a-z\d-]+)+)(:\d+)?$/;

/** Throws a failure if the service must not start. `requests` are those that `init` will send. */
export async function confirmStart(
  given: Given,
  service: Service,
  requests: readonly Sample[],
  { options, output, dialog }: Invocation,
  partial: PartialFile | null,
): Promise<void> {
  const isProcess = valueIn(given.place, ["start", "compose"]) === undefined;
  const noSandbox = isProcess ? await sandboxProblem() : null;
  keepSecret(secretsIn(service, JSON.stringify([given, requests])));
  process.stderr.write(planText(given, service, options, noSandbox));
  if (!(await dialog.allows("init will start the service like this, and send it test requests"))) {
    if (service.title === undefined) throw new Failure("usage", NOT_ALLOWED);
    await output.leaveDraft(given, service.notes);
    throw new Failure("usage", `${NOT_ALLOWED}. To change a command first, edit the draft ${output.path}`);
  }
  if (!isProcess) return;
  const targetFiles = [output.path, partial?.path ?? output.path];
  await checkAddresses(given, { options, dialog, files: service.project.files, noSandbox, targetFiles }).catch(
    async (error: unknown) => {
      throw error instanceof Failure ? await output.failure(error, given, service.notes) : error;
    },
  );
}

/**
 * The env-file values to redact, because a service may read that file and repeat a value in its log or a response. A
 * word that also appears in the code or in `proposal`, such as `postgres`, is not secret. Hosts stay readable, because
 * messages about blocked connections name them.
 */
function secretsIn({ hidden, project }: Service, proposal: string): readonly string[] {
  const texts = [proposal, ...project.files.sources.map(({ text }) => text)];
  return hidden
    .flatMap(({ name, value }) => {
      // Also redact each string inside a JSON value, because the service may print the value in another format.
      if (/^[[{]/.test(value)) return [value, ...[...value.matchAll(JSON_VALUE)].map(([, text = ""]) => text)];
      if (!value.includes("://") || !URL.canParse(value))
        return HOST.test(value) && !namesSecret(upperName(name)) ? [] : value;
      const { username, password, pathname, search } = new URL(value);
      return [
        ...passwordIn(value),
        password === "" ? username : "",
        pathname.length > PATH_CHARACTERS_MAX ? pathname : "",
        search,
      ];
    })
    .filter((one) => one.length >= HIDDEN_CHARACTERS_MIN && !texts.some((text) => text.includes(one)));
}
