/** Ends the survey of `init` if its repeats take too long. The search of states has a limit of its own. */

import { STATES_PHASE } from "../../model/run/progress.ts";

/** A service with 14 routes needs about 35 s, and must get its snapshot on a busy machine too. */
export const SURVEY_MS_MAX = 180_000;

export class SurveyLimit implements Disposable {
  readonly #late = new AbortController();
  readonly signal = this.#late.signal;
  #timer: NodeJS.Timeout | undefined = this.#start();

  /** The time does not run during the search of states. The next journey's repeats get all of it again. */
  beginPhase(title: string): void {
    if (title === STATES_PHASE) this[Symbol.dispose]();
    else this.#timer ??= this.#start();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #start(): NodeJS.Timeout {
    return setTimeout(
      () => this.#late.abort(new DOMException("the survey took too long", "TimeoutError")),
      SURVEY_MS_MAX,
    );
  }
}
