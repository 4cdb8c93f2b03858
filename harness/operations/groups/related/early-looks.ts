/**
 * Judges the finished trials of a slow group while the others still run. It reports a duplicate effect once that is
 * certain, and an interrupt keeps the last result. Missing effects are judged only at the end, because later work may
 * add them.
 */
import { addAbortListener } from "node:events";
import { counted } from "../../../core/counted.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import type { ScenarioStage, TrialWatch } from "../../run/stage.ts";
import type { Course } from "./course.ts";
import { dropIfLocked } from "./due-items.ts";
import type { Lateness } from "./late-work.ts";
import { recordOf, recordSoFar } from "./record-group.ts";

/** Early checks begin after this time, or at once with `--bail`. */
const FIRST_LOOK_MS = 10_000;
/** After this time, a quick run stops a group that has failed. Until then, further trials help to choose the repair. */
const QUICK_END_MS = 40_000;
/** Early checks take at most this share of the time. */
const TIME_SHARE = 0.1;

/**
 * Thrown to stop the remaining trials. If `group` is undefined, the trials must be repeated with pauses before they can
 * be judged.
 */
export class TrialsLeft extends Error {
  readonly group: RelatedGroup | undefined;

  constructor(group?: RelatedGroup) {
    super("the remaining trials were left out");
    this.group = group;
  }
}

interface Setting {
  readonly stage: ScenarioStage;
  readonly watch: TrialWatch;
  readonly isQuick: boolean;
  readonly beganMs: number;
  complete(group: RelatedGroup): RelatedGroup;
  settle(): Promise<Lateness>;
}

export class EarlyLooks implements Disposable {
  /** The delay of work after the responses, or undefined if it is not known yet. */
  late: Lateness | undefined;
  /** The course whose clean trials and plain repeats have finished. */
  ready: Course | undefined;
  readonly #setting: Setting;
  readonly #from = performance.now();
  readonly #listener: Disposable;
  #kept: RelatedGroup | undefined;
  #state: "open" | "looking" | "failed" | "over" = "open";
  #spentMs = 0;

  constructor(setting: Setting) {
    this.#setting = setting;
    const { stage } = setting;
    const { scenario } = stage;
    this.#listener = addAbortListener(stage.signal, () => {
      if (this.#kept) stage.journal.record({ type: "related", at: stage.now(), scenario, group: this.#kept });
    });
  }

  /** Judges the trials so far if a check is due. Throws `TrialsLeft` to stop the remaining trials. */
  async afterTrial(course: Course): Promise<void> {
    const { watch, isQuick } = this.#setting;
    const { group, trials } = course.runner;
    const from = performance.now();
    const ms = from - this.#from;
    if (ms >= FIRST_LOOK_MS) watch.tell(`${group.name}, ${counted(trials.length, "trial")} done`);
    // Skip groups with a read request. It may write, and would then change the objects that are compared.
    if (this.ready !== course || group.read !== undefined) return;
    if (this.#state === "failed" && isQuick && ms >= QUICK_END_MS) return this.#confirm(course);
    if (this.#state !== "open" || (ms < FIRST_LOOK_MS && !watch.bails) || this.#spentMs > TIME_SHARE * ms) return;
    const seen = this.#partial(await recordSoFar(course.runner, this.#played(course)));
    const harm = watch.harmIn(seen);
    this.#spentMs += performance.now() - from;
    if (harm === "none") this.#kept = seen;
    if (harm === "twice") await this.#confirm(course);
  }

  /** Confirms a failure as the end of a group does: it repeats the clean trials and waits for late work. */
  async #confirm(course: Course): Promise<void> {
    const { stage, watch, isQuick, settle } = this.#setting;
    const { runner, plan } = course;
    this.#state = "looking";
    await runner.play(plan.twins);
    const late = this.late ?? (await settle());
    if (this.late === undefined && late.quietMs > 0) {
      this.#state = "open";
      throw new TrialsLeft();
    }
    const trials = [...runner.trials];
    const obstacles = await dropIfLocked(runner, stage.target.file.work?.comesBackMs !== undefined);
    const group = this.#partial(await recordOf(runner, { ...this.#played(course), obstacles, isQuiet: late.isQuiet }));
    runner.trials.splice(0, Infinity, ...trials);
    this.#state = watch.harmIn(group) === "twice" ? "failed" : "over";
    if (this.#state === "over") return;
    this.#kept = group;
    watch.fail(group);
    stage.signal.throwIfAborted();
    if (!isQuick || performance.now() - this.#from < QUICK_END_MS) return;
    watch.endEarly();
    throw new TrialsLeft(group);
  }

  #played({ omitted }: Course) {
    return { beganMs: this.#setting.beganMs, omitted, obstacles: [], isQuiet: true };
  }

  #partial(group: RelatedGroup): RelatedGroup {
    const cut = `only the first ${counted(group.trials.length, "trial")} of ${group.name} were judged`;
    return this.#setting.complete({
      ...group,
      omitted: [cut, ...group.omitted],
      obstacles: [cut, ...group.obstacles],
    });
  }

  [Symbol.dispose](): void {
    this.#listener[Symbol.dispose]();
  }
}
