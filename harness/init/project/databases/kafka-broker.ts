/**
 * Proposes the commands that start a Kafka broker with its data in `${scratch}`, because Idemproof does not include
 * Kafka.
 */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { isInstalled } from "../stacks/stack.ts";

export const KAFKA_ADDRESS = "127.0.0.1:${sharedPort.kafka}";
/** The broker's name below `start.beside`. */
export const BROKER = "kafka";

const FOLDER = ".idemproof/kafka";
const POM = `<project><modelVersion>4.0.0</modelVersion><groupId>local</groupId><artifactId>broker</artifactId><version>1</version>
<dependencies><dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.3.0</version></dependency></dependencies></project>`;
const PROPERTIES = `process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://${KAFKA_ADDRESS},CONTROLLER://127.0.0.1:\${sharedPort.controller}
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:\${sharedPort.controller}
log.dirs=\${scratch}/kafka
log.cleaner.dedupe.buffer.size=2097152
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
group.min.session.timeout.ms=1000
`;
const JAVA = `java -Xmx256m -XX:TieredStopAtLevel=1 -cp '${FOLDER}/target/dependency/*'`;
const CONSUMES = /@KafkaListener|\.consumer\(|Consumer\(|ConsumerGroup\(|\bGroupID:|\bgroupId:/;

export interface KafkaBroker {
  readonly install: string;
  readonly files: Readonly<Record<string, string>>;
  readonly command: string;
  /** A shell command that waits until the broker has loaded its logs. Many clients give up before that. */
  readonly started: string;
  /** A shell command that waits until a consumer has joined its group. Before that, a run would not see its effects. */
  readonly joined: string | undefined;
}

/** Returns null if this machine lacks Maven or Java, which download and run the broker. */
export function kafkaBroker(files: ProjectFiles): KafkaBroker | null {
  if (!["mvn", "java"].every(isInstalled)) return null;
  const fetch = `mkdir -p ${FOLDER} && echo '${POM.replace("\n", "")}' > ${FOLDER}/pom.xml && mvn -q -B -f ${FOLDER} dependency:copy-dependencies`;
  const hasConsumer = files.sources.some(({ text }) => /kafka|sarama/i.test(text) && CONSUMES.test(text));
  const until = (test: string): string => `until ${test}; do sleep 0.2; done`;
  return {
    install: `(test -d ${FOLDER}/target/dependency || (${fetch}))`,
    files: { "kafka.properties": PROPERTIES },
    command: `${JAVA} kafka.tools.StorageTool format -g -t aWRlbXByb29mLWJyb2tlcg -c \${files}/kafka.properties && exec ${JAVA} kafka.Kafka \${files}/kafka.properties`,
    started: until("test -e ${scratch}/kafka/replication-offset-checkpoint"),
    joined: hasConsumer ? until("grep -qs consumer ${scratch}/kafka/__consumer_offsets-0/*.log") : undefined,
  };
}
