/**
 * Builds and pulls the images of a stack, once per run. Builds get tags of their own, so the developer's tags never
 * change.
 */
import { hash, randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LABEL } from "../containers/container.ts";
import type { ImageConfig } from "../containers/testcontainers.ts";
import { type DockerContext, runCommand } from "./docker.ts";
import { asFiles, composeText, type Project, type Service } from "./project.ts";

export const BUILD_LOG = "compose-build.log";

export interface Image {
  readonly tag: string;
  readonly isBuilt: boolean;
  readonly config: ImageConfig;
  /** Changes with the layers and the settings of the image. Its id does not serve, because each run adds a label. */
  readonly digest: string;
}

/** The image of each service, by service name. */
export type Images = Readonly<Record<string, Image>>;

/** `run` is the prefix of the tags. `chosen` are the services that will start. */
export async function provideImages(
  context: DockerContext,
  project: Project,
  chosen: readonly string[],
  run: string,
): Promise<Images> {
  const names = Object.keys(project.services);
  const builtTag = (name: string): string => `${run}:${names.indexOf(name)}`;
  const sources = chosen.map((name) => {
    const builder = builderOf(project, name);
    const tag = builder === undefined ? (project.services[name]?.image ?? "") : builtTag(builder);
    return { name, builder, tag };
  });
  const services = Object.entries(project.services).map(([name, { build, image, platform }]) => {
    if (build === undefined) return [name, { image: image ?? "scratch", platform }];
    const { tags: _tags, cache_to: _cache, pull: _pull, ...kept } = build;
    return [name, { image: builtTag(name), platform, build: { ...kept, labels: { [LABEL]: run } } }];
  });
  const file = join(context.directory, "images.json");
  const secrets = await asFiles(project.secrets, "build-secret", context.directory);
  await writeFile(file, composeText({ services: Object.fromEntries(services), secrets }));
  const compose = ["docker", "compose", "--project-name", run, "--file", file, "--ansi", "never"];
  const log = join(context.logs, BUILD_LOG);

  const missing: string[] = [];
  for (const { name, builder, tag } of sources)
    if (builder === undefined && !(await hasImage(context, tag))) missing.push(name);
  if (missing.length > 0) {
    context.onStep(`pulling the images of ${missing.join(", ")}`);
    await runCommand(context, `pulling the image of ${missing.join(", ")}`, [...compose, "pull", ...missing], log);
  }
  const builders = [...new Set(sources.flatMap(({ builder }) => builder ?? []))];
  if (builders.length > 0) {
    context.onStep(`building ${builders.join(", ")}`);
    await runCommand(context, `the build of ${builders.join(", ")}`, [...compose, "build", ...builders], log);
  }
  const images = sources.map(async ({ name, builder, tag }) => {
    const { Config, RootFS } = await context.engine.getImage(tag).inspect();
    const { Labels: _labels, Image: _parent, ...settings } = { Labels: null, Image: null, ...Config };
    const digest = hash("sha256", JSON.stringify([RootFS ?? randomUUID(), settings])).slice(0, 16);
    return [name, { tag, isBuilt: builder !== undefined, config: Config ?? {}, digest }] as const;
  });
  return Object.fromEntries(await Promise.all(images));
}

/**
 * The service that builds this service's image: the first with the same `build`, or the one that builds the named
 * `image`.
 */
export function builderOf({ name: project, services }: Project, name: string): string | undefined {
  const recipeOf = ({ build, platform }: Service): string => JSON.stringify([build, platform]);
  const all = Object.entries(services).filter(([, { build }]) => build !== undefined);
  const own = services[name] ?? {};
  const [, built] =
    own.build === undefined
      ? (all.find(([other, { image = `${project}-${other}` }]) => isSameImage(image, own.image ?? "")) ?? [])
      : [name, own];
  return built && all.find(([, other]) => recipeOf(other) === recipeOf(built))?.[0];
}

function isSameImage(one: string, other: string): boolean {
  return one.replace(/:latest$/, "") === other.replace(/:latest$/, "");
}

export function hasImage({ engine }: Pick<DockerContext, "engine">, tag: string): Promise<boolean> {
  const inspected = engine.getImage(tag).inspect();
  return inspected.then(Boolean, () => false);
}
