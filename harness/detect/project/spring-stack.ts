/** A Spring Boot project. Its variables win over application.properties, so they replace every address there. */
import type { ProjectFiles } from "./project-files.ts";
import { type Stack, sqlKindOf } from "./stack.ts";

export function springStack(files: ProjectFiles): Stack | null {
  const isMaven = files.has("pom.xml");
  const libraries = isMaven ? files.text("pom.xml") : `${files.text("build.gradle")}${files.text("build.gradle.kts")}`;
  if (!/spring-boot|springframework\.boot/.test(libraries)) return null;
  const tool = (wrapper: string, name: string): string => (files.has(wrapper) ? `sh ${wrapper}` : name);
  const kind = sqlKindOf(libraries);
  const has = (pattern: RegExp, env: Readonly<Record<string, string>>) => (pattern.test(libraries) ? env : {});
  const users = ["datasource", ...["flyway", "liquibase"].filter((one) => hasOwnUrl(files, one))];
  const database = (prefix: string): readonly (readonly [string, string])[] => {
    const name = `SPRING_${prefix.toUpperCase()}`;
    if (kind === "sqlite") return [[`${name}_URL`, "jdbc:sqlite:${scratch}/app.db"]];
    if (kind === null) return [];
    const scheme = kind === "postgres" ? "postgresql" : /mariadb/.test(libraries) ? "mariadb" : "mysql";
    return [
      [`${name}_URL`, `jdbc:${scheme}://\${${kind}.host}:\${${kind}.port}/\${${kind}.database}`],
      [`${name}_${prefix === "datasource" ? "USERNAME" : "USER"}`, `\${${kind}.user}`],
      [`${name}_PASSWORD`, `\${${kind}.password}`],
    ];
  };
  return {
    title: "Spring Boot",
    install: isMaven ? `${tool("mvnw", "mvn")} -q -B -DskipTests package` : `${tool("gradlew", "gradle")} -q bootJar`,
    command: `java -jar ${isMaven ? "target/*.jar" : "$(ls -S build/libs/*.jar | head -1)"}`,
    env: {
      SERVER_PORT: "${port}",
      ...Object.fromEntries(users.flatMap(database)),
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
