/**
 * Names the situations (columns) and symptoms (cell values) of the library table. The Idemproof run and the script in
 * `plain/` share them.
 */

export const SITUATIONS = {
  retry: "a retry",
  "at-once": "duplicates at once",
  payload: "another payload",
  user: "another user's key",
  error: "an error",
  crash: "a crash or freeze",
  "lost-keys": "Redis loses keys",
} as const;

export type Situation = keyof typeof SITUATIONS;

export const SITUATION_IDS = Object.keys(SITUATIONS) as readonly Situation[];

/** The symptoms, with the most severe first. */
export const SYMPTOMS = {
  twice: "the operation took effect more than once",
  lost: "the client got a success, but the operation took no effect",
  leak: "a user got the response of another user",
  refused: "the operation took effect, but its retry was refused for good",
  "wrong response": "a response was untrue in another way",
  stuck: "the key was still in progress when the client gave up",
  "keeps failing": "every retry got a server error after the fault had ended",
  replays: "the other payload got the response of the first one, and took no effect",
  executes: "the other payload took effect too, as a new operation",
} as const;

export type Symptom = keyof typeof SYMPTOMS;

export const SYMPTOM_IDS = Object.keys(SYMPTOMS) as readonly Symptom[];
