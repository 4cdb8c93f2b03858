/**
 * Derives the target file's caller (its test user) from recorded traffic: the `login`, and the sign-up that must come
 * before it.
 */
import { randomUUID } from "node:crypto";
import { namesIn } from "../../core/placeholder.ts";
import { isLogin, isWrite } from "../../http/actions/request/routes.ts";
import { slotsOf } from "../../http/actions/slots.ts";
import { isCredentialHeader, isKeyHeader } from "../../http/samples/key-place.ts";
import { type Sample, type Written, writtenRequest } from "../../http/samples/sample.ts";
import { requestOf } from "../../http/setup-request.ts";
import { hasWorked, type Player } from "../../journeys/recordings/linking/player.ts";
import type { Link, Linked, Step } from "../../journeys/recordings/linking/step.ts";
import { variantsOf, withTexts } from "../../journeys/recordings/linking/unique-values.ts";
import { BEARER_HEADER } from "../../model/target/caller.ts";
import type { SetupRequest } from "../../model/target/setup.ts";
import { mapOf } from "../../service/openapi/document.ts";
import { signUpCommand } from "../guessing/sign-up.ts";
import { neededBy } from "./chain.ts";
import type { Role, Roles } from "./roles.ts";

export interface RecordedCaller {
  readonly written: Written;
  /** The command for `start.seed`, and the recorded steps that it replaces. */
  readonly seed?: { readonly command: string; readonly steps: readonly Step[] };
  /** The credential headers that the caller supplies, with their values in the recorded requests. */
  readonly headers: Readonly<Record<string, string>>;
  readonly login?: Step;
}

interface May {
  /** True if `init` may write `start.seed`, because the user has not set it. */
  readonly seed: boolean;
  /**
   * True if `init` may write a `login`. False if the user gave headers, because the login and the seed would not send
   * them.
   */
  readonly logIn: boolean;
}

/**
 * Prefers a `login`, which is renewed when its token expires. If a `login` cannot express the recorded steps, the token
 * comes from `setup`. `all` has every request of the file.
 */
export function callerOf(first: Linked, all: readonly Linked[], roles: Roles, may: May): RecordedCaller {
  const credentials = Object.entries(first.request.headers).filter(([name]) => isCredentialHeader(name));
  const fixed = Object.fromEntries(credentials.filter(([, value]) => namesIn(value).length === 0));
  const plain = { written: { headers: fixed }, headers: fixed };
  const linked = credentials.filter(([name]) => !(name in fixed));
  const links = first.links.filter(({ name }) => linked.some(([, value]) => namesIn(value).includes(name)));
  const login = links[0]?.step;
  if (!may.logIn || login === undefined || !isLogin(login.request) || links.some(({ step }) => step !== login))
    return plain;
  const token = tokenOf(linked, links);
  const steps = neededBy([login], roles);
  const isUsed = all.some((one) => one.links.some(({ step }) => steps.includes(step)));
  const isPlain = (one: Step): boolean => !JSON.stringify(withoutKeyHeader(one.request)).includes("${");
  const isSeedable = steps.length === 0 || (may.seed && !isUsed && steps.every(isPlain));
  if (token === null || login.links.length > 0 || login.request.body.includes("${key}") || !isSeedable) return plain;
  return {
    written: { headers: fixed, login: { request: writtenRequest(withoutKeyHeader(login.request)), ...token } },
    ...(steps.length > 0 && { seed: { command: seedOf(steps.map(({ request }) => request)), steps } }),
    headers: Object.fromEntries(credentials),
    login,
  };
}

/**
 * Creates a second user, so that a run can check that callers do not share keys. Returns null if the file's steps work
 * only for the first user.
 */
export async function secondUserOf(
  { written, seed, login, headers }: RecordedCaller,
  all: readonly Linked[],
  roles: Roles,
  player: Player,
): Promise<{ readonly written: Written; readonly seed: string } | null> {
  if (seed === undefined || login === undefined) return null;
  const texts = variantsOf(seed.steps.flatMap((step) => roles.get(step)?.unique ?? []));
  const isOfFirst = (one: Linked): boolean =>
    slotsOf(one.request).some(
      ({ kind, value }) => texts.has(value) || (kind !== "header" && takesFrom(login, one, value)),
    ) ||
    Object.values(one.request.headers).some(
      (value) => !Object.values(headers).includes(value) && takesFrom(login, one, value),
    ) ||
    (isWrite(one.request) && isOnlyOnce(roles.get(one as Step)));
  if (all.filter((one) => ![login, ...seed.steps].some((step) => step === one)).some(isOfFirst)) return null;
  const signUps = seed.steps.map(({ request }) => withTexts(request, texts));
  const logIn = withTexts(withoutKeyHeader(login.request), texts);
  for (const request of [...signUps, logIn])
    if (!hasWorked(request, await player.send({ request, links: [] }))) return null;
  return { written: { login: { ...mapOf(written["login"]), request: writtenRequest(logIn) } }, seed: seedOf(signUps) };
}

/** Whether the step can run only once in total. A deposit can run for each caller, because each has its own wallet. */
function isOnlyOnce(role: Role | undefined): boolean {
  return role?.isShared === true && (role.funded === undefined || role.unique.length > 0);
}

function takesFrom(login: Step, { links }: Linked, text: string): boolean {
  return links.some(({ step, name }) => step === login && namesIn(text).includes(name));
}

function seedOf(requests: readonly Sample[]): string {
  const commands = requests.map((request) =>
    signUpCommand(requestOf(writtenRequest(request) as SetupRequest, {}, { key: randomUUID() })),
  );
  return commands.join(" &&\n");
}

/**
 * The settings of a `login` that say where its token comes from and where it goes. Returns null if one token is not
 * enough.
 */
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
