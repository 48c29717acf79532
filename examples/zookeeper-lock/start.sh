echo "${HOSTNAME#n}" >/data/myid
for name in zookeeper zookeeper-jute metrics-core snappy-java slf4j-api slf4j-simple commons-io; do
  CLASSPATH=$CLASSPATH:/usr/share/java/$name.jar
done
# The options only make the JVM start sooner.
exec java -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp "$CLASSPATH" org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg
