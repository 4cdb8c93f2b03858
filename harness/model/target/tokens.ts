/**
 * Tracks the login tokens of a run for redaction. Old tokens are kept, because a stored response or a log may repeat
 * them.
 */
import { addShortSecret, forgetShortSecrets, type ShortSecret } from "./short-secrets.ts";

/** The length of the prefix by which tokens are indexed. */
const BEGINNING_CHARACTERS = 4;

const tokens = new Set<string>();
/**
 * The token lengths for each prefix hash, longest first. This keeps the search equally fast for thousands of tokens.
 */
const lengthsByBeginning = new Map<number, readonly number[]>();
const logins = new Map<number, { readonly ended: Promise<void>; readonly end: () => void }>();
const listeners = new Set<(news: TokenNews) => void>();
let loginCount = 0;

/** An update for the process that redacts the logs: a new secret, or the start or end of a login. */
export type TokenNews = { readonly token: string } | ShortSecret | { readonly login: number; readonly isOver: boolean };

/** Returns a function that removes the listener. */
export function listenForTokens(listener: (news: TokenNews) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function knownTokens(): readonly string[] {
  return [...tokens];
}

export function forgetTokens(): void {
  forgetShortSecrets();
  tokens.clear();
  lengthsByBeginning.clear();
}

export function noteTokenNews(news: TokenNews): void {
  if ("token" in news) addToken(news.token);
  else if ("digits" in news) addShortSecret(news);
  else if (news.isOver) {
    logins.get(news.login)?.end();
    logins.delete(news.login);
  } else {
    let end = (): void => undefined;
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    logins.set(news.login, { ended, end });
  }
  for (const listener of listeners) listener(news);
}

function addToken(token: string): void {
  if (tokens.has(token)) return;
  const beginning = beginningAt(token, 0);
  const lengths = new Set(lengthsByBeginning.get(beginning)).add(token.length);
  lengthsByBeginning.set(
    beginning,
    [...lengths].sort((one, other) => other - one),
  );
  tokens.add(token);
}

export function withoutTokens(text: string, standIn: string): string {
  if (tokens.size === 0) return text;
  let clean = "";
  let from = 0;
  for (let at = 0; at + BEGINNING_CHARACTERS <= text.length; at += 1) {
    const length = lengthsByBeginning.get(beginningAt(text, at))?.find((one) => tokens.has(text.slice(at, at + one)));
    if (length === undefined) continue;
    clean += text.slice(from, at) + standIn;
    from = at + length;
    at = from - 1;
  }
  return clean + text.slice(from);
}

/**
 * Marks a login as pending while it runs. Log output waits for pending logins, because a target may log a token before
 * Idemproof has read it.
 */
export function asLogin<Value>(logIn: () => Promise<Value>): Promise<Value> {
  loginCount += 1;
  const login = loginCount;
  noteTokenNews({ login, isOver: false });
  return logIn().finally(() => noteTokenNews({ login, isOver: true }));
}

/** Resolves when all pending logins have ended. */
export function openLogins(): Promise<unknown> {
  return Promise.all([...logins.values()].map(({ ended }) => ended));
}

function beginningAt(text: string, at: number): number {
  let hash = 0;
  for (let index = 0; index < BEGINNING_CHARACTERS; index += 1) hash = hash * 127 + text.charCodeAt(at + index);
  return hash;
}
