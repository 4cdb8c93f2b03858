/** A Spring Boot project. Its variables win over application.properties. */

import { parseAllDocuments } from "yaml";
import { leavesIn } from "../sample.ts";
import { type Assignment, assignmentsIn } from "./env-files.ts";
import { KAFKA_ADDRESS } from "./kafka-broker.ts";
import { MONGO, needsMongo } from "./mongo-server.ts";
import type { ProjectFiles } from "./project-files.ts";
import { sqlMigration } from "./sql-files.ts";
import { isInstalled, type Stack, sqlKindOf, urlWith } from "./stack.ts";

const NO_MONGODB = "mongodb://unset.invalid/app";
/** A plugin of the build, such as `flyway-maven-plugin`, does not run at the start. */
const MIGRATING_LIBRARY = /(flyway|liquibase)-core|flyway-(database|mysql)|boot-(starter-)?(flyway|liquibase)/;
const MIGRATING_SETTING = /ddl[-.]auto\b.*(update|create)|generate-ddl\W+true|\bmode\W+always/i;

export function springStack(files: ProjectFiles): Stack | null {
  const isMaven = files.has("pom.xml");
  const builds = isMaven ? ["pom.xml"] : ["build.gradle", "build.gradle.kts"];
  if (!builds.some((name) => files.has(name))) return null;
  const module = files.find(/^@SpringBootApplication/)?.path.replace(/src\/main\/.*/, "") ?? "";
  const libraries = [...new Set(["", module])]
    .flatMap((folder) => builds.map((name) => files.text(folder + name)))
    .join("\n");
  if (!/spring-boot|springframework\.boot|spring\.boot/.test(libraries)) return null;
  const maven = files.has(".mvn/wrapper/maven-wrapper.properties") && !isInstalled("mvn") ? "sh mvnw" : "mvn";
  const gradle = files.has("gradle/wrapper/gradle-wrapper.jar") ? "sh gradlew" : "gradle";
  const hasH2 = /h2database/.test(libraries) && files.find(/jdbc:h2:/) !== undefined;
  const kind = sqlKindOf(libraries);
  const has = (pattern: RegExp, env: Readonly<Record<string, string>>) => (pattern.test(libraries) ? env : {});
  const users = ["datasource", ...["flyway", "liquibase"].filter((one) => hasOwnUrl(files, one))];
  const database = (prefix: string): readonly (readonly [string, string])[] => {
    const name = `SPRING_${prefix.toUpperCase()}`;
    if (kind === "sqlite") return [[`${name}_URL`, "jdbc:sqlite:${scratch}/app.db"]];
    if (kind === null)
      return files.find(/jdbc:h2:(?!mem)/) ? [[`${name}_URL`, "jdbc:h2:${scratch}/app;AUTO_SERVER=TRUE"]] : [];
    const scheme = kind === "postgres" ? "postgresql" : /mariadb/.test(libraries) ? "mariadb" : "mysql";
    return [
      [`${name}_URL`, `jdbc:${scheme}://\${${kind}.host}:\${${kind}.port}/\${${kind}.database}`],
      [`${name}_${prefix === "datasource" ? "USERNAME" : "USER"}`, `\${${kind}.user}`],
      [`${name}_PASSWORD`, `\${${kind}.password}`],
    ];
  };
  const migratesItself = MIGRATING_LIBRARY.test(libraries) || files.find(MIGRATING_SETTING) !== undefined;
  const mongo = needsMongo(libraries) ? MONGO.url : NO_MONGODB;
  return {
    title: "Spring Boot",
    install: isMaven ? `${maven} -q -B -Dmaven.test.skip package` : `${gradle} -q --no-daemon bootJar`,
    migrate: migratesItself ? undefined : sqlMigration(files, kind),
    // The option shortens the start. The largest jar is the one with the libraries.
    command: `java -XX:TieredStopAtLevel=1 -jar $(ls -S ${module}${isMaven ? "target" : "build/libs"}/*.jar | head -1)`,
    env: {
      SERVER_PORT: "${port}",
      ...Object.fromEntries(users.flatMap(database)),
      ...(hasH2 &&
        kind === "postgres" && {
          SPRING_DATASOURCE_DRIVER_CLASS_NAME: "org.postgresql.Driver",
          SPRING_JPA_DATABASE_PLATFORM: "org.hibernate.dialect.PostgreSQLDialect",
        }),
      // Otherwise each restart of a replica would delete the data of all.
      ...(files.find(/ddl-auto\W+create/) && { SPRING_JPA_HIBERNATE_DDL_AUTO: "update" }),
      ...has(/kafka/, { SPRING_KAFKA_BOOTSTRAP_SERVERS: KAFKA_ADDRESS }),
      ...has(/data-mongodb/, { SPRING_DATA_MONGODB_URI: mongo, SPRING_MONGODB_URI: mongo }),
      ...has(
        /r2dbc/,
        kind === "postgres" || kind === "mysql" ? { SPRING_R2DBC_URL: urlWith(`r2dbc:${kind}`, kind) } : {},
      ),
      ...has(/data-redis/, { SPRING_DATA_REDIS_URL: "${redis}" }),
      ...has(/starter-amqp/, { SPRING_RABBITMQ_ADDRESSES: "${amqp}" }),
      ...has(/starter-mail/, {
        SPRING_MAIL_HOST: "${dependency.smtp.host}",
        SPRING_MAIL_PORT: "${dependency.smtp.port}",
      }),
    },
    libraries,
  };
}

function hasOwnUrl({ sources }: ProjectFiles, tool: string): boolean {
  return sources.some(({ text }) => new RegExp(`spring\\.${tool}\\.url|${tool}:\\n(    .*\\n)*?    url:`).test(text));
}

/** The application's own properties, such as `stripe.api-key`, under the names of the variables that win over them. */
export function springAssignments({ sources }: ProjectFiles): readonly Assignment[] {
  return sources.flatMap(({ path, text }) => {
    if (!/resources\/application\.(properties|ya?ml)$/.test(path)) return [];
    const pairs = path.endsWith(".properties") ? assignmentsIn(text) : pairsInYaml(text);
    return pairs
      .filter(
        ([name, value]) =>
          !/^(spring(doc)?|server|logging|management)\./.test(name) &&
          /:\/\/|^(sk_|rk_|whsec_|SG\.)/.test(value) &&
          !value.includes("${"),
      )
      .map(([name, value]) => ({
        name: name.toUpperCase().replaceAll(/\W/g, "_"),
        value,
        file: path,
        mayBeLoaded: true,
      }));
  });
}

function pairsInYaml(text: string): readonly (readonly [string, string])[] {
  const [document] = parseAllDocuments(text, { logLevel: "silent" });
  if (document === undefined || document.errors.length > 0) return [];
  return leavesIn(JSON.stringify(document)).map(({ pointer, value }) => [
    pointer.slice(1).replaceAll("/", "."),
    String(value),
  ]);
}
