/** The last step of a command that records: it saves its reports, and only then prints its verdict. */

interface Ending<Found> {
  readonly signal: AbortSignal;
  /** Replaces a passing result if the command was interrupted. Returns any other result unchanged. */
  readonly withoutPass: (found: Found) => Found;
  readonly save: (found: Found) => Promise<unknown>;
  /** Called even if the reports cannot be saved, so that a full disk does not hide the result. */
  readonly show: (found: Found) => void;
}

/** Saves again if an interrupt arrives while saving, so that the files and the printed verdict agree. */
export async function saveThenShow<Found>(found: Found, ending: Ending<Found>): Promise<Found> {
  const { signal, withoutPass, save, show } = ending;
  let saved = signal.aborted ? withoutPass(found) : found;
  try {
    await save(saved);
    const latest = signal.aborted ? withoutPass(saved) : saved;
    if (latest !== saved) {
      saved = latest;
      await save(saved);
    }
  } finally {
    show(saved);
  }
  return saved;
}
