/** Such as `a, b, c, and 4 more`. */
export function fewNames(names: readonly string[], namesMax = 3): string {
  const more = names.length - namesMax;
  return [...names.slice(0, namesMax), ...(more > 0 ? [`and ${more} more`] : [])].join(", ");
}
