<!-- Aiven's tiered storage plugin with its file backend, for tiered-exchange.test.ts and bench/tiered.ts. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>kts</groupId>
  <artifactId>aiven-plugin-jars</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.aiven</groupId>
      <artifactId>tiered-storage-for-apache-kafka-core</artifactId>
      <version>${aiven.version}</version>
    </dependency>
    <dependency>
      <groupId>io.aiven</groupId>
      <artifactId>tiered-storage-for-apache-kafka-storage-filesystem</artifactId>
      <version>${aiven.version}</version>
    </dependency>
  </dependencies>
</project>
