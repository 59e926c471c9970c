<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kvorum</groupId>
    <artifactId>libraries</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>client</artifactId>
  <name>Kvorum client</name>
  <description>A client for etcd and Kvorum that needs Java 17 and no other library.</description>
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <!-- the module api checks its own sources -->
    <exempt>core/api/.*</exempt>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>testing</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The jar contains the classes of api under their own names, because public signatures mention them. A module
             that depends on client therefore excludes api. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../../core/api/src/main/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- As in api, which may be built after this module. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>generate-sources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <executable>${project.basedir}/../../core/protos/src/main/generate-pb</executable>
              <commandlineArgs>target/generated-sources/pb/dev/kvorum/api/Pb.java</commandlineArgs>
              <sourceRoot>${project.build.directory}/generated-sources/pb</sourceRoot>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- client-tests uses the same fakes -->
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <configuration>
          <module>
            <!-- The API is dev.kvorum.client, with EtcdError and GrpcCode. The rest is exported for Kvorum's other jars,
                 some of which have no module name. -->
            <moduleInfoSource>
              module dev.kvorum.client {
                  exports dev.kvorum.api;
                exports dev.kvorum.api.doctor;
                exports dev.kvorum.api.net;
                exports dev.kvorum.api.tls;
                exports dev.kvorum.client;
                exports dev.kvorum.client.rpc;
              }
            </moduleInfoSource>
          </module>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>
            <include>dev/kvorum/client/*.java</include>
            <include>dev/kvorum/api/EtcdError.java</include>
            <include>dev/kvorum/api/GrpcCode.java</include>
          </sourceFileIncludes>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Always active: it is a profile because the flattened pom omits a profile's dependencies. -->
      <id>contents</id>
      <activation>
        <file>
          <exists>src</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <!-- so that a build of this module first checks and tests those sources -->
          <groupId>dev.kvorum</groupId>
          <artifactId>api</artifactId>
          <scope>provided</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
