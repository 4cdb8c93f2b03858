import { afterEach, expect, test, vi } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { projectAt, startOf } from "../project.ts";

type Files = Readonly<Record<string, string>>;

const RESOURCES = "src/main/resources";
const DDL = "SPRING_JPA_HIBERNATE_DDL_AUTO";
const PARENT = "spring-boot-starter-parent spring-boot-maven-plugin";

afterEach(() => vi.unstubAllEnvs());

async function proposed(libraries: string, settings = "", files: Files = {}, programs: Files = { mvn: "" }) {
  vi.stubEnv("PATH", await temporaryFiles(programs));
  const build = "build.gradle" in files ? {} : { "pom.xml": `${PARENT} ${libraries}` };
  const properties = { [`${RESOURCES}/application.properties`]: settings.replaceAll(" ", "\n") };
  const project = projectAt(await temporaryFiles({ ...build, ...properties, ...files }));
  if (project.stack === null) throw new Error("found no project");
  const { steps, variables } = startOf(project, project.stack, []);
  const env = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  return { steps, env, notes: project.stack.notes?.join("\n") };
}

test.each([
  ["", ""],
  ["", "spring.jpa.hibernate.ddl-auto=validate"],
  ["flyway-core", ""],
  ["liquibase-core", "spring.liquibase.enabled=false"],
])("Hibernate creates the tables, with a note, if nothing else does: %j %j", async (library, settings) => {
  const { env, notes } = await proposed(`data-jpa postgresql ${library}`, settings, {
    [`${RESOURCES}/application-prod.properties`]: "spring.jpa.hibernate.ddl-auto=update",
  });
  expect(env[DDL]).toBe("update");
  expect(notes).toContain("Constraints that only your database has are missing");
});

test.each(["", "flyway-core"])("Hibernate adds nothing to the project's own schema: %j", async (library) => {
  const { env, notes } = await proposed(`data-jpa postgresql ${library}`, "", {
    [`${RESOURCES}/db/migration/V1__orders.sql`]: "create table orders ();",
  });
  expect([env[DDL], notes]).toEqual([undefined, ""]);
});

test("the profile of a developer is switched on only if the database is nowhere else", async () => {
  const yaml = {
    [`${RESOURCES}/application.yml`]:
      "info: @project.version@\n---\nspring:\n  config.activate.on-profile: dev\n  datasource.url: jdbc:mysql://db/shop\nbank.url: https://bank.example",
  };
  expect((await proposed("postgresql mysql", "", yaml)).env).toMatchObject({
    SPRING_PROFILES_ACTIVE: "dev",
    SPRING_DATASOURCE_URL: expect.stringContaining("jdbc:mysql:"),
    BANK_URL: "${dependency.bank}",
  });
  for (const settings of ["spring.profiles.active=${PROFILE:prod}", "spring.datasource.url=jdbc:mysql://db/shop"])
    expect((await proposed("mysql", settings, yaml)).env).not.toHaveProperty("SPRING_PROFILES_ACTIVE");
});

test("a driver that only tests use is not the database", async () => {
  const { env } = await proposed(
    "<dependency>mysql</dependency><dependency>postgresql<scope>test</scope></dependency><!-- kafka -->",
  );
  expect(env["SPRING_DATASOURCE_URL"]).toContain("jdbc:mysql:");
  expect(env).not.toHaveProperty("SPRING_KAFKA_BOOTSTRAP_SERVERS");
});

test("the driver and the dialect of H2 give way to the production driver beside it", async () => {
  const settings = "spring.datasource.driverClassName=org.h2.Driver spring.jpa.database-platform=${DIALECT:H2Dialect}";
  expect((await proposed("data-jpa h2database mysql", settings)).env).toMatchObject({
    SPRING_DATASOURCE_DRIVER_CLASS_NAME: "com.mysql.cj.jdbc.Driver",
    SPRING_JPA_DATABASE_PLATFORM: "",
    [DDL]: "update",
  });
  const own = await proposed("data-jpa mysql", "spring.jpa.database-platform=org.hibernate.dialect.MySQLDialect");
  expect(own.env).not.toHaveProperty("SPRING_JPA_DATABASE_PLATFORM");
});

test("pessimistic locks get the dialect of MariaDB if that server stands in for MySQL", async () => {
  vi.stubEnv("IDEMPROOF_MYSQL_URL", "");
  const locking = { "src/main/java/Wallets.java": "@Lock(LockModeType.PESSIMISTIC_WRITE)" };
  const dialect = async (files: Files, programs: Files) =>
    (await proposed("data-jpa mysql", "", files, programs)).env["SPRING_JPA_DATABASE_PLATFORM"];
  expect(await dialect(locking, { "mariadb-install-db": "" })).toContain("MariaDBDialect");
  expect(await dialect(locking, { mysqld: "" })).toBeUndefined();
  expect(await dialect({}, { "mariadb-install-db": "" })).toBeUndefined();
});

test("a project with only H2 runs on PostgreSQL, unless it has SQL of its own", async () => {
  const portable = await proposed("data-jpa h2database");
  expect(portable.env).toMatchObject({ SPRING_DATASOURCE_URL: expect.stringContaining("postgresql"), [DDL]: "update" });
  expect(portable.steps["command"]).toContain("-p .idemproof/driver");
  expect(portable.steps["install"]).toContain("org.postgresql:postgresql");
  expect(portable.notes).toContain("only H2");
  const own = await proposed("data-jpa h2database", "spring.datasource.url=jdbc:h2:mem:shop;MODE=MySQL", {
    "src/main/java/Key.java": "@Lob String response;",
  });
  expect(own.env["SPRING_DATASOURCE_URL"]).toBe("jdbc:h2:${scratch}/app;AUTO_SERVER=TRUE;WRITE_DELAY=0;MODE=MySQL");
  expect(own.notes).toContain("cannot watch");
});

test("scripts that a restart must not repeat run once, and others stay with Spring", async () => {
  const always = "spring.sql.init.mode=always";
  const scripts = (schema: string, data: string) => ({
    [`${RESOURCES}/schema.sql`]: schema,
    [`${RESOURCES}/data.sql`]: data,
  });
  const harmful = scripts("drop table if exists t; create table t ();", "insert into t values (1);");
  const once = await proposed("postgresql", always, harmful);
  expect(once.steps["migrate"]).toMatch(/schema\.sql .*data\.sql$/);
  expect(once.env["SPRING_SQL_INIT_MODE"]).toBe("never");
  const late = await proposed("postgresql", `${always} spring.jpa.defer-datasource-initialization=true`, harmful);
  expect(late.steps).toMatchObject({ migrate: undefined, seed: once.steps["migrate"] });
  const safe = scripts("create table if not exists t ();", "insert into t values (1) on conflict do nothing;\n");
  const kept = await proposed("postgresql", always, safe);
  expect([kept.steps["migrate"], kept.env["SPRING_SQL_INIT_MODE"]]).toEqual([undefined, undefined]);
});

test("the sample data of H2 in memory follows the tables of Hibernate", async () => {
  const { steps } = await proposed("data-jpa h2database", "", {
    [`${RESOURCES}/import.sql`]: "insert into t values (1);",
    [`${RESOURCES}/data.sql`]: "insert into t values (2);",
  });
  expect(steps["seed"]).toMatch(/import\.sql .*data\.sql$/);
});

test("placeholders without a value get a time, and a key in the form that the code reads", async () => {
  const code = (text: string) => ({ "src/main/java/Tokens.java": `import io.jsonwebtoken.Jwts;\n${text}` });
  const encoded = await proposed(
    "",
    "jwt.secret=${JWT_SECRET} jwt.expiration=${JWT_EXPIRATION}",
    code('@Value("${jwt.secret}") Decoders.BASE64.decode(secret), HS512'),
  );
  expect(encoded.env["JWT_EXPIRATION"]).toBe("3600000");
  expect(encoded.env["JWT_SECRET"]).toMatch(/^[A-Za-z\d+/]{86}==$/);
  const read = code('@Value("${app.jwt-secret}")');
  expect((await proposed("", "", read)).env["APP_JWT_SECRET"]).toHaveLength(32);
  expect((await proposed("", "app.jwtSecret=own", read)).env).not.toHaveProperty("APP_JWT_SECRET");
});

test("Redis has the names of both versions of Spring Boot, and each replica has its own ports", async () => {
  const { env } = await proposed(
    "redisson grpc-server-spring-boot-starter eureka-client spring-boot-docker-compose",
    "spring.redis.host=cache management.server.port=9090",
  );
  expect(env).toMatchObject({
    SPRING_REDIS_PORT: "${redis.port}",
    SPRING_DATA_REDIS_HOST: "${redis.host}",
    MANAGEMENT_SERVER_PORT: "${port.management}",
    GRPC_SERVER_PORT: "${port.grpc}",
    EUREKA_CLIENT_ENABLED: "false",
    SPRING_DOCKER_COMPOSE_ENABLED: "false",
  });
});

test("of several modules, Maven builds the application that knows keys, with the libraries of its modules", async () => {
  const { steps, env, notes } = await proposed("<module>gateway</module><module>pay</module>", "", {
    "App.java": "@SpringBootApplication",
    "gateway/src/main/java/App.java": "package a;\n@SpringBootApplication",
    "pay/pom.xml": "<artifactId>store</artifactId>",
    "pay/src/main/java/App.java": "package a;\n@SpringBootApplication // Idempotency-Key",
    "store/pom.xml": "postgresql",
    "store/src/main/java/Row.java": "package a;",
  });
  expect(steps["install"]).toMatch(/-pl pay -am package$/);
  expect(notes).toContain("not gateway/");
  expect(steps["command"]).toContain("-S pay/target/*.jar");
  expect(env["SPRING_DATASOURCE_URL"]).toContain("postgresql");
});

test("Maven packs the libraries into the jar if the project does not", async () => {
  expect((await proposed("", "", { "pom.xml": "spring-boot-starter-parent" })).steps["install"]).toMatch(/:repackage$/);
  expect((await proposed("")).steps["install"]).toMatch(/ package$/);
});

test("an installed Gradle follows a wrapper that fails, and then a jar that is newer than the code", async () => {
  const files = { "build.gradle": "org.springframework.boot", "gradle/wrapper/gradle-wrapper.jar": "" };
  expect((await proposed("", "", files)).steps["install"]).toBe("sh gradlew -q --no-daemon bootJar");
  const { steps } = await proposed("", "", { ...files, "build/libs/app.jar": "" }, { gradle: "" });
  expect(steps["install"]).toMatch(/^\(sh gradlew .* \|\| gradle .* \|\| \(test -f .* -newer /);
});
