/** Parses the options of a curl command into pairs of a long name and a value. */

export interface CurlOption {
  /** The long name without dashes. A word that is not an option gets the name `url`. */
  readonly name: string;
  readonly value: string;
}

const LONG_NAMES: Readonly<Record<string, string>> = {
  A: "user-agent",
  b: "cookie",
  d: "data",
  E: "cert",
  e: "referer",
  F: "form",
  G: "get",
  H: "header",
  I: "head",
  K: "config",
  k: "insecure",
  L: "location",
  m: "max-time",
  n: "netrc",
  T: "upload-file",
  U: "proxy-user",
  u: "user",
  X: "request",
  x: "proxy",
};
const SHORT_WITH_VALUE = "AbCcDdEeFHKmoPQrTtUuwXxYyz";
/**
 * The long options that take a value. Taken from `curl --help all`, without the options for protocols other than HTTP.
 */
const LONG_WITH_VALUE = new Set(
  `abstract-unix-socket alt-svc aws-sigv4 cacert capath cert cert-type ciphers config connect-timeout connect-to continue-at
  cookie cookie-jar create-file-mode crlfile curves data data-ascii data-binary data-raw data-urlencode delegation
  dns-interface dns-ipv4-addr dns-ipv6-addr dns-servers doh-url dump-header engine etag-compare etag-save expect100-timeout
  form form-string happy-eyeballs-timeout-ms header hsts interface json keepalive-time key key-type libcurl limit-rate
  local-port max-filesize max-redirs max-time netrc-file noproxy oauth2-bearer output output-dir parallel-max pass
  pinnedpubkey preproxy proto proto-default proto-redir proxy proxy-cacert proxy-capath proxy-cert proxy-cert-type
  proxy-header proxy-key proxy-key-type proxy-pass proxy-user range rate referer request request-target resolve retry
  retry-delay retry-max-time service-name socks4 socks4a socks5 socks5-hostname speed-limit speed-time stderr time-cond
  tls-max tls13-ciphers trace trace-ascii unix-socket upload-file url url-query user user-agent variable write-out`.split(
    /\s+/,
  ),
);

/** `words` are the arguments after `curl`. */
export function optionsIn(words: readonly string[]): readonly CurlOption[] {
  const options: CurlOption[] = [];
  const rest = words.values();
  const next = (): string => rest.next().value ?? "";
  for (const word of rest) {
    const [, name, joined] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined) options.push({ name, value: joined ?? (LONG_WITH_VALUE.has(name) ? next() : "") });
    else if (word.startsWith("-")) options.push(...shortOptions(word, next));
    else options.push({ name: "url", value: word });
  }
  return options;
}

/**
 * Parses combined short options, such as `-sSo file` or `-sXPOST`. The first letter that takes a value ends the group.
 */
function shortOptions(word: string, next: () => string): readonly CurlOption[] {
  const options: CurlOption[] = [];
  for (const [index, letter] of [...word.slice(1)].entries()) {
    const name = LONG_NAMES[letter] ?? letter;
    if (SHORT_WITH_VALUE.includes(letter)) return [...options, { name, value: word.slice(index + 2) || next() }];
    options.push({ name, value: "" });
  }
  return options;
}

/** As the command has it, such as `--retry` or `-4`. */
export function flagOf({ name }: CurlOption): string {
  return `${name.length > 1 ? "--" : "-"}${name}`;
}
