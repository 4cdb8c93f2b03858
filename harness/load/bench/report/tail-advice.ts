/** Tells the user how long a bench must run to get enough samples for a p99. */
import { countOf } from "../../report/load-words.ts";
import { MAIN_CLASSES } from "./bench-class.ts";
import { type BenchReport, SAMPLES_MIN } from "./bench-report.ts";

/** Suggests 20 % more samples than the minimum, because their number varies between runs. */
const MARGIN = 1.2;

/** Returns one sentence of advice, or none if there are enough samples. */
export function tailAdvice({ targets, load, generator }: BenchReport): readonly string[] {
  const measured = targets.flatMap(({ classes }) => classes).filter(({ samples }) => samples > 0);
  const main = measured.filter((one) => MAIN_CLASSES.includes(one.class));
  const fewest = Math.min(...main.map(({ samples }) => samples));
  if (fewest >= SAMPLES_MIN.p99) return [];
  const factor = (MARGIN * SAMPLES_MIN.p99) / fewest;
  const seconds = Math.ceil((factor * load.durationMs) / 1000);
  const requests = countOf(100 * Math.ceil((factor * generator.started) / 100));
  return [
    `a p99 takes ${SAMPLES_MIN.p99} samples of each class, found ${fewest}: at this rate, that is --duration ${seconds}s and about ${requests} requests`,
  ];
}
