<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sim</artifactId>
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <exempt>CandidateTest|CheckpointTest|Cluster|DatabaseLives|Linearizer|LogLives|MutantsTest|PausedLeaderTest|ReconfigClient|RemovalTest|Requests|Stage|WatchClient</exempt>
    <!-- continuations are the JDK's own: see dev.kvorum.sim.world.Coroutine -->
    <continuations>--add-exports=java.base/jdk.internal.vm=ALL-UNNAMED</continuations>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>env</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>protos</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>raft</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>wal</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>state</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>healing</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>backup</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>sim-disk</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>testing</artifactId>
      <scope>compile</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- a release cannot export what it does not have; the toolchain is JDK 25 anyway -->
          <release combine.self="override"></release>
          <source>25</source>
          <target>25</target>
          <compilerArgs combine.children="append">
            <arg>--add-exports=java.base/jdk.internal.vm=ALL-UNNAMED</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm.args} ${continuations}</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
