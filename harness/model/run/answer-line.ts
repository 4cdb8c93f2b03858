/** Writes the line of a target file that gives a setting of a journey its value for one route. */
export function answerLine(
  { journey, route }: { readonly journey: string; readonly route: string },
  setting: string,
  value: string,
): string {
  const key = `journeys.${journey}.${setting}.${route}`;
  return `${/: |[^\w ./:-]/.test(key) ? JSON.stringify(key) : key}: ${value}`;
}
