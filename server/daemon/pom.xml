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
  <artifactId>daemon</artifactId>
  <description>The process etcd: main class, signals, log output, systemd and the training of the start-up cache.</description>
  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>server</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>proxy</artifactId>
    </dependency>
    <dependency>
      <!-- for TrainingClients -->
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>console</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-classes</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.conscrypt</groupId>
      <artifactId>conscrypt-openjdk-uber</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>env-linux</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>testing</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Signals needs sun.misc.Signal, and no other switch lets javac take it without a warning -->
          <release combine.self="override"></release>
          <!-- a javac in Maven's JVM ignores that switch -->
          <fork>true</fork>
          <source>25</source>
          <target>25</target>
          <compilerArgs combine.children="append">
            <arg>-XDignore.symbol.file</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- a build without tests makes no jar of the server's tests -->
      <id>with-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.kvorum</groupId>
          <artifactId>server</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
