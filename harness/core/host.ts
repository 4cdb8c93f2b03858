/** The host of a URL as a socket needs it: an IPv6 address without the brackets. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}
