/**
 * Names the situations (columns) and symptoms (cell values) of the library table. The Idemproof run and the script in
 * `plain/` share them.
 */

export const SITUATIONS = {
  retry: "a retry",
  form: "other forms of response",
  "at-once": "duplicates at once",
  payload: "another payload",
  user: "another user's key",
  error: "an error",
  crash: "a crash or freeze",
  "lost-keys": "Redis loses keys",
} as const;

export type Situation = keyof typeof SITUATIONS;

export const SITUATION_IDS = Object.keys(SITUATIONS) as readonly Situation[];

/** The forms of response. Each server has the route `POST /orders/<form>`. */
export const FORMS = {
  empty: "an empty response",
  streamed: "a streamed response",
  binary: "a binary response",
  large: "a response of 2 MiB",
  headers: "a response with headers of its own",
} as const;

export type Form = keyof typeof FORMS;

export const FORM_IDS = Object.keys(FORMS) as readonly Form[];

/** The headers that a replay must repeat in each form. */
export const REPLAYED_HEADERS = ["content-type", "location", "x-receipt"];

/** The symptoms, with the most severe first. */
export const SYMPTOMS = {
  twice: "the operation took effect more than once",
  lost: "the client got a success, but the operation took no effect",
  leak: "a user got the response of another user",
  refused: "the operation took effect, but its retry was refused for good",
  "wrong response": "a response was untrue in another way, such as a replay with another body",
  stuck: "the key was still in progress when the client gave up",
  "keeps failing": "every retry got a server error after the fault had ended",
  "other headers": "the replay had the right body, but a header was missing or different",
  replays: "the other payload got the response of the first one, and took no effect",
  executes: "the other payload took effect too, as a new operation",
} as const;

export type Symptom = keyof typeof SYMPTOMS;

export const SYMPTOM_IDS = Object.keys(SYMPTOMS) as readonly Symptom[];
