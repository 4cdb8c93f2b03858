/** A browser's recording often begins after the registration, or after the login. The service's own routes then give both. */
import { formText } from "../../model/target/payload-form.ts";
import { loginRequest, signUpRequest } from "../openapi/accounts.ts";
import { writesOf } from "../openapi/operations.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import { documentOf } from "../project/route-document.ts";
import { routesIn } from "../project/routes.ts";
import type { Written } from "../sample.ts";
import { TEST_PASSWORD } from "../test-values.ts";
import { type Recorded, recorded } from "./recorded.ts";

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
