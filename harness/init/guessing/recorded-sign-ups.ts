/** A browser's recording often begins after the registration, or after the login. The service's own routes then give both. */

import type { Written } from "../../detect/sample.ts";
import type { ProjectFiles } from "../../detect/source/project-files.ts";
import { routesIn } from "../../detect/source/routes.ts";
import { TEST_PASSWORD } from "../../detect/test-values.ts";
import { type Recorded, recorded } from "../../journeys/recorded.ts";
import { formText } from "../../model/target/payload-form.ts";
import { loginRequest, signUpRequest } from "../openapi/accounts.ts";
import { writesOf } from "../openapi/operations.ts";
import { documentOf } from "./route-document.ts";

const ACCOUNT = { user: "alice", email: "alice@example.com", password: TEST_PASSWORD };

/** `served`: the OpenAPI document of the service, if it has one. */
export function signUpsIn(files: ProjectFiles, served: Written | undefined): readonly Recorded[] {
  const writes = [served ?? {}, documentOf(files, routesIn(files))].flatMap((root) => writesOf(root));
  const signUp = signUpRequest(writes, ACCOUNT);
  // Many services want the e-mail address as the name.
  const logins = [ACCOUNT, { ...ACCOUNT, user: ACCOUNT.email }].flatMap((one) => loginRequest(writes, one) ?? []);
  return (signUp === undefined ? [] : [signUp, ...logins]).map(({ path, body, form }) =>
    recorded({
      method: "POST",
      url: path,
      headers: [],
      body: form === undefined ? JSON.stringify(body) : formText(JSON.stringify(form)),
    }),
  );
}
