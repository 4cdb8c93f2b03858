/**
 * Reads the tasks of a Celery beat schedule from Python source. Idemproof cannot fire their timers early inside the
 * service, but it can run each task with a command.
 */

const SCHEDULE = /beat_?schedule/i;
const COMMENT = /^\s*#.*$/gm;
const ENTRY = /["']task["']\s*:\s*["']((?:\w+\.)*\w+)["']/g;

/** Returns the names of the scheduled tasks, such as `shop.tasks.expire_orders`. */
export function beatTasksIn(source: string): readonly string[] {
  const from = source.search(SCHEDULE);
  return from < 0
    ? []
    : [...new Set([...source.slice(from).replace(COMMENT, "").matchAll(ENTRY)].map(([, task = ""]) => task))];
}
