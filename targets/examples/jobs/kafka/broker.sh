#!/bin/sh
# Starts a Kafka broker from the jars of pom.xml. The argument is its properties file.
set -e
export CLASSPATH='target/dependency/*' JDK_JAVA_OPTIONS='-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
java kafka.tools.StorageTool format --ignore-formatted --cluster-id b3JkZXJzLWFuZC1zaGlwcw --config "$1"
exec java kafka.Kafka "$1"
