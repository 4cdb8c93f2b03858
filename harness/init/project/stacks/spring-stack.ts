/** Detects a Spring Boot project. The proposed variables override application.properties. */

import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { KAFKA_ADDRESS } from "../databases/kafka-broker.ts";
import { MONGO, needsMongo } from "../databases/mongo-server.ts";
import { type SpringBuild, springBuild } from "./spring-build.ts";
import { springDatabase } from "./spring-database.ts";
import { placeholderValues, requiredPlaceholders } from "./spring-placeholders.ts";
import { type SpringSettings, springSettings, variableOf } from "./spring-settings.ts";
import { springTables } from "./spring-tables.ts";
import { chained, type Stack } from "./stack.ts";

const NO_MONGODB = "mongodb://unset.invalid/app";
/**
 * These options speed up the start. The last one skips bytecode verification, because all classes come from the
 * project's own build.
 */
const JAVA =
  "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

export function springStack(files: ProjectFiles): Stack | null {
  const build = springBuild(files);
  if (build === null) return null;
  const settings = springSettings(files, build.module);
  const database = springDatabase(files, build.libraries, settings);
  const tables = springTables(files, build.module, database, settings);
  const { libraries, driver } = database;
  const has = (pattern: RegExp, env: Readonly<Record<string, string>>) => (pattern.test(libraries) ? env : {});
  const mongo = needsMongo(libraries) ? MONGO.url : NO_MONGODB;
  const stack = {
    title: "Spring Boot",
    install: chained(build.install, driver?.install),
    migrate: tables.migrate,
    seed: tables.seed,
    command: [JAVA, driver?.options, "-jar", build.jar].filter(Boolean).join(" "),
    env: {
      SERVER_PORT: "${port}",
      ...otherPorts(libraries, settings),
      ...(settings.profile !== undefined && { SPRING_PROFILES_ACTIVE: settings.profile }),
      ...database.env,
      ...tables.env,
      ...placeholderValues(files, settings),
      ...has(/kafka/, { SPRING_KAFKA_BOOTSTRAP_SERVERS: KAFKA_ADDRESS }),
      ...has(/data-mongodb/, { SPRING_DATA_MONGODB_URI: mongo, SPRING_MONGODB_URI: mongo }),
      ...has(/data-redis|redisson/, redisVariables(files, libraries, settings)),
      ...has(/starter-amqp/, { SPRING_RABBITMQ_ADDRESSES: "${amqp}" }),
      ...has(/starter-mail/, {
        SPRING_MAIL_HOST: "${dependency.smtp.host}",
        SPRING_MAIL_PORT: "${dependency.smtp.port}",
      }),
      // Disables Eureka and the config server, which a run lacks, and Compose support, which would override the run's
      // store addresses.
      ...has(/eureka-client/, { EUREKA_CLIENT_ENABLED: "false" }),
      ...has(/cloud-(starter-config|config-client)/, { SPRING_CLOUD_CONFIG_ENABLED: "false" }),
      ...has(/boot-docker-compose/, { SPRING_DOCKER_COMPOSE_ENABLED: "false" }),
    },
    libraries,
    notes: [...(build.others.length > 0 ? [withoutOthers(build)] : []), ...database.notes, ...(tables.notes ?? [])],
  };
  return { ...stack, required: requiredPlaceholders(files, settings, stack.env, libraries) };
}

function withoutOthers({ module, others }: SpringBuild): string {
  const names = others.map((one) => one || "./").join(", ");
  return `the file starts ${module || "./"}, and not ${names}. If one of these does a part of the work, add it to start.beside`;
}

/** Gives each replica separate management and gRPC ports, because two replicas cannot listen on the same port. */
function otherPorts(libraries: string, { get }: SpringSettings): Record<string, string> {
  return {
    ...(get("management.server.port") !== undefined && { MANAGEMENT_SERVER_PORT: "${port.management}" }),
    ...(/grpc-(server-)?spring-boot-starter/.test(libraries) && { GRPC_SERVER_PORT: "${port.grpc}" }),
    ...(/spring-grpc|starter-grpc-server/.test(libraries) && { SPRING_GRPC_SERVER_PORT: "${port.grpc}" }),
  };
}

/**
 * Sets host and port as well as the URL, because Redisson and application code do not read the URL. Spring Boot 2 uses
 * a different prefix.
 */
function redisVariables(files: ProjectFiles, libraries: string, { all }: SpringSettings): Record<string, string> {
  const isOld =
    all.some(({ name }) => name.startsWith("spring.redis.")) ||
    files.find(/\{spring\.redis\./) !== undefined ||
    /(starter-parent<\/artifactId>\s*<version>|springframework\.boot\W+version\W+)2\./.test(libraries);
  const pairs = ["spring.data.redis", ...(isOld ? ["spring.redis"] : [])].map(variableOf).flatMap((prefix) => [
    [`${prefix}_URL`, "${redis}"],
    [`${prefix}_HOST`, "${redis.host}"],
    [`${prefix}_PORT`, "${redis.port}"],
  ]);
  return Object.fromEntries(pairs);
}
