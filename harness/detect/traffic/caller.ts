/** The caller of a file from recorded traffic: its `login`, and the registration that must come before it. */
import { namesIn } from "../../core/placeholder.ts";
import { BEARER_HEADER } from "../../model/target/caller.ts";
import type { SetupRequest } from "../../model/target/setup.ts";
import { requestOf } from "../../runner/sending/caller-request.ts";
import { isCredentialHeader, isKeyHeader } from "../key-place.ts";
import { type Sample, type Written, writtenRequest } from "../sample.ts";
import { signUpCommand } from "../sign-up.ts";
import { neededBy } from "./chain.ts";
import type { Roles } from "./roles.ts";
import { isLogin } from "./routes.ts";
import type { Link, Linked, Step } from "./step.ts";

export interface RecordedCaller {
  readonly written: Written;
  /** The command for `start.seed`, and the steps that it stands for. */
  readonly seed?: { readonly command: string; readonly steps: readonly Step[] };
  /** The headers that the caller adds, as the requests have them. */
  readonly headers: Readonly<Record<string, string>>;
  readonly login?: Step;
}

/** With the number of its request at the end. */
const SEED_KEY = "00000000-0000-4000-8000-00000000000";

/**
 * A `login` is renewed when its token expires. If the file cannot say it as one, the token is a value of `setup`.
 * `all`: every request of the file. `maySeed`: the user has no `start.seed`.
 */
export function callerOf(first: Linked, all: readonly Linked[], roles: Roles, maySeed: boolean): RecordedCaller {
  const credentials = Object.entries(first.request.headers).filter(([name]) => isCredentialHeader(name));
  const fixed = Object.fromEntries(credentials.filter(([, value]) => namesIn(value).length === 0));
  const plain = { written: { headers: fixed }, headers: fixed };
  const linked = credentials.filter(([name]) => !(name in fixed));
  const links = first.links.filter(({ name }) => linked.some(([, value]) => namesIn(value).includes(name)));
  const login = links[0]?.step;
  if (login === undefined || !isLogin(login.request) || links.some(({ step }) => step !== login)) return plain;
  const token = tokenOf(linked, links);
  const steps = neededBy([login], roles);
  const isUsed = all.some((one) => one.links.some(({ step }) => steps.includes(step)));
  const isPlain = (one: Step): boolean => !JSON.stringify(withoutKeyHeader(one.request)).includes("${");
  const isSeedable = steps.length === 0 || (maySeed && !isUsed && steps.every(isPlain));
  if (token === null || login.links.length > 0 || login.request.body.includes("${key}") || !isSeedable) return plain;
  const commands = steps.map(({ request }, index) =>
    signUpCommand(requestOf(writtenRequest(request) as SetupRequest, {}, { key: SEED_KEY + index })),
  );
  return {
    written: { headers: fixed, login: { request: writtenRequest(withoutKeyHeader(login.request)), ...token } },
    ...(steps.length > 0 && { seed: { command: commands.join(" &&\n"), steps } }),
    headers: Object.fromEntries(credentials),
    login,
  };
}

/** The keys of a `login` that say where its token is, and where it goes. Null: one token is not enough. */
function tokenOf(headers: readonly (readonly [string, string])[], links: readonly Link[]): Written | null {
  const cookieOf = ({ source }: Link): string | undefined =>
    source.header === "set-cookie" ? /\)(.*)=\(/.exec(source.value ?? "")?.[1]?.replaceAll("\\", "") : undefined;
  const [own, second] = headers.filter(([name]) => name !== "cookie");
  const link = links.find(({ name }) => own?.[1].includes(`\${${name}}`));
  const line = own && link && `${own[0]}: ${own[1].replace(`\${${link.name}}`, () => "${token}")}`;
  const header = line && line !== BEARER_HEADER ? { header: line } : {};
  if (second !== undefined || JSON.stringify(headers).includes("${env:")) return null;
  if (links.every(cookieOf)) {
    const cookies = links.map(cookieOf);
    return {
      cookie: link ? cookieOf(link) : (cookies.find((one) => /sess|sid/i.test(one ?? "")) ?? cookies[0]),
      ...header,
    };
  }
  return links.length === 1 && link?.source.header === undefined ? { token: link?.source.value, ...header } : null;
}

function withoutKeyHeader(request: Sample): Sample {
  return {
    ...request,
    headers: Object.fromEntries(Object.entries(request.headers).filter(([name]) => !isKeyHeader(name))),
  };
}
